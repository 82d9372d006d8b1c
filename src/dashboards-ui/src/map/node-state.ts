import { highErrorRatio } from "../verdict.ts";
import { type MapNode, type MapWorkload, serviceKeys } from "./graph.ts";
import type { Measurements } from "./queries.ts";
import { percentText, rateText, type Traffic } from "./traffic.ts";

/** From the worst to the best. `idle`: nothing runs, and nothing should. */
const levels = ["bad", "warning", "unknown", "good", "idle"] as const;
export type Level = (typeof levels)[number];

interface Finding {
  readonly level: Level;
  readonly text: string;
}

/** What the map says of a node. */
export interface NodeState {
  readonly level: Level;
  /** The worst is first. */
  readonly findings: readonly string[];
  readonly versions: readonly { readonly name: string; readonly share: string; readonly pods: string }[];
}

/** The current answers of Prometheus. */
export interface Known {
  readonly workloads: readonly (MapWorkload & { readonly wanted: number; readonly ready: number })[];
  readonly services: readonly {
    readonly namespace: string;
    readonly name: string;
    readonly requests: { readonly perSecond: number; readonly errors: number | undefined } | undefined;
    readonly checks: readonly { readonly isUp: boolean; readonly isPublic: boolean }[];
  }[];
  readonly measured: Measurements;
  readonly traffic: Traffic;
}

const unknown: Finding = { level: "unknown", text: "state unknown" };

/** @param known undefined while Prometheus does not answer */
export function nodeState(node: MapNode, known: Known | undefined): NodeState {
  const findings = findingsOf(node, known).sort((a, b) => levels.indexOf(a.level) - levels.indexOf(b.level));
  const rates = known?.traffic.versions.get(node.id);
  const total = [...(rates?.values() ?? [])].reduce((sum, rate) => sum + rate, 0);
  const versions = node.workloads.flatMap((workload) => {
    const name = workload.version;
    if (name === undefined) return [];
    const share = total > 0 ? percentText((rates?.get(name) ?? 0) / total) : "";
    return [{ name, share, pods: (known === undefined ? unknown : readiness([workload], known)).text }];
  });
  return { level: findings[0]?.level ?? "idle", findings: [...new Set(findings.map(({ text }) => text))], versions };
}

function findingsOf(node: MapNode, known: Known | undefined): Finding[] {
  const { kind, workloads } = node;
  if (kind === "visitors") return [];
  if (workloads.length === 0) return [{ level: "unknown", text: "not checked" }];
  if (known === undefined) return [unknown];
  const ofKind = (...kinds: string[]) => workloads.filter((workload) => kinds.includes(workload.kind));
  const servers = ofKind("Deployment", "StatefulSet", "DaemonSet");
  const jobs = ofKind("Job").flatMap((job) => jobRun(job, known) ?? []);
  const findings = [
    ...(servers.length > 0 ? [readiness(servers, known)] : []),
    ...ofKind("Cluster").map((cluster) => instances(cluster, known.measured)),
    ...ofKind("CronJob").map((job) => cronJobRun(job, known.measured)),
    ...jobs,
  ];
  if (findings.length === 0) return [known.workloads.length > 0 ? { level: "unknown", text: "no run found" } : unknown];
  // The checks and the error ratio of a paused service describe the time before.
  return findings.every(({ level }) => level === "idle") ? findings : [...findings, ...responses(node, known)];
}

function readiness(servers: readonly MapWorkload[], { workloads }: Known): Finding {
  const found = servers.flatMap(
    ({ kind, namespace, name }) =>
      workloads.find((one) => one.name === name && one.kind === kind && one.namespace === namespace) ?? [],
  );
  if (found.length < servers.length) return unknown;
  const wanted = found.reduce((sum, one) => sum + one.wanted, 0);
  // The extra pods of one workload's rollout do not make up for the missing ones of another.
  const ready = found.reduce((sum, one) => sum + Math.min(one.ready, one.wanted), 0);
  if (wanted === 0) return { level: "idle", text: "paused" };
  const isDown = found.some((one) => one.wanted > 0 && one.ready === 0);
  return { level: isDown ? "bad" : ready < wanted ? "warning" : "good", text: `${ready} of ${wanted} ready` };
}

/** The value of the series that has an object's name in a label. */
const valueOf = (samples: Measurements["calls"], label: string, { namespace, name }: MapWorkload): number | undefined =>
  samples.find(({ labels }) => labels[label] === name && labels["namespace"] === namespace)?.value;

function instances(cluster: MapWorkload, measured: Measurements): Finding {
  const [current, desired, needed] = [measured.instances, measured.desiredInstances, measured.neededInstances].map(
    (samples) => valueOf(samples, "service", cluster),
  );
  if (current === undefined || desired === undefined || needed === undefined) return unknown;
  if (desired === 0) return { level: "idle", text: "hibernated" };
  const level = current < needed ? "bad" : current < desired ? "warning" : "good";
  return { level, text: `${current} of ${desired} instances` };
}

function cronJobRun(job: MapWorkload, measured: Measurements): Finding {
  const value = (name: keyof Measurements) => valueOf(measured[name], "cronjob", job);
  if (value("suspended") === undefined) return unknown;
  if (value("suspended") === 1) return { level: "idle", text: "suspended" };
  const [scheduledAt = 0, succeededAt = 0] = [value("scheduledAt"), value("succeededAt")];
  // The recorded time is a few seconds older than the others.
  if ((value("failedCronJobs") ?? 0) > succeededAt) return { level: "bad", text: "last run failed" };
  if ((value("activeRuns") ?? 0) > 0) return { level: "good", text: "running" };
  // The Job of that run has been deleted, so it is unknown why.
  if (scheduledAt > succeededAt) return { level: "warning", text: "last run unfinished" };
  return succeededAt > 0 ? { level: "good", text: "last run succeeded" } : { level: "idle", text: "not run yet" };
}

/** @returns undefined if the cluster has no run of this one-off job */
function jobRun(job: MapWorkload, { measured }: Known): Finding | undefined {
  const [latest] = measured.jobsCreatedAt
    .filter(({ labels: { namespace, job_name: run = "" } }) => {
      return namespace === job.namespace && [run, run.replace(/-[0-9a-f]{10}$/, "")].includes(job.name);
    })
    .sort((a, b) => b.value - a.value);
  if (latest === undefined) return undefined;
  const is = (name: keyof Measurements) =>
    (valueOf(measured[name], "job_name", { ...job, name: latest.labels["job_name"] ?? "" }) ?? 0) > 0;
  if (is("failedJobs")) return { level: "bad", text: "failed" };
  if (is("completeJobs")) return { level: "good", text: "succeeded" };
  return is("activeJobs") ? { level: "good", text: "running" } : { level: "idle", text: "waiting" };
}

/** What the clients of a node get, which ready pods do not tell. */
function responses(node: MapNode, { services, measured, traffic }: Known): Finding[] {
  const keys = serviceKeys(node);
  const own = services.filter(({ namespace, name }) => keys.includes(`${namespace}/${name}`));
  const rejectsLogin = measured.databasesUp.some(
    ({ labels, value }) => value === 0 && keys.includes(`${labels["namespace"]}/${labels["service"]}`),
  );
  const failedChecks = own.flatMap(({ checks }) => checks).filter(({ isUp }) => !isUp);
  const faults = [
    ...(rejectsLogin ? ["login check fails"] : []),
    ...failedChecks.map(({ isPublic }) => (isPublic ? "public URL fails" : "site check fails")),
  ];
  return [
    ...faults.map((text): Finding => ({ level: "bad", text })),
    ...(traffic.refusing.has(node.id) ? [{ level: "warning", text: "refused calls" } as const] : []),
    ...own.flatMap(({ requests: { perSecond = 0, errors = 0 } = {} }): Finding[] => {
      if (perSecond === 0) return [];
      const text = `${rateText(perSecond)}, ${percentText(errors)} errors`;
      return [{ level: errors >= highErrorRatio ? "bad" : "good", text }];
    }),
  ];
}
