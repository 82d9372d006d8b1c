import type { Config } from "../../config/parse.ts";
import { secondsBetween, serviceNamespaces, subjectOf } from "../../engine/diagnosis/cause.ts";
import { diagnose, type Diagnosis } from "../../engine/diagnosis/diagnose.ts";
import { Evidence } from "../../engine/diagnosis/evidence.ts";
import { unkeptDatabases } from "../../engine/diagnosis/sqlite.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { servingKinds, specOf, statusOf } from "../../engine/kubernetes/live-fields.ts";
import { hasSucceeded, readinessOf } from "../../engine/kubernetes/readiness.ts";
import { runningPodOf, selects } from "../../engine/kubernetes/workload-pods.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { unfinishedRestoreLines } from "../../plan/workloads/index.ts";
import { mapLimited } from "../../system/concurrency.ts";
import { allKinds, type LiveMember, type Member, readMembers } from "./live-app.ts";
import { editedPaths } from "../../engine/inventory/kubectl-fields.ts";
import { shortPath } from "../../engine/runtime/object-diff.ts";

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
}

export interface StatusSettings {
  readonly kubectl: Kubectl;
  readonly config: Config;
  /** Whether to look for blocked connections in the ready pods of a member. */
  readonly checksConnections: (member: Member) => boolean;
}

/** Workloads that are diagnosed at a time: each may need processes. */
const batchSize = 12;
/** Up to this number of members, all are searched for SQLite databases, with a process in one pod of each. */
const searchedMembers = 20;

export async function readStatus(members: readonly Member[], settings: StatusSettings): Promise<WorkloadStatus[]> {
  const { kubectl, config, checksConnections } = settings;
  const [evidence, services] = [new Evidence(kubectl), serviceNamespaces(config)];
  const rowsOf = async (member: LiveMember): Promise<WorkloadStatus[]> => {
    const { name, kind, pods } = member;
    const shown = shownWorkloads(member);
    if (shown.length === 0) return absent(member, config);
    const rows = shown.map(async (workload) => {
      const checks = checksConnections(member);
      const subject = subjectOf(workload, services);
      const pod =
        kind !== "job" && (checks || members.length <= searchedMembers) ? runningPodOf(workload, pods) : undefined;
      const [diagnosis, warnings] = await Promise.all([
        diagnose(workload, { evidence, pods, services, checksConnections: checks }),
        pod === undefined ? [] : unkeptDatabases(subject, pod, evidence),
      ]);
      const title = kind === "entry" ? `${name}/${workload.metadata.name}` : subject.name;
      return {
        name: title,
        kind,
        ...rowOf(workload, pods, diagnosis),
        ...(warnings.length > 0 && { warnings }),
        ...kubectlFieldsOf(member.workloads.find((each) => each.kind === "CronJob" && kind === "job") ?? workload),
      };
    });
    return Promise.all(rows);
  };
  return (
    await mapLimited(await readMembers(kubectl, members, allKinds, ["--show-managed-fields"]), batchSize, rowsOf)
  ).flat();
}

function kubectlFieldsOf(workload: KubeObject): Pick<WorkloadStatus, "kubectlFields"> {
  const kubectlFields = editedPaths(workload).map((path) => shortPath(workload, path));
  return kubectlFields.length === 0 ? {} : { kubectlFields };
}

/** Of a job only the latest run counts. */
function shownWorkloads({ kind, workloads }: LiveMember): KubeObject[] {
  if (kind === "job") return workloads.filter((workload) => workload.kind === "Job").slice(0, 1);
  const serving = workloads.filter((workload) => servingKinds.has(workload.kind));
  return serving.toSorted((a, b) => a.metadata.name.localeCompare(b.metadata.name));
}

function absent({ name, kind, workloads }: LiveMember, config: Config): WorkloadStatus[] {
  const row = { name, kind, restarts: 0, problems: [] };
  if (kind === "entry") return [];
  const [cronJob] = workloads;
  if (cronJob !== undefined)
    return [
      { ...row, state: specOf(cronJob).suspend === true ? "suspended" : "scheduled", ...kubectlFieldsOf(cronJob) },
    ];
  // A finished job may have been deleted by its TTL.
  if (kind === "job" && config.jobs[name]?.schedule === undefined) return [{ ...row, state: "no run" }];
  return [{ ...row, state: "missing", problems: [`${name} is not deployed; run npx quorum up`] }];
}

function rowOf(
  workload: KubeObject,
  all: readonly KubeObject[],
  diagnosis: Diagnosis | undefined,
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
  const { readyReplicas, numberAvailable, desiredNumberScheduled } = statusOf(workload);
  const ready = readyReplicas ?? numberAvailable ?? 0;
  const desired = specOf(workload).replicas ?? desiredNumberScheduled ?? 0;
  const unfinished = unfinishedRestoreLines(workload);
  if (unfinished.length > 0) return { ready, desired, ...common, state: "restoring", problems: unfinished };
  const isPaused = specOf(workload).replicas === 0;
  const state = isPaused ? "paused" : readinessOf(workload).ready ? "ready" : ready < desired ? "starting" : "updating";
  return { ready, desired, ...common, state: diagnosis?.state ?? state };
}
