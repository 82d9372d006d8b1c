/** Nodes and zones. */
const locations = ["kubernetes.io/hostname", "topology.kubernetes.io/zone"];

/** Topology spread constraints that distribute pods with these labels if possible, but allow several in one place. */
export function softSpread(labels: Readonly<Record<string, string>>, over: readonly string[] = locations) {
  return over.map((topologyKey) => ({
    maxSkew: 1,
    topologyKey,
    whenUnsatisfiable: "ScheduleAnyway",
    labelSelector: { matchLabels: labels },
  }));
}
