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
export function hostStepArgs(ssh: Login): Pick<KubeadmControlPlaneArgs, "defersChanges" | "existingKubeconfig"> {
  const isPlainPulumi = process.env[checkedVariable] === undefined;
  return {
    defersChanges: isPlainPulumi ? lacksSshAgent(ssh) : process.env[deferVariable] === "1",
    existingKubeconfig: process.env[kubeconfigVariable],
  };
}
