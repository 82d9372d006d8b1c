import { hostDirectory, type PlannedHost, type StepContext, waitForKubeadmLines } from "../layout/index.ts";
import type { Operation } from "../members/index.ts";
import {
  cgroupLines,
  containerdDirectory,
  containerdVersion,
  machineLines,
  runcVersion,
  runtimeFunctions,
} from "../steps/index.ts";
import { machinesOf } from "./replace.ts";
import { steadyLines } from "./upgrade-scripts.ts";
import { lines, prelude } from "../../util/index.ts";

/**
 * Changes nothing, and fails if the stack's kubelet would not run on a host, with the containerd that the upgrade leaves there. It prints
 * `applied VERSION` for the last complete upgrade, and `containerd VERSION` and `runc VERSION` for those that are to be replaced.
 *
 * @param isStaged whether the host has had the chance to get the new releases; otherwise it is assumed that it will
 */
export function upgradeCheckScript({ settings }: StepContext, host: PlannedHost, isStaged: boolean): string {
  return lines(
    prelude,
    `sed -n 's/^kubernetesVersion /applied /p' ${hostDirectory}/facts.applied 2>/dev/null || true`,
    ...cgroupLines(settings, host),
    ...(settings.install === true
      ? [
          runtimeFunctions(settings, host),
          `if needs_runc${isStaged ? " && is_runc_staged" : ""}; then echo "runc $(outdated_runc)"; fi`,
          `if needs_containerd${isStaged ? " && is_containerd_staged" : ""}; then`,
          `  echo "containerd $(containerd_version)"`,
          isStaged ? `  PATH=${containerdDirectory}/bin:$PATH` : "  exit 0",
          "fi",
        ]
      : []),
    ...machineLines(settings, host),
  );
}

const replacements = {
  containerd: containerdVersion,
  runc: runcVersion,
};

/**
 * Replaces containerd or runc, one host at a time. It comes before an upgrade of Kubernetes, whose kubeadm may need it.
 *
 * @param outdated the version that each of these hosts has
 */
export function runtimeOperation(
  { settings, plan }: StepContext,
  outdated: ReadonlyMap<string, string>,
  program: keyof typeof replacements,
): Operation {
  return {
    title: `upgrade of ${program} in cluster ${plan.clusterName} to ${replacements[program]}`,
    notes: [`Pods keep running. If the new ${program} does not start on a host, the previous one runs again.`],
    steps: machinesOf(plan)
      .filter(({ name }) => outdated.has(name))
      .map((host) => ({
        host: host.name,
        what: `replaces ${program} ${outdated.get(host.name)}`,
        script: lines(
          prelude,
          waitForKubeadmLines(host),
          runtimeFunctions(settings, host),
          `switch_${program}`,
          ...steadyLines(plan, host),
        ),
      })),
  };
}
