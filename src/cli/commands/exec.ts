import { podSpecOf, statusOf, trueCondition } from "../../engine/kubernetes/live-fields.ts";
import { runLabel } from "../../engine/kubernetes/workload-pods.ts";
import { inputFlags, readServiceCommand } from "../app/service-command.ts";
import { requireAccess } from "../../engine/kubernetes/require-access.ts";

/** `npx quorum exec`: runs a command, or a shell, in the latest running pod of a service. Exits with the command's code. */
export async function exec(argv: string[]): Promise<number> {
  const { kubectl, options, service, command } = await readServiceCommand("exec", argv);
  const running = service.pods.filter((pod) => {
    const { deletionTimestamp, labels = {} } = pod.metadata;
    const main = statusOf(pod).containerStatuses?.find(({ name }) => name === podSpecOf(pod).containers[0]?.name);
    return main?.state?.running !== undefined && deletionTimestamp === undefined && labels[runLabel] === undefined;
  });
  const pod = running.find((each) => trueCondition(each, "Ready") !== undefined) ?? running[0];
  if (pod === undefined) {
    const rest = `${service.name} --stack ${options.stack}`;
    const instead = service.kind === "service" ? `, and npx quorum run ${rest} starts a pod for a command` : "";
    throw new Error(`${service.name} has no running pod; npx quorum status ${rest} shows why${instead}`);
  }
  const container = [pod.metadata.name, "-n", service.namespace, "-c", podSpecOf(pod).containers[0]?.name ?? ""];
  const code = await kubectl.attached(["exec", ...inputFlags(), ...container, "--", ...command]);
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
