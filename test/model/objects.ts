import { podSpecOf, specOf } from "../../src/engine/kubernetes/live-fields.ts";
import { managersOf } from "../../src/engine/kubernetes/managed-fields.ts";
import { declaredOf } from "../../src/engine/kubernetes/overrides.ts";
import type { KubeObject } from "../../src/engine/runtime/objects.ts";
import { hasSucceeded } from "../../src/engine/kubernetes/readiness.ts";
import { jobLabel } from "../../src/plan/jobs/index.ts";
import { mapOf, valueAt } from "../../src/plan/util/index.ts";
import { isReady, isTerminating } from "../support/running-cluster/kubelet.ts";
import { releasedKinds } from "./world.ts";

export type Objects = readonly KubeObject[];

export const find = (objects: Objects, kind: string, name: string): KubeObject | undefined =>
  objects.find((object) => object.kind === kind && object.metadata.name === name);

export const workloadsIn = (objects: Objects): KubeObject[] =>
  objects.filter(({ kind }) => kind === "Deployment" || kind === "StatefulSet");

/** The workload of a service, or the CronJob of a job. */
export const containedIn = (objects: Objects, name: string): KubeObject | undefined =>
  ["Deployment", "StatefulSet", "CronJob"].flatMap((kind) => find(objects, kind, name) ?? [])[0];

export const podsOf = (objects: Objects, service: string): KubeObject[] =>
  objects.filter((pod) => pod.kind === "Pod" && pod.metadata.labels?.["app"] === service && !isTerminating(pod));

/** The services that lack a pod, or have one that is not ready. */
export const unreadyIn = (objects: Objects): string[] =>
  workloadsIn(objects).flatMap((workload) => {
    const pods = podsOf(objects, workload.metadata.name);
    return pods.length === specOf(workload).replicas && pods.every(isReady) ? [] : workload.metadata.name;
  });

/** The plain variables of a pod, or of a workload's pods. */
export function variablesOf(object: KubeObject): Record<string, string | undefined> {
  const { template = object } = specOf(specOf(object).jobTemplate ?? object);
  const { env = [] } = podSpecOf(template as KubeObject).containers[0] ?? {};
  return Object.fromEntries(env.map(({ name, value }) => [name, value]));
}

const isRelease = ({ metadata }: KubeObject): boolean => metadata.name.startsWith("quorum-release-");

/** The number of the latest release, whatever its result; 0 without any. */
export const latestReleaseIn = (objects: Objects): number =>
  Math.max(0, ...objects.filter(isRelease).map(({ metadata }) => Number(metadata.name.split(".").at(-1))));

/** The succeeded Jobs of the migration. */
export const migrationsIn = (objects: Objects): KubeObject[] =>
  objects.filter((job) => job.metadata.labels?.[jobLabel] === "migrate" && hasSucceeded(job));

export const databaseClaim = "data-db-0";

/** The value of the secret that new pods of a service or job get. */
export function secretOf(objects: Objects, name: string): string | undefined {
  const encoded = mapOf(find(objects, "Secret", `${name}-env`)?.["data"])["API_KEY"] as string | undefined;
  return encoded && atob(encoded);
}

/** The value of the secret in the cluster's store. A stack with a Pulumi backend has none there. */
export function storedSecretIn(objects: Objects): unknown {
  const store = objects.find(({ metadata }) => metadata.name.startsWith("quorum-secrets-"));
  const content: unknown = store && JSON.parse(atob(String(valueAt(store, ["data", "secrets.json"]))));
  return valueAt(content, ["secrets", "services.web.secrets.env.API_KEY", "value"]);
}

/** A field that two states of the app do not have in common, or a whole object, whose path is empty. */
export interface Difference {
  readonly kind: string;
  /** The service or job that the object belongs to. */
  readonly owner: string;
  readonly path: string;
  readonly expected: unknown;
  readonly actual: unknown;
}

/** The paths that the steps `kubectl` have changed in an object. */
export function editsOf(object: KubeObject | undefined): string[] {
  const text = JSON.stringify((object ? managersOf(object) : []).filter(({ manager }) => manager === "kubectl-edit"));
  return ["replicas", "DEBUG"].filter((field) => text.includes(field));
}

/** An object's `spec` as the stack has it, without what `scale` and `job suspend` have set. */
export const releasedSpecOf = (object: KubeObject) => ({ ...specOf(object), ...declaredOf(object) });

/** Compares the objects that releases consist of. @param isExact whether containment and edits by kubectl count too */
export function differences(expected: Objects, actual: Objects, isExact = false): Difference[] {
  const all = [...expected, ...actual].filter((object) => releasedKinds.includes(object.kind) && !isRelease(object));
  const distinct = new Map(all.map((object) => [`${object.kind} ${object.metadata.name}`, object]));
  return [...distinct.values()].flatMap(({ kind, metadata: { name, labels } }) => {
    const owner = labels?.["app"] ?? name.replace(/^(service|job)-/, "");
    const [was, is] = [expected, actual].map((objects) => {
      const object = find(objects, kind, name);
      return object && { spec: isExact ? object["spec"] : releasedSpecOf(object), data: object["data"] };
    });
    const edits = isExact ? [] : [expected, actual].flatMap((objects) => editsOf(find(objects, kind, name)));
    return compare(was, is, "").flatMap((difference) =>
      edits.some((field) => difference.path.endsWith(`.${field}`)) ? [] : { kind, owner, ...difference },
    );
  });
}

/** The cluster chooses new values of these for a Service that is created again. */
const allocated = /\.(clusterIPs?|nodePort)$/;

function compare(expected: unknown, actual: unknown, path: string): Omit<Difference, "kind" | "owner">[] {
  if (expected === actual || allocated.test(path)) return [];
  if (typeof expected !== "object" || typeof actual !== "object") return [{ path, expected, actual }];
  const [was, is] = [partsOf(expected), partsOf(actual)];
  return Object.keys({ ...was, ...is }).flatMap((key) => compare(was[key], is[key], `${path}.${key}`));
}

/** The items of a list count by their names, if they have any. */
function partsOf(value: unknown): Readonly<Record<string, unknown>> {
  if (!Array.isArray(value)) return mapOf(value);
  const items = value as { name?: string; subPath?: string }[];
  return Object.fromEntries(items.map((item, index) => [item.subPath ?? item.name ?? index, item]));
}

export function describeDifference({ kind, owner, path, expected, actual }: Difference): string {
  if (path === "") return `a ${kind} of ${owner} is ${actual === undefined ? "missing" : "left over"}`;
  return `the ${kind} of ${owner} has ${JSON.stringify(actual)} at ${path}, not ${JSON.stringify(expected)}`;
}

/** Identifies where the app of a pod keeps its data: in a claim, or in the pod itself. */
export function dataOf(pod: KubeObject): unknown {
  const claim = podSpecOf(pod).volumes?.find(({ name }) => name.endsWith("data"))?.persistentVolumeClaim?.claimName;
  return (variablesOf(pod)["DIR"] && claim) ?? pod.metadata["uid"];
}
