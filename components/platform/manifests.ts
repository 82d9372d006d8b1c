import * as pulumi from "@pulumi/pulumi";
import { operatorOf } from "../../src/plan/manifests/index.ts";
import {
  type ChartObject,
  type ChartPlan,
  hookPhases,
  resourceName,
  resourceType,
  runsOnlyOnce,
} from "../../src/plan/objects/index.ts";

export interface ManifestsArgs {
  /** The objects, each with its namespace, in the order of their dependencies. */
  readonly objects: ChartPlan;
  /** Default namespace, which the names of resources omit. */
  readonly namespace: string;
  /** Resources that must exist before all of the objects, and are deleted after them. @default none */
  readonly after?: readonly pulumi.Resource[];
  /** Other manifests that may define the kinds of custom resources; such a resource is created once its operator is ready. @default none */
  readonly operators?: readonly Manifests[];
  /** Fields of an object that other controllers change in the cluster: paths such as `webhooks[0].failurePolicy`. @default none */
  readonly changedByOthers?: (object: ChartObject) => readonly string[];
  /** Whether an object is kept when the stack is deleted. @default claims with the annotation `helm.sh/resource-policy: keep` */
  readonly retained?: ((object: ChartObject) => boolean) | undefined;
}

/** The user's own manifests, each object as a resource of its own. The content of Secrets is secret in the state. */
export class Manifests extends pulumi.ComponentResource {
  /** Every object, CustomResourceDefinitions and Namespaces first. */
  readonly objects: readonly pulumi.CustomResource[];
  readonly #plan: ChartPlan;
  readonly #made: ReadonlyMap<ChartObject, pulumi.CustomResource>;

  constructor(name: string, args: ManifestsArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:Manifests", name, {}, opts);
    this.#plan = args.objects;
    this.#made = resourcesOf(this, name, args);
    this.objects = [...this.#made.values()];
    this.registerOutputs({});
  }

  /** Its objects that a custom resource needs: the definition of the kind, its webhooks and its operator. */
  operatorOf(resource: ChartObject): pulumi.CustomResource[] {
    return this.resourcesFor(operatorOf(resource, this.#plan));
  }

  /** The resources that this component created for any of these objects. */
  resourcesFor(objects: readonly ChartObject[]): pulumi.CustomResource[] {
    return objects.flatMap((object) => this.#made.get(object) ?? []);
  }
}

/** An object of any kind of the Kubernetes API. */
class KubeObject extends pulumi.CustomResource {}

/** Kinds that need no pod to be ready. */
const settingKinds = /^(ConfigMap|Secret|ServiceAccount|(Cluster)?Role(Binding)?|\w+WebhookConfiguration)$/;

export function createObjects(parent: pulumi.Resource, name: string, args: ManifestsArgs): pulumi.CustomResource[] {
  return [...resourcesOf(parent, name, args).values()];
}

function resourcesOf(
  parent: pulumi.Resource,
  name: string,
  { objects, namespace, after = [], operators = [], changedByOthers, retained = isKeptByChart }: ManifestsArgs,
): Map<ChartObject, pulumi.CustomResource> {
  const created = new Map<ChartObject, pulumi.CustomResource>();
  const create = (object: ChartObject, needed: readonly ChartObject[]) => {
    const own = [...new Set(needed)].flatMap((item) => created.get(item) ?? []);
    const resource = new KubeObject(resourceType(object), resourceName(name, object, namespace), inputs(object), {
      parent,
      dependsOn: [...after, ...own, ...operators.flatMap((other) => other.operatorOf(object))],
      ignoreChanges: [...(changedByOthers?.(object) ?? []), ...(runsOnlyOnce(object) ? ["spec"] : [])],
      // Omitted for all others: a child inherits its parent's options.
      ...(retained(object) && { protect: true, retainOnDelete: true }),
    });
    created.set(object, resource);
  };
  const createHooks = (groups: readonly (readonly ChartObject[])[], needed: readonly ChartObject[]) =>
    groups.reduce((previous, group) => {
      for (const object of group) create(object, [...objects.first, ...previous]);
      return group;
    }, needed);
  for (const object of objects.first) create(object, []);
  const { before, main, after: last } = hookPhases(objects.rest);
  const prepared = createHooks(before, []);
  const withOperators = main.map((object) => ({ object, operator: operatorOf(object, objects) }));
  // Custom resources last, after their operators.
  for (const { object, operator } of withOperators.toSorted((a, b) => a.operator.length - b.operator.length))
    create(object, [...objects.first, ...prepared, ...operator]);
  // As in Helm, these do not wait until the other objects are ready: pods may need them for that.
  createHooks(last, [...prepared, ...main.filter(({ kind }) => settingKinds.test(kind))]);
  return created;
}

/** Helm's own annotation; other kinds, such as CustomResourceDefinitions, contain no data that would be lost. */
function isKeptByChart({ kind, metadata }: ChartObject): boolean {
  return kind === "PersistentVolumeClaim" && metadata.annotations?.["helm.sh/resource-policy"] === "keep";
}

function inputs(object: ChartObject): Record<string, unknown> {
  if (object.kind !== "Secret" || object.apiVersion !== "v1") return object;
  const { data, stringData, ...rest } = object;
  return {
    ...rest,
    ...(data === undefined ? {} : { data: pulumi.secret(data) }),
    ...(stringData === undefined ? {} : { stringData: pulumi.secret(stringData) }),
  };
}
