import { accountName, readCiKubeconfig } from "../../engine/kubernetes/ci-kubeconfig.ts";
import { ownKubeconfig } from "../../engine/kubernetes/cluster-access.ts";
import { recordsNamespace } from "../../engine/kubernetes/kubectl.ts";
import { accessError } from "../../engine/kubernetes/require-access.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { ensureKubeconfig } from "../hosts/ensure-kubeconfig.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import { engineOf } from "../stack/open-engine.ts";
import type { Run } from "../stack/run.ts";

/**
 * Refuses an account with which no deployment can succeed, before images, hosts or secrets change. The dry run of each engine later checks
 * every object. An account that may deploy is asked one question, and none if it has come over SSH.
 */
export async function requireDeployAccess(run: Run): Promise<void> {
  const { stack, options } = run;
  const config = stack.config();
  const { controlPlane, namespaces, owner = "" } = config;
  let account: string | undefined;
  if (controlPlane.mode === "kubeadm") {
    if (Object.keys(controlPlane.issuers).length > 0) await ensureKubeconfig(stack);
    account = readCiKubeconfig(ownKubeconfig(workspace, stack.name, config), stack.name, owner);
    if (account === undefined) return;
  } else if ((controlPlane.context ?? controlPlane.kubeconfig) === undefined) return;
  const { kubectl } = await openStackCluster(stack);
  const lock = { verb: "create", resource: "leases.coordination.k8s.io", namespace: recordsNamespace() };
  if (!(await kubectl.denies(lock))) return;
  // The Pulumi CLI deploys without the Lease, and on own hosts with the credential in its state, whichever account CI has.
  const mayUsePulumi =
    options.targets !== undefined ||
    account?.includes(accountName("preview", stack.name, owner)) === true ||
    !(await kubectl.denies({ verb: "patch", resource: `namespaces/${namespaces.apps}`, namespace: namespaces.apps }));
  if (!mayUsePulumi || (await engineOf(run)).engine === "direct") throw accessError(lock);
}
