import { isLocal } from "../../config/checks.ts";
import { notedOwner, ownerKey } from "../../config/owner-note.ts";
import type { Config } from "../../config/parse.ts";
import type { TenantLogin } from "../../config/tenant.ts";
import { Ssh } from "../../engine/hosts/ssh.ts";
import { isOurs, plainHome } from "../../engine/inventory/stack-home.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { loadStack, workspace } from "../../engine/stack-file/load-stack.ts";
import type { ClusterChoice } from "../../import/stack/cluster-choice.ts";
import { itemsOf } from "../../import/stack/cluster-facts.ts";
import { addressAt, runOn } from "../../operations/hosts/run-operation.ts";
import { stackNamespaces } from "../../operations/records/plan-outline.ts";
import { adminKubeconfig } from "../../plan/control-plane/layout/index.ts";
import { attempt, lines, parseJson, prelude, valueAt } from "../../plan/util/index.ts";
import { readProjectFile } from "../../program/project/entry-point.ts";
import { Interrupted } from "../../system/errors.ts";
import { stackNames } from "../options/choose-stack.ts";

/** The project's stacks on a cluster. */
export const stacksOn = (cluster: ClusterChoice): Config[] =>
  stackNames(workspace.root)
    .flatMap((name) => attempt(() => loadStack(name)) ?? [])
    .filter((other) => isOn(cluster, other));

function isOn(cluster: ClusterChoice, { controlPlane }: Config): boolean {
  if (cluster.controlPlane !== undefined) return false;
  if (controlPlane.mode === "existing") return controlPlane.context === cluster.context;
  // kubeadm names the context USER@CLUSTER.
  return isLocal(controlPlane)
    ? cluster.isLocal === true
    : cluster.context.split("@").at(-1) === controlPlane.clusterName;
}

/** Adds the namespaces that a new stack cannot have: those in the cluster, and those of the project's stacks that are not deployed yet. */
export async function withTakenNamespaces(
  stack: string,
  cluster: ClusterChoice,
  neighbors: readonly Config[],
): Promise<ClusterChoice> {
  if (cluster.controlPlane !== undefined) return cluster;
  const written = valueAt(
    attempt(() => readProjectFile(workspace)),
    ["config", ownerKey],
  );
  const home = plainHome(stack, typeof written === "string" ? written : notedOwner(workspace.root));
  const live = await (cluster.login === undefined
    ? itemsOf<KubeObject>(cluster, "namespaces")
    : readOverSsh(cluster.login as TenantLogin));
  // A stack whose file is written again finds the data that it has kept.
  const others = live.flatMap(({ metadata }) => (isOurs(metadata.labels, home) ? [] : metadata.name));
  return { ...cluster, taken: new Set([...others, ...neighbors.flatMap(stackNamespaces).map(({ name }) => name)]) };
}

/** The namespaces of a server's cluster. If no host answers, `up` reports a name that is taken. */
async function readOverSsh({ ssh: settings, hosts }: TenantLogin): Promise<KubeObject[]> {
  const list = `kubectl --kubeconfig ${adminKubeconfig} --request-timeout 10s get namespaces --output json`;
  using ssh = new Ssh(workspace);
  for (const { address, sshAddress = address, hostKey } of Object.values(hosts))
    try {
      // The section of a new stack file omits the default port.
      const login = addressAt({ ssh: Object.assign({ port: 22 }, settings) }, sshAddress);
      const { stdout } = await runOn(ssh, { ...login, hostKey }, lines(prelude, list));
      return (parseJson(stdout, "kubectl's output") as { items: KubeObject[] }).items;
    } catch (error) {
      if (error instanceof Interrupted) throw error;
    }
  return [];
}
