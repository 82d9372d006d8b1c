import { accountName, issuerHolder, issuerKubeconfig } from "../../engine/kubernetes/ci-kubeconfig.ts";
import { kubeconfigFile } from "../../engine/kubernetes/cluster-access.ts";
import { type Stack, workspace } from "../../engine/stack-file/load-stack.ts";
import { writePrivate } from "../../system/files.ts";
import { printToStderr } from "../../system/output.ts";

/** Gives a user of `issuers` without SSH access the stack's kubeconfig from their own, if that has a login for these hosts. */
export function adoptIssuerLogin(stack: Stack): void {
  const { controlPlane, owner = "" } = stack.config();
  if (controlPlane.mode !== "kubeadm" || Object.keys(controlPlane.issuers).length === 0) return;
  const { hosts, endpoint, certSans } = controlPlane;
  const addresses = Object.values(hosts).flatMap(({ address, sshAddress = address }) => [address, sshAddress]);
  // A tunnel on this machine may lead to any cluster.
  const names = [...addresses, ...certSans, ...(endpoint?.split(":", 1) ?? [])].filter(
    (name) => !/^(localhost$|127\.)/.test(name),
  );
  const text = issuerKubeconfig(names, accountName(issuerHolder, stack.name, owner));
  if (text === undefined) return;
  const file = kubeconfigFile(workspace, stack.name);
  writePrivate(file, text);
  printToStderr(`SSH has failed, so this checkout uses the login of your kubeconfig; to try SSH again, delete ${file}`);
}
