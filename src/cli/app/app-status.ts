import { secondsBetween, subjectOf } from "../../engine/diagnosis/cause.ts";
import { diagnose, type Diagnosis, suspectPods } from "../../engine/diagnosis/diagnose.ts";
import { Evidence } from "../../engine/diagnosis/evidence.ts";
import { unkeptDatabases } from "../../engine/diagnosis/sqlite.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { hasEnded, servingKinds, specOf, statusOf, trueCondition } from "../../engine/kubernetes/live-fields.ts";
import { hasSucceeded, readinessOf } from "../../engine/kubernetes/readiness.ts";
import { runningPodOf, selects } from "../../engine/kubernetes/workload-pods.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { unfinishedClaims, unfinishedRestoreLines } from "../../plan/workloads/index.ts";
import { mapLimited } from "../../system/concurrency.ts";
import { allKinds, belongsTo, type LiveMember, type Member, readMembers } from "../../operations/pods/live-app.ts";
import { editedPaths } from "../../engine/inventory/kubectl-fields.ts";
import { shortPath } from "../../engine/runtime/object-diff.ts";
import type { Outline, OutlinedMember } from "../../operations/records/outline.ts";
import { overrideOf } from "../../engine/kubernetes/overrides.ts";
import { type NamedOverride, namedOverrides } from "../../operations/containment/override-lines.ts";
import { isLongMigration, longMigrationLines } from "../../operations/jobs/long-migrations.ts";
import { DataStatus } from "./data-status.ts";
import { downNodes, strandedLines } from "./down-nodes.ts";
import { readRoutes } from "../../engine/diagnosis/routes.ts";
import { isPostgresCluster } from "../../plan/objects/index.ts";
import { postgresRow, readPostgresClusters } from "./postgres-status.ts";
import { restoreJobName } from "../../plan/platform/index.ts";
import { getOne } from "../../engine/kubernetes/read-objects.ts";

/** A row of `status`, and an item of its JSON. */
export interface WorkloadStatus {
  readonly name: string;
  readonly kind: Member["kind"];
  /** Ready and desired pods; not of a job. */
  readonly ready?: number;
  readonly desired?: number;
  readonly restarts: number;
  /** Since the start of its latest pod. */
  readonly ageSeconds?: number | undefined;
  readonly state: string;
  /** The lines of its diagnosis; empty if nothing is wrong. */
  readonly problems: readonly string[];
  /** Faults that leave its pods ready. @default none */
  readonly warnings?: readonly string[];
  /** The fields that were added or changed with kubectl, such as `env[DEBUG]`. @default none */
  readonly kubectlFields?: readonly string[];
  /** What `scale`, `job suspend` and `maintenance on` have decided. @default nothing */
  readonly overrides?: readonly NamedOverride[];
}

export interface StatusSettings {
  readonly kubectl: Kubectl;
  readonly stack: string;
  readonly outline: Outline;
  /** Whether the user has named the members. */
  readonly isNamed: boolean;
  /** Whether to look for blocked connections in the ready pods of all members, and not only of those with an unknown address. */
  readonly checksAll: boolean;
  /** The longest wait for a node's answer. */
  readonly nodeSeconds: number;
}

/** Workloads that are diagnosed at a time: each may need processes. */
const batchSize = 12;
/** Up to this number of members, all are searched for SQLite databases, with a process in one pod of each. */
const searchedMembers = 20;

/** What the cluster's objects say, with the diagnosis of the pods that fail. No process has been started for any other pod. */
export interface AppStatus {
  readonly workloads: readonly WorkloadStatus[];
  readonly ownNodes: readonly KubeObject[];
  /** Looks into the pods that seem healthy. Returns the same rows in the same order, with the states and warnings that it has found. */
  readonly checkPods: () => Promise<{ workloads: WorkloadStatus[]; nodeWarnings: string[] }>;
}

/** A row, and the check of its pods that completes it. */
interface UncheckedRow {
  readonly row: WorkloadStatus;
  readonly check?: () => Promise<WorkloadStatus>;
}

export async function readStatus(members: readonly OutlinedMember[], settings: StatusSettings): Promise<AppStatus> {
  const { kubectl, stack, outline, isNamed, checksAll, nodeSeconds } = settings;
  const evidence = new Evidence(kubectl, new Map(), nodeSeconds);
  const services = new Map(
    outline.members
      .toReversed()
      .flatMap(({ kind, name, namespace }) => (kind === "service" ? [[name, namespace] as const] : [])),
  );
  const [live, data, clusters, routes, ownNodes = []] = await Promise.all([
    readMembers(kubectl, members, allKinds, { managedFields: true }),
    DataStatus.read(kubectl, members, stack),
    readPostgresClusters(kubectl, members),
    readRoutes(
      kubectl,
      members.flatMap(({ route }) => route ?? []),
    ),
    outline.hasOwnHosts ? evidence.list("nodes") : undefined,
  ]);
  const down = await readDownNodes(
    live.flatMap(({ pods }) => pods),
    outline,
    evidence,
  );
  evidence.skipNodes(down.keys());
  const isExpected = ({ name, isOptional }: OutlinedMember): boolean =>
    isOptional !== true || (isNamed && members.filter((member) => member.name === name).length === 1);
  const rowsOf = async (member: LiveMember & OutlinedMember): Promise<UncheckedRow[]> => {
    const { name, kind, pods } = member;
    const shown = [...shownWorkloads(member), ...clusters.filter((cluster) => belongsTo(member, cluster))];
    const cronJob = member.workloads.find((each) => each.kind === "CronJob" && kind === "job");
    const [lastRun] = kind === "job" ? shown : [];
    const pending = data.pendingLine(member, lastRun);
    const notes = (warnings: readonly string[], ...objects: readonly (KubeObject | undefined)[]) => {
      const all = [...warnings, ...(pending === undefined ? [] : [pending])];
      const overrides = namedOverrides(
        objects.filter((object) => object !== undefined),
        stack,
      );
      return {
        ...(pending !== undefined && { state: "pending" }),
        ...(all.length > 0 && { warnings: all }),
        ...(overrides.length > 0 && { overrides }),
      };
    };
    if (shown.length === 0)
      return isExpected(member) || member.workloads.length > 0
        ? absent(member).map((row) => ({ row: { ...row, ...notes([], cronJob) } }))
        : [];
    const rows = shown.map(async (workload, index): Promise<UncheckedRow> => {
      const subject = subjectOf(workload, services);
      const title = kind === "entry" ? `${name}/${workload.metadata.name}` : subject.name;
      const route = index === 0 ? routes.find((each) => each.name === member.route?.name) : undefined;
      const longPod = pods.find((pod) => selects(workload, pod) && isLongMigration(pod));
      const [known, unfinished, long = []] = await Promise.all([
        diagnose(workload, { evidence, pods, services }),
        restoreLines(kubectl, workload),
        longPod && longMigrationLines(kubectl, longPod, stack),
      ]);
      const rowWith = (diagnosis: Diagnosis | undefined, databases: readonly string[]): WorkloadStatus => {
        const ofData = index === 0 ? data.emptyLines(member) : [];
        const warnings = [
          ...ofData,
          ...databases,
          ...(route?.faults ?? []),
          ...(long.length === 0 ? [] : [long.join("\n")]),
        ];
        const row = rowOf(workload, pods, diagnosis, unfinished);
        const stranded = ["ready", "paused", "done"].includes(row.state)
          ? []
          : strandedLines(
              title,
              pods.filter((each) => selects(workload, each)),
              down,
            );
        return {
          name: title,
          kind,
          ...row,
          ...(stranded.length > 0 && { state: "node down", problems: [...stranded, ...row.problems] }),
          ...notes(warnings, cronJob ?? workload, route?.object),
          ...kubectlFieldsOf(cronJob ?? workload, member),
        };
      };
      const check = async (): Promise<WorkloadStatus> => {
        const checks = !isPostgresCluster(workload) && (checksAll || member.hasUnknownAddress);
        const pod =
          servingKinds.has(workload.kind) && (checks || members.length <= searchedMembers)
            ? runningPodOf(workload, pods)
            : undefined;
        const [diagnosis, databases] = await Promise.all([
          checks && suspectPods(workload, subject, pods).length === 0
            ? diagnose(workload, { evidence, pods, services, checksConnections: true })
            : known,
          pod === undefined ? [] : unkeptDatabases(subject, pod, evidence),
        ]);
        return rowWith(diagnosis, databases);
      };
      return { row: rowWith(known, []), check };
    });
    return Promise.all(rows);
  };
  const unchecked = (await mapLimited(live, batchSize, rowsOf)).flat();
  const checkPods: AppStatus["checkPods"] = async () => {
    const workloads = await mapLimited(unchecked, batchSize, async ({ row, check }) => check?.() ?? row);
    const silent = evidence.silentNodes.map((node) => [node, "does not answer, so its pods may be down"] as const);
    const nodeWarnings = [...down, ...silent].map(
      ([node, state]) => `node ${node} ${state}; check that host and its kubelet`,
    );
    return { workloads, nodeWarnings };
  };
  return { workloads: unchecked.map(({ row }) => row), ownNodes, checkPods };
}

/** An existing cluster can have thousands of nodes, so there only those of the pods that are not ready count. */
async function readDownNodes(
  pods: readonly KubeObject[],
  { hasOwnHosts }: Outline,
  evidence: Evidence,
): Promise<Map<string, string>> {
  const unready = pods.filter((pod) => !hasEnded(pod) && trueCondition(pod, "Ready") === undefined);
  const suspects = new Set(unready.flatMap((pod) => specOf(pod).nodeName ?? []));
  const nodes = hasOwnHosts || suspects.size > 0 ? await evidence.list("nodes") : [];
  return downNodes(
    nodes?.filter(({ metadata }) => hasOwnHosts || suspects.has(metadata.name)),
    unready,
  );
}

function kubectlFieldsOf(workload: KubeObject, member?: OutlinedMember): Pick<WorkloadStatus, "kubectlFields"> {
  const isDecided = (overrideOf(workload) ?? unfinishedClaims(workload)) !== undefined;
  const replicas = isDecided ? undefined : member?.replicas?.[workload.metadata.name];
  const kubectlFields = editedPaths(workload, replicas).map((path) => shortPath(workload, path));
  return kubectlFields.length === 0 ? {} : { kubectlFields };
}

/** Of a job only the latest run counts. */
function shownWorkloads({ kind, workloads }: LiveMember): KubeObject[] {
  if (kind === "job") return workloads.filter((workload) => workload.kind === "Job").slice(0, 1);
  const serving = workloads.filter((workload) => servingKinds.has(workload.kind));
  return serving.toSorted((a, b) => a.metadata.name.localeCompare(b.metadata.name));
}

function absent({ name, kind, workloads, isScheduled }: LiveMember & OutlinedMember): WorkloadStatus[] {
  const row = { name, kind, restarts: 0, problems: [] };
  if (kind === "entry") return [];
  const [cronJob] = workloads;
  if (cronJob !== undefined)
    return [
      { ...row, state: specOf(cronJob).suspend === true ? "suspended" : "scheduled", ...kubectlFieldsOf(cronJob) },
    ];
  // A finished job may have been deleted by its TTL.
  if (kind === "job" && !isScheduled) return [{ ...row, state: "no run" }];
  return [{ ...row, state: "missing", problems: [`${name} is not deployed; run npx quorum up`] }];
}

/** The Job of a restore outlives a command that was interrupted, but only a command starts the workload again. */
async function restoreLines(kubectl: StatusSettings["kubectl"], workload: KubeObject): Promise<string[]> {
  const jobs = await Promise.all(
    Object.entries(unfinishedClaims(workload) ?? {}).map(async ([claim, [command]]) =>
      command === "backup"
        ? getOne(kubectl, "jobs", workload.metadata.namespace ?? "", restoreJobName(claim))
        : undefined,
    ),
  );
  return unfinishedRestoreLines(
    workload,
    jobs.length > 0 && jobs.every((job) => job !== undefined && hasSucceeded(job)),
  );
}

function rowOf(
  workload: KubeObject,
  all: readonly KubeObject[],
  diagnosis: Diagnosis | undefined,
  unfinished: readonly string[],
): Omit<WorkloadStatus, "name" | "kind"> {
  const pods = all.filter((pod) => selects(workload, pod) && pod.metadata.deletionTimestamp === undefined);
  const containers = pods.flatMap((pod) => statusOf(pod).containerStatuses ?? []);
  const common = {
    restarts: containers.reduce((sum, { restartCount = 0 }) => sum + restartCount, 0),
    ageSeconds: pods[0] && secondsBetween(pods[0].metadata["creationTimestamp"] as string),
    problems: diagnosis?.lines ?? [],
  };
  if (workload.kind === "Job") {
    const state = hasSucceeded(workload) ? "done" : specOf(workload).suspend === true ? "suspended" : "running";
    return { ...common, state: diagnosis?.state ?? state };
  }
  if (isPostgresCluster(workload)) return { ...common, ...postgresRow(workload, pods, diagnosis) };
  const { readyReplicas, numberAvailable, desiredNumberScheduled } = statusOf(workload);
  const ready = readyReplicas ?? numberAvailable ?? 0;
  const desired = specOf(workload).replicas ?? desiredNumberScheduled ?? 0;
  if (unfinished.length > 0) return { ready, desired, ...common, state: "restoring", problems: unfinished };
  const isPaused = specOf(workload).replicas === 0;
  const state = isPaused ? "paused" : readinessOf(workload).ready ? "ready" : ready < desired ? "starting" : "updating";
  return { ready, desired, ...common, state: diagnosis?.state ?? state };
}
