import { formatChange, planChange, planControlPlane } from "../../plan/control-plane/index.ts";
import type { Config } from "../../config/parse.ts";
import type { ControlPlaneReport } from "./markdown.ts";

/** The effect of changed settings on the control plane, and its fault tolerance before, during and after the change. */
export function controlPlaneReport(before: Config | undefined, after: Config): ControlPlaneReport {
  const [from, to] = [before?.controlPlane, after.controlPlane];
  if (to.mode === "existing") {
    if (from === undefined || from.mode === "existing") {
      const moved = from !== undefined && from.context !== to.context;
      return { summary: moved ? `another cluster: context ${from.context} → ${to.context}` : undefined, problems: [] };
    }
    return {
      summary: `is no longer managed by this stack: it uses the existing cluster of context ${to.context}`,
      problems: [],
    };
  }
  const planned = planControlPlane(to);
  if (from === undefined || from.mode === "existing") {
    const text = `is new: quorum ${planned.quorum}, tolerates the failure of ${planned.tolerance}`;
    return { summary: text, problems: [] };
  }
  const change = planChange(planControlPlane(from), planned, []);
  const details = formatChange(change, "markdown").trim();
  const same = /No change of the layout\.\s+No change of etcd members\.$/.test(details);
  if (same && change.problems.length === 0) return { summary: undefined, problems: [] };
  const min = Math.min(
    ...[...change.members, ...change.events].flatMap(({ before, after }) => [before.tolerance, after.tolerance]),
  );
  const isManual = [...new Set(change.differences.map(({ host }) => host))];
  const parts = [
    moved("Kubernetes", change.from.kubernetesVersion, change.to.kubernetesVersion),
    moved("API at", change.from.endpoint, change.to.endpoint),
    moved("quorum", change.from.quorum, change.to.quorum),
    `tolerates the failure of ${change.from.tolerance}${change.from.tolerance === change.to.tolerance ? ", unchanged" : ` → ${change.to.tolerance}`}`,
    ...(Number.isFinite(min) ? [`at its weakest step of ${min}`] : []),
    ...(change.added.length > 0 ? [`added hosts: ${change.added.join(", ")}`] : []),
    ...(change.removed.length > 0 ? [`removed hosts: ${change.removed.join(", ")}`] : []),
    ...(isManual.length > 0 ? [`manual steps, which \`up\` does not do: ${isManual.join(", ")}`] : []),
  ];
  return {
    summary: parts.filter((part) => part !== undefined).join("; "),
    details,
    problems: change.problems.map(({ key, text }) => `${key} ${text}`),
  };
}

function moved(what: string, from: string | number, to: string | number): string | undefined {
  return from === to ? undefined : `${what} ${from} → ${to}`;
}
