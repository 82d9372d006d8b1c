import { deferVariable, kubeconfigVariable } from "../../program/host-step-args.ts";
import { runHostSteps } from "../session/run-host-steps.ts";
import type { OnStack, PulumiSettings } from "./pulumi-stack.ts";
import { isHostStep, parseState, readPulumiState } from "./pulumi-state.ts";

interface HostSteps {
  /** Runs the CLI with a program that knows what to do with the host steps. */
  readonly onStack: OnStack;
  /** Runs the steps with `ssh`, unless they are left to Pulumi or skipped. */
  readonly runOwnSteps: () => Promise<void>;
}

/**
 * Pulumi's command provider has an SSH client of its own, which reads no configuration. If the hosts of a new stack need that, quorum runs
 * their steps from then on, and the state has only the kubeconfig.
 */
export function openHostSteps(onStack: OnStack, exported: string, settings: PulumiSettings): HostSteps {
  const hasNoSteps = settings.needsSshConfig !== undefined && !parseState(exported).resources.some(isHostStep);
  let kubeconfig = hasNoSteps ? readPulumiState(exported).kubeconfig : undefined;
  return {
    onStack: (args, options) => {
      const env = {
        ...options?.env,
        ...(settings.defersHostSteps === true && { [deferVariable]: "1" }),
        ...(kubeconfig !== undefined && { [kubeconfigVariable]: kubeconfig }),
      };
      return onStack(args, { ...options, env });
    },
    runOwnSteps: async () => {
      const session = await settings.session();
      if (!hasNoSteps || session.skipsHosts === true) return;
      if (kubeconfig === undefined && (await settings.needsSshConfig?.()) !== true) return;
      settings.log("the host steps run with ssh, as Pulumi's provider does not read your SSH configuration");
      kubeconfig = await runHostSteps(session);
    },
  };
}
