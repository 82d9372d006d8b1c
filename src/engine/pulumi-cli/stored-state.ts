import { rmSync } from "node:fs";
import { join } from "node:path";
import { withCluster } from "../../program/cluster/cluster-reads.ts";
import { writePrivate } from "../../system/files.ts";
import { authorityOf, validLogin } from "../../system/ssh-login.ts";
import { kubeconfigFile } from "../kubernetes/cluster-access.ts";
import { expectSuccess, type OnStack, type PulumiSettings } from "./pulumi-stack.ts";
import { readPulumiState, withKubeconfig } from "./pulumi-state.ts";

/** Replaces the exported state with a modified one. */
export async function importState(
  onStack: OnStack,
  state: object,
  { workspace, stack }: PulumiSettings,
): Promise<void> {
  const path = join(workspace.stateDir, `${stack.stack}.state.json`);
  writePrivate(path, JSON.stringify(state));
  try {
    expectSuccess("stack import", await onStack(["stack", "import", "--file", path]));
  } finally {
    rmSync(path, { force: true });
  }
}

export async function exportState(onStack: OnStack, ...flags: string[]): Promise<string> {
  const result = await onStack(["stack", "export", ...flags]);
  expectSuccess("stack export", result);
  return result.stdout;
}

/**
 * The state with its secrets, for a run that changes the cluster. If the user's login works and the state's credential does not, that is
 * replaced first: it may be revoked, newer than a restored etcd, or the expired certificate of an earlier release.
 */
export async function exportWorkingState(onStack: OnStack, settings: PulumiSettings): Promise<string> {
  const exported = await exportState(onStack, "--show-secrets");
  const { kubeconfig = "" } = readPulumiState(exported);
  const login = validLogin(kubeconfigFile(settings.workspace, settings.stack.stack));
  if (login === undefined || authorityOf(login) !== authorityOf(kubeconfig)) return exported;
  if ((await isAccepted(kubeconfig)) || !(await isAccepted(login))) return exported;
  settings.log("the credential in Pulumi's state no longer works, so it is replaced");
  await replaceCredential(onStack, settings, false);
  return exportState(onStack, "--show-secrets");
}

/** Puts the servers' current token into the state. @param revokes whether that is a new one, and the earlier one ends */
export async function replaceCredential(onStack: OnStack, settings: PulumiSettings, revokes: boolean): Promise<void> {
  // Nothing is revoked for a user who cannot decrypt the state.
  if (revokes) await exportState(onStack, "--show-secrets");
  const kubeconfig = await settings.stateCredential?.(revokes);
  if (kubeconfig !== undefined)
    await importState(onStack, withKubeconfig(await exportState(onStack), kubeconfig), settings);
}

const isAccepted = (kubeconfig: string): Promise<boolean> =>
  withCluster({ kubeconfig }, (kubectl) => kubectl.read("/api/v1/namespaces/kube-system")).then(
    () => true,
    () => false,
  );
