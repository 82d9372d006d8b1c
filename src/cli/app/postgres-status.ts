import type { Diagnosis } from "../../engine/diagnosis/diagnose.ts";
import { hasReason, type Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { statusOf, trueCondition } from "../../engine/kubernetes/live-fields.ts";
import { postgresStateOf } from "../../engine/kubernetes/postgres-state.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import type { Member } from "../../operations/pods/live-app.ts";
import { instancesOf, postgresGroup } from "../../plan/objects/index.ts";
import { parseJson } from "../../plan/util/index.ts";

/** The Clusters of CloudNativePG in the namespaces of manifests and charts; none if the cluster lacks that kind. */
export async function readPostgresClusters(kubectl: Kubectl, members: readonly Member[]): Promise<KubeObject[]> {
  const namespaces = new Set(members.flatMap(({ kind, namespace }) => (kind === "entry" ? namespace : [])));
  const lists = [...namespaces].map(async (namespace) => {
    // By its path, which saves the requests of a discovery.
    const path = `/apis/${postgresGroup}/v1/namespaces/${namespace}/clusters`;
    try {
      return (parseJson(await kubectl.read(path), "the API server's response") as { items: KubeObject[] }).items;
    } catch (error) {
      if (hasReason(error, "Forbidden", "NotServed", "NotFound")) return [];
      throw error;
    }
  });
  return (await Promise.all(lists)).flat();
}

interface ClusterRow {
  readonly ready: number;
  readonly desired: number;
  readonly state: string;
  readonly problems: readonly string[];
}

const failures = [
  {
    type: "ContinuousArchiving",
    state: "not archiving",
    text: "cannot archive its WAL, so no backup has its latest writes",
  },
  { type: "LastBackupSucceeded", state: "backup failed", text: "has failed its last base backup" },
];

/** The row of a Cluster in `status`. */
export function postgresRow(
  cluster: KubeObject,
  pods: readonly KubeObject[],
  diagnosis: Diagnosis | undefined,
): ClusterRow {
  const { name } = cluster.metadata;
  const { desired } = instancesOf(cluster);
  if (desired === 0) return { ready: 0, desired, state: "paused", problems: [] };
  const isReady = (instance: string): boolean =>
    pods.some((pod) => pod.metadata.name === instance && trueCondition(pod, "Ready") !== undefined);
  const { ready, primary, takesWrites, text } = postgresStateOf(cluster, isReady);
  const faults = failures.flatMap((failure) => {
    const found = statusOf(cluster).conditions?.find(({ type }) => type === failure.type);
    // The condition of backups is also false while one runs.
    const hasFailed = found?.status === "False" && found.reason !== "BackupStarted";
    return hasFailed ? { ...failure, text: `${failure.text}: ${found.message ?? "no reason given"}` } : [];
  });
  const all = [
    ...(takesWrites ? [] : [{ state: primary === undefined ? "starting" : "down", text: `takes no writes: ${text}` }]),
    ...faults,
    ...(takesWrites && ready.length < desired
      ? [{ state: "degraded", text: `takes writes, but has only ${text}` }]
      : []),
  ];
  const lines =
    all.length === 0 ? [] : [...all.map((each) => `${name} ${each.text}`), "  see docs/runbooks/postgres-cluster.md"];
  return {
    ready: ready.length,
    desired,
    state: all[0]?.state ?? diagnosis?.state ?? "ready",
    problems: [...lines, ...(diagnosis?.lines ?? [])],
  };
}
