import { listOf, mapOf } from "../src/plan/util/index.ts";
import type { Finding, PolicyInput, PolicyObject, PolicyResource } from "./rule-types.ts";

export type Fields = Readonly<Record<string, unknown>>;

/** A container, and its path in the object. */
export interface ContainerAtPath {
  readonly pod: PodAtPath;
  readonly container: Fields;
  /** Path of the container in its object, such as `spec.template.spec.containers.web`. */
  readonly path: string;
  /** Whether it exits before the pod's main containers start. */
  readonly init: boolean;
}

/** The pods that an object creates. */
export interface PodAtPath {
  readonly object: PolicyObject;
  /** Whether the object is one of `quorum:manifests` or `quorum:charts`. */
  readonly isAdded: boolean;
  readonly spec: Fields;
  readonly labels: Fields;
  /** Path of the pod's spec in the object. */
  readonly path: string;
  /** Whether its pods run until they are stopped. */
  readonly serves: boolean;
}

export function textOf(value: unknown): string | undefined {
  return typeof value === "string" ? value : undefined;
}

/** The field at a path of keys; undefined where there is none. */
export function at(value: unknown, ...keys: readonly string[]): unknown {
  return keys.reduce<unknown>((node, key) => mapOf(node)[key], value);
}

/**
 * Placeholder for a namespace that only `up` can know, as before the first `up` of a cluster that does not exist yet.
 */
export const unknownNamespace = "?";

/** An object's name in a finding: `Deployment apps/web`. */
export function nameOf({ kind, metadata: { namespace, name } }: PolicyObject): string {
  return `${kind} ${namespace === undefined ? "" : `${namespace}/`}${name}`;
}

export function objectsOf({ resources }: PolicyInput, ...kinds: readonly string[]): PolicyObject[] {
  return resources.flatMap(({ object }) => (kinds.includes(object.kind) ? [object] : []));
}

const templatePaths: Readonly<Record<string, readonly string[]>> = {
  Pod: [],
  Deployment: ["spec", "template"],
  StatefulSet: ["spec", "template"],
  DaemonSet: ["spec", "template"],
  ReplicaSet: ["spec", "template"],
  ReplicationController: ["spec", "template"],
  Job: ["spec", "template"],
  CronJob: ["spec", "jobTemplate", "spec", "template"],
};
const runsToCompletion = new Set(["Pod", "Job", "CronJob"]);

export function podsOf(input: PolicyInput): PodAtPath[] {
  return input.resources.flatMap(({ object, isAdded = false }: PolicyResource) => {
    const path = templatePaths[object.kind];
    if (path === undefined) return [];
    const template = at(object, ...path);
    return [
      {
        object,
        isAdded,
        spec: mapOf(at(template, "spec")),
        labels: mapOf(at(template, "metadata", "labels")),
        path: [...path, "spec"].join("."),
        serves: !runsToCompletion.has(object.kind),
      },
    ];
  });
}

export function containersOf(pod: PodAtPath): ContainerAtPath[] {
  const read = (field: "initContainers" | "containers") =>
    listOf(pod.spec[field]).map((value) => {
      const container = mapOf(value);
      // An init container that is always restarted is a sidecar: it runs as long as the pod does.
      const init = field === "initContainers" && container["restartPolicy"] !== "Always";
      return { pod, container, path: `${pod.path}.${field}.${textOf(container["name"]) ?? "?"}`, init };
    });
  return [...read("initContainers"), ...read("containers")];
}

/** The containers of all pods. */
export const allContainers = (input: PolicyInput): ContainerAtPath[] => podsOf(input).flatMap(containersOf);

export function finding(object: PolicyObject, field: string, text: string): Finding {
  return { object: nameOf(object), field, text };
}

/** How a value is shown in a message. */
export function show(value: unknown): string {
  if (value === undefined) return "missing";
  return typeof value === "symbol" ? "known only after up" : JSON.stringify(value);
}
