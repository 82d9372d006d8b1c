import { offline } from "../../config/offline.ts";
import { HostStepProvider, isControlPlaneStep, isKubeconfigStep } from "../hosts/host-step.ts";
import { Ssh } from "../hosts/ssh.ts";
import type { ResourceProviders } from "../runtime/monitor.ts";
import { placeholderProviders } from "./render-program.ts";
import { evaluateWith, type Session } from "./session.ts";

/**
 * Runs the pending steps of the control plane, and changes no image and no object. The steps are idempotent, so this also serves a stack of
 * the Pulumi CLI, which repeats those that its state lacks.
 *
 * @returns the content of the kubeconfig
 */
export async function runHostSteps(session: Session): Promise<string | undefined> {
  const { workspace, config, program, log } = session;
  using ssh = new Ssh(workspace);
  const steps = new HostStepProvider({ workspace, ssh, purpose: "up", log });
  let kubeconfig: string | undefined;
  const providers: ResourceProviders = {
    ...placeholderProviders,
    hostStep: async (step) => {
      if (!isControlPlaneStep(step)) return placeholderProviders.hostStep(step);
      const outcome = await steps.make(step);
      if (isKubeconfigStep(step)) kubeconfig = outcome.outputs["stdout"] as string;
      return outcome;
    },
  };
  const ignore = (): void => undefined;
  await evaluateWith({ program, config: offline(config), log: ignore, skip: ignore }, providers, true);
  steps.finishTasks();
  return kubeconfig;
}
