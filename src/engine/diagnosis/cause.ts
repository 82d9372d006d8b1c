import type { Config } from "../../config/parse.ts";
import { manifestLabel, namespaceRoleOf } from "../../plan/calls/index.ts";
import { jobLabel } from "../../plan/jobs/index.ts";
import { podLabelsOf } from "../kubernetes/live-fields.ts";
import type { KubeObject } from "../runtime/objects.ts";

/** One reason why a workload does not work. */
export interface Cause {
  /** Stays the same while details of the text change, such as a time or the pod. */
  readonly id: string;
  /** A few words for a table: `crashing`. */
  readonly state: string;
  /** Follows the workload's name: what happens, and the fix. */
  readonly text: string;
  /** Lines of the container's log, without secrets. */
  readonly quoted?: readonly string[];
  /** Whether these are the end of the log of a process that has exited, and are introduced as that. @default false */
  readonly endsWithLog?: boolean;
  /** Fixes that follow from these lines. */
  readonly hints?: readonly string[];
  /** Set if the pod does not recover by itself: `final` ends a wait at once, the others if they last. */
  readonly blocks?: "final" | "lasting" | "crash" | undefined;
  /** Of a crash: how often the container has been restarted. */
  readonly restarts?: number;
  /** Of a crash: whether the log shows a server that was not up. */
  readonly lacksServer?: boolean;
}

/** The namespace of each service of a stack, by its name. */
export type ServiceNamespaces = ReadonlyMap<string, string>;

export function serviceNamespaces({
  services,
  namespaces,
}: Pick<Config, "services" | "namespaces">): ServiceNamespaces {
  return new Map(Object.entries(services).map(([name, service]) => [name, namespaces[namespaceRoleOf(service)]]));
}

/** A workload, as its user knows it. */
export interface Subject {
  /** That of a service or a job; of any other workload with its namespace. */
  readonly name: string;
  /** `services.web`; undefined for workloads of manifests, charts and the platform. */
  readonly key: string | undefined;
  /** Its entry in quorum:manifests or quorum:charts. */
  readonly entry: string | undefined;
}

export function subjectOf(workload: KubeObject, services: ServiceNamespaces): Subject {
  const { name, namespace = "default" } = workload.metadata;
  const { app = "", [jobLabel]: job, [manifestLabel]: entry } = podLabelsOf(workload);
  if (entry === undefined && job !== undefined) return { name: job, key: `jobs.${job}`, entry };
  if (entry === undefined && services.get(app) === namespace) return { name, key: `services.${app}`, entry };
  return { name: `${namespace}/${name}`, key: undefined, entry };
}

/**
 * Where a user changes something.
 *
 * @param key below a service or a job
 * @param field the same in Kubernetes' terms, for other workloads
 */
export function settingOf(subject: Subject, key: string, field: string = key): string {
  if (subject.key !== undefined) return `${subject.key}.${key}`;
  return `${field} (${subject.entry === undefined ? "" : "in its manifest, or "}with quorum:patches)`;
}

/** Seconds between two times of the API; the second one is now by default. The node's clock may be ahead. */
export function secondsBetween(from: string | undefined, to?: string): number {
  const seconds = ((to === undefined ? Date.now() : Date.parse(to)) - Date.parse(from ?? "")) / 1000;
  return Number.isNaN(seconds) ? 0 : Math.max(0, Math.round(seconds));
}

/** `40 s`, `12 min`, `3 h`, `2 days`. */
export function duration(seconds: number): string {
  if (seconds < 120) return `${seconds} s`;
  if (seconds < 7200) return `${Math.round(seconds / 60)} min`;
  return seconds < 172_800 ? `${Math.round(seconds / 3600)} h` : `${Math.round(seconds / 86_400)} days`;
}
