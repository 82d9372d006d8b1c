import { createdObjects, withRunNames } from "./hooks.ts";
import { isClusterScoped } from "./kinds.ts";
import { list, parseYamlStream, withoutKeys } from "../util/index.ts";

/** An object as a chart renders it. */
export interface ChartObject {
  /** Its API group and version, such as apps/v1. */
  readonly apiVersion: string;
  /** Its kind, such as Deployment. */
  readonly kind: string;
  /** Its name, and what else the chart sets. */
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly [field: string]: unknown;
  };
  readonly [field: string]: unknown;
}

/** The output of `helm template`, in the order of creation. */
export interface ChartPlan {
  /** CustomResourceDefinitions and Namespaces, which the others need. */
  readonly first: readonly ChartObject[];
  readonly rest: readonly ChartObject[];
}

const firstKinds = ["CustomResourceDefinition", "Namespace"];

/**
 * The objects of a rendered chart, each with its namespace, without those for `helm test` and for the deletion of a release.
 *
 * @param again a second rendering, to detect random values, which would change at each `up`
 * @throws Error with every object that differs between the renderings
 */
export function planChart(name: string, rendered: string, again: string, namespace: string): ChartPlan {
  const objects = createdObjects(chartObjects(rendered));
  // Parsing a large chart is slow, and once is enough if both renderings are identical.
  const others = again === rendered ? [] : chartObjects(again);
  const random = others.length === 0 ? [] : objects.flatMap((object) => randomPart(object, others) ?? []);
  if (random.length > 0) {
    throw new Error(`chart ${name} generates ${list(random)} randomly, so every up would change it; set these values`);
  }
  const plan = arranged(withRunNames(objects), namespace);
  const twins = twinsOf(plan);
  if (twins.length > 0) throw new Error(`chart ${name} renders ${list(twins)} twice; change its values`);
  return plan;
}

/** Objects with their namespaces, those that others need first. */
export function arranged(objects: readonly ChartObject[], namespace: string): ChartPlan {
  const kept = objects.map((object) => placed(withoutNulls(object) as ChartObject, namespace, objects));
  return {
    first: kept.filter(({ kind }) => firstKinds.includes(kind)),
    rest: kept.filter(({ kind }) => !firstKinds.includes(kind)),
  };
}

/** Duplicate objects. */
export function twinsOf({ first, rest }: ChartPlan): string[] {
  return [...first, ...rest].map(describe).filter((each, index, all) => all.indexOf(each) !== index);
}

/** A type as Pulumi's Kubernetes provider names it. */
export function resourceType({ apiVersion, kind }: ChartObject): string {
  return `kubernetes:${apiVersion.includes("/") ? apiVersion : `core/${apiVersion}`}:${kind}`;
}

/** A name that no other object of the chart has. */
export function resourceName(name: string, { kind, metadata }: ChartObject, namespace: string): string {
  const prefix = metadata.namespace === undefined || metadata.namespace === namespace ? "" : `${metadata.namespace}-`;
  return `${name}-${kind.toLowerCase()}-${prefix}${metadata.name}`;
}

/** What differs in another rendering: the object, or only entries of its data, which values are usually named after. */
function randomPart(object: ChartObject, others: readonly ChartObject[]): string | undefined {
  const other = others.find((item) => describe(item) === describe(object));
  if (JSON.stringify(other) === JSON.stringify(object)) return undefined;
  const dataOf = (item?: ChartObject): Readonly<Record<string, unknown>> => ({
    ...(item?.["data"] as object),
    ...(item?.["stringData"] as object),
  });
  const keys = Object.keys(dataOf(object)).filter((key) => dataOf(object)[key] !== dataOf(other)[key]);
  return other === undefined || keys.length === 0 ? describe(object) : `${list(keys)} of ${describe(object)}`;
}

function chartObjects(text: string): ChartObject[] {
  return parseYamlStream(text, "the chart's output").flatMap((document) => {
    const object = document as Partial<ChartObject> | null;
    if (object === null) return [];
    const items = object.kind?.endsWith("List") === true ? object["items"] : undefined;
    return (Array.isArray(items) ? (items as Partial<ChartObject>[]) : [object]).map(named);
  });
}

/** Hooks often leave their name to the API server, but a stack finds its objects by name. */
function named(object: Partial<ChartObject>): ChartObject {
  const { apiVersion, kind, metadata } = object;
  const { generateName, ...rest } = (metadata ?? {}) as Partial<ChartObject["metadata"]>;
  const name = rest.name ?? (typeof generateName === "string" ? generateName.replace(/-+$/, "") : undefined);
  if (apiVersion === undefined || kind === undefined || name === undefined)
    throw new Error(
      `the chart renders ${kind === undefined ? "a document" : `a ${kind}`} that is not a Kubernetes object, which needs apiVersion, kind and metadata.name; remove its file from the chart, or list it in .helmignore`,
    );
  return rest.name === undefined
    ? { ...object, apiVersion, kind, metadata: { ...rest, name } }
    : (object as ChartObject);
}

/** Helm puts objects without a namespace into the release's; the chart's CRDs determine the scope of its own kinds. */
function placed(object: ChartObject, namespace: string, all: readonly ChartObject[]): ChartObject {
  const kept = withoutKeys(object, "status") as ChartObject;
  if (kept.metadata.namespace !== undefined || isClusterScoped(kept) || isClusterScopedBy(all, kept)) return kept;
  return { ...kept, metadata: { ...kept.metadata, namespace } };
}

/**
 * Charts may render fields without a value. The API server treats them as missing, but strict schemas reject them. CRDs
 * are not changed: null is a valid default there.
 */
function withoutNulls(part: unknown): unknown {
  if (Array.isArray(part)) return part.map(withoutNulls);
  if (typeof part !== "object" || part === null) return part;
  const { kind } = part as { readonly kind?: unknown };
  if (kind === "CustomResourceDefinition") return part;
  const kept = Object.entries(part).filter(([, value]) => value !== null);
  return Object.fromEntries(kept.map(([field, value]) => [field, withoutNulls(value)]));
}

/** Whether a CustomResourceDefinition among the objects declares a kind as cluster-scoped. */
export function isClusterScopedBy(all: readonly ChartObject[], { apiVersion, kind }: ChartObject): boolean {
  return all.some((item) => {
    if (item.kind !== "CustomResourceDefinition") return false;
    const { group, names, scope } = item["spec"] as { group: string; names: { kind: string }; scope: string };
    return group === apiVersion.split("/")[0] && names.kind === kind && scope === "Cluster";
  });
}

/** An object's name in error messages. */
export function describe({ kind, metadata }: ChartObject): string {
  return `${kind} ${metadata.namespace === undefined ? "" : `${metadata.namespace}/`}${metadata.name}`;
}
