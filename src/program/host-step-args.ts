import { spawnSync } from "node:child_process";
import type { KubeadmControlPlaneArgs } from "../../components/control-plane/control-plane.ts";
import { checkedVariable } from "../config/runner.ts";
import { isCi } from "../system/machine-facts.ts";

/** Set for the Pulumi CLI by a command of quorum that leaves changed host steps to a later run. */
export const deferVariable = "QUORUM_DEFER_HOST_STEPS";
/** Set for the Pulumi CLI by a command of quorum that runs the host steps itself. It has the content of their kubeconfig. */
export const kubeconfigVariable = "QUORUM_HOSTS_KUBECONFIG";

interface Login {
  readonly agent?: boolean | undefined;
}

/** Whether this is a job of CI that has been given no key for the hosts. */
export const lacksSshAgent = ({ agent }: Login): boolean => agent === true && isCi() && !process.env["SSH_AUTH_SOCK"];

/** What Pulumi's engine does with the host steps in this run. */
export function hostStepArgs(
  ssh: Login,
): Pick<KubeadmControlPlaneArgs, "pipesScripts" | "defersChanges" | "existingKubeconfig"> {
  const isPlainPulumi = process.env[checkedVariable] === undefined;
  return {
    pipesScripts: true,
    defersChanges: isPlainPulumi ? lacksSshAgent(ssh) : process.env[deferVariable] === "1",
    existingKubeconfig: process.env[kubeconfigVariable],
  };
}

/** Warns if Pulumi's provider has no key to log in with. That is no error, as the run may have no step to change. */
export function agentWarnings({ ssh, defersChanges, existingKubeconfig }: KubeadmControlPlaneArgs): string[] {
  if (ssh?.privateKey !== undefined || defersChanges === true || existingKubeconfig !== undefined) return [];
  if (lacksSshAgent({ agent: true })) return [];
  // It exits with 1 for an empty agent, and with 2 without one.
  const { status } = spawnSync("ssh-add", ["-l"], { stdio: "ignore", timeout: 5000 });
  if (status !== 1 && status !== 2) return [];
  const fix = status === 1 ? "ssh-add" : 'eval "$(ssh-agent)" and ssh-add';
  return [
    `quorum:controlPlane.ssh.agent is true, but no SSH agent has a key, and Pulumi's provider reads none from ~/.ssh, so it cannot run a host step; run ${fix}, or set ssh.privateKeyFile instead`,
  ];
}
