import {
  type MonitoringImages,
  type PartName,
  type Present,
  settingsOf,
  titleOf,
  withParts,
} from "../catalog/index.ts";
import type { PlatformName } from "../enums/index.ts";
import type { Skipped } from "./features.ts";

/** Components that a platform does not admit. */
const refusals: Partial<Record<PlatformName, { readonly parts: readonly PartName[]; readonly reason: string }>> = {
  "gke-autopilot": { parts: ["nodeExporter"], reason: "GKE Autopilot does not admit pods on the network of a node" },
  openshift: {
    parts: ["nodeExporter", "logAgent"],
    reason: "OpenShift does not admit its access to the node without a SecurityContextConstraints of its own",
  },
};

/** The monitoring without components that the recorded platform does not admit. */
export function withoutRefused<Monitoring extends MonitoringImages>(
  monitoring: Monitoring,
  platform: PlatformName | undefined,
): { readonly monitoring: Monitoring; readonly skipped: readonly Skipped[] } {
  const refused = platform && refusals[platform];
  if (refused === undefined) return { monitoring, skipped: [] };
  const exists = (name: PartName) => settingsOf<Present, PartName>(name, monitoring).enabled;
  const leaves = refused.parts.filter(exists);
  return {
    monitoring: withParts(monitoring, (name) => exists(name) && !leaves.includes(name)),
    skipped: leaves.map((name) => ({ name: titleOf(name), reason: refused.reason })),
  };
}
