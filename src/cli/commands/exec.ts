import { podSpecOf, statusOf, trueCondition } from "../../engine/kubernetes/live-fields.ts";
import { runLabel } from "../../engine/kubernetes/workload-pods.ts";
import { inputFlags, readServiceCommand } from "../app/service-command.ts";
import { requireAccess } from "../../engine/kubernetes/require-access.ts";
import { postgresClusterLabel } from "../../plan/objects/index.ts";
import { list } from "../../plan/util/index.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";

/** `npx quorum exec`: runs a command, or a shell, in the latest running pod of a service. Exits with the command's code. */
export async function exec(argv: string[]): Promise<number> {
  const { kubectl, options, service, command } = await readServiceCommand("exec", argv);
  const running = service.pods.filter((pod) => {
    const { deletionTimestamp, labels = {} } = pod.metadata;
    const main = statusOf(pod).containerStatuses?.find(({ name }) => name === podSpecOf(pod).containers[0]?.name);
    return main?.state?.running !== undefined && deletionTimestamp === undefined && labels[runLabel] === undefined;
  });
  const pod = choosePod(service.name, running);
  if (pod === undefined) {
    const rest = `${service.name} --stack ${options.stack}`;
    const instead = service.kind === "service" ? `, and npx quorum run ${rest} starts a pod for a command` : "";
    throw new Error(`${service.name} has no running pod; npx quorum status ${rest} shows why${instead}`);
  }
  const container = [pod.metadata.name, "-n", service.namespace, "-c", podSpecOf(pod).containers[0]?.name ?? ""];
  const code = await kubectl.program.attached(["exec", ...inputFlags(), ...container, "--", ...command]);
  // A refusal has the same code as a command that fails. Older API servers take either verb.
  const permission = {
    verb: "create",
    resource: `pods/${pod.metadata.name}`,
    subresource: "exec",
    namespace: service.namespace,
  };
  if (code === 1 && (await kubectl.denies({ ...permission, verb: "get" }))) await requireAccess(kubectl, [permission]);
  return code;
}

/** Chooses a ready pod, and of the instances of CloudNativePG the primary. @throws if a command could reach the wrong database */
function choosePod(entry: string, pods: readonly KubeObject[]): KubeObject | undefined {
  const labelOf = (pod: KubeObject, label: string): string | undefined => pod.metadata.labels?.[label];
  // An entry that has other pods too is about those.
  const own = pods.filter((pod) => labelOf(pod, postgresClusterLabel) === undefined);
  if (own.length > 0) return readyOf(own);
  const clusters = [...new Set(pods.flatMap((pod) => labelOf(pod, postgresClusterLabel) ?? []))].sort();
  if (clusters.length > 1)
    throw new Error(
      `${entry} has the Clusters ${list(clusters)}; choose one with kubectl exec -it -n ${pods[0]?.metadata.namespace ?? ""} service/CLUSTER-rw -- psql`,
    );
  return readyOf(pods.filter((pod) => labelOf(pod, "cnpg.io/instanceRole") === "primary")) ?? readyOf(pods);
}

const readyOf = (pods: readonly KubeObject[]): KubeObject | undefined =>
  pods.find((pod) => trueCondition(pod, "Ready") !== undefined) ?? pods[0];
