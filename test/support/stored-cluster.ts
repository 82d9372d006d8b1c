import { releaseAnnotation, releasedAtAnnotation } from "../../src/plan/monitoring/index.ts";
import { listOf, mapOf, valueAt } from "../../src/plan/util/index.ts";
import {
  type ApiAnswer,
  type ApiRequest,
  discover,
  emptyAnswer,
  type Kind,
  merged,
  notFound,
  ok,
  pluralOf,
  readFrom,
  refuse,
  selects,
} from "./fake-api/requests.ts";

export interface StoredObject {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Record<string, string>;
    readonly [field: string]: unknown;
  };
  readonly spec?: { readonly replicas?: number; readonly suspend?: boolean; readonly [field: string]: unknown };
  readonly [field: string]: unknown;
}

/** What a program has printed: on standard error if its exit code is not 0. */
export interface Response {
  readonly code: number;
  readonly text: string;
  /** Whether the program then runs until it is killed. */
  readonly keepsRunning?: boolean;
  readonly onEnd?: () => void;
}

/** A workload with this word in its specification never becomes ready, and such a Job fails. */
export const broken = "never-ready";

export const keyOf = ({ kind, metadata }: StoredObject): string => [kind, metadata.namespace, metadata.name].join("_");
export const json = (value: unknown): Response => ({
  code: 0,
  text: value === undefined ? "" : `${JSON.stringify(value)}\n`,
});

/** A cluster for whole commands, whose objects are ready at once. */
export class StoredCluster {
  /** The kinds that it has besides the built-in ones, those of its objects and those that these define. */
  readonly kinds: Kind[] = [];
  /** By resource and key. */
  readonly #stored = new Map<string, Map<string, StoredObject>>();

  /** Copies, in the order of their keys. */
  get objects(): StoredObject[] {
    return structuredClone(inOrder(this.#all));
  }

  get #all(): StoredObject[] {
    return [...this.#stored.values()].flatMap((objects) => [...objects.values()]);
  }

  put(...objects: readonly StoredObject[]): void {
    for (const object of objects) {
      const stored = this.#stored.get(pluralOf(object.kind)) ?? new Map<string, StoredObject>();
      stored.set(keyOf(object), JSON.parse(JSON.stringify(object)) as StoredObject);
      this.#stored.set(pluralOf(object.kind), stored);
    }
  }

  /** A namespace takes its objects with it. */
  remove(...objects: readonly StoredObject[]): void {
    const namespaces = objects.flatMap(({ kind, metadata }) => (kind === "Namespace" ? metadata.name : []));
    const contained = this.#all.filter(({ metadata }) => namespaces.includes(metadata.namespace ?? ""));
    for (const object of [...objects, ...contained]) this.#stored.get(pluralOf(object.kind))?.delete(keyOf(object));
  }

  readonly respond = (request: ApiRequest): ApiAnswer => {
    const { verb, resource, name, body, dryRun } = request;
    const ofResource = [...(this.#stored.get(resource)?.values() ?? [])];
    const stored = inOrder(ofResource.filter(({ metadata }) => (name ?? metadata.name) === metadata.name));
    const read = readFrom(stored, request) ?? discover(request, () => [...this.kinds, ...kindsOf(this.#all)]);
    if (read !== undefined) return read;
    if (!["create", "update", "apply", "patch", "delete"].includes(verb)) return emptyAnswer(request);
    const live = stored.find((object) => selects(request, object));
    if (verb === "create" && live !== undefined) return refuse("AlreadyExists", `${resource} "${name}" already exists`);
    if (live === undefined && (verb === "patch" || verb === "delete")) return notFound(request);
    if (live !== undefined && verb === "delete") {
      this.remove(live);
      return ok(live);
    }
    const patched =
      live && verb === "patch"
        ? ((request.patchType === "json" ? live : merged(live, body)) as StoredObject)
        : undefined;
    // A manual run is created without pods, and starts with a patch.
    const written =
      patched === undefined || patched.kind === "Job" ? withStatus(patched ?? withRelease(body, live)) : patched;
    if (!dryRun && request.subresource !== "token") this.put(written);
    return ok(written);
  };
}

const inOrder = (objects: StoredObject[]): StoredObject[] => objects.sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));

/** The kinds of these objects, and those that they define. */
export function kindsOf(objects: readonly StoredObject[]): Kind[] {
  return objects.flatMap(({ kind, metadata, spec, ...rest }): Kind[] => {
    if (kind !== "CustomResourceDefinition")
      return [{ apiVersion: String(rest["apiVersion"]), kind, namespaced: metadata.namespace !== undefined }];
    return listOf(spec?.["versions"]).map((version) => ({
      apiVersion: [spec?.["group"], mapOf(version)["name"]].join("/"),
      kind: String(valueAt(spec, ["names", "kind"])),
      namespaced: spec?.["scope"] !== "Cluster",
    }));
  });
}

/** The annotations of a release have another field manager, so an apply keeps them. */
function withRelease(object: StoredObject, live: StoredObject | undefined): StoredObject {
  const kept = Object.entries(mapOf(live?.metadata["annotations"])).filter(([key]) =>
    [releaseAnnotation, releasedAtAnnotation].includes(key),
  );
  if (kept.length === 0) return object;
  const annotations = { ...Object.fromEntries(kept), ...mapOf(object.metadata["annotations"]) };
  return { ...object, metadata: { ...object.metadata, annotations } };
}

function withStatus(object: StoredObject): StoredObject {
  const { kind, spec = {} } = object;
  const { replicas = 1 } = spec;
  const isBroken = JSON.stringify(spec).includes(broken);
  const ready = isBroken ? 0 : replicas;
  const counts = { replicas, updatedReplicas: replicas, readyReplicas: ready, availableReplicas: ready };
  const hasEnded = kind === "Job" && spec.suspend !== true && spec["parallelism"] !== 0;
  const conditions = hasEnded ? [{ type: isBroken ? "Failed" : "Complete", status: "True" }] : [];
  const status = { observedGeneration: 1, phase: kind === "Namespace" ? "Active" : "Bound", ...counts, conditions };
  const managedFields = [{ manager: "quorum", operation: "Apply" }];
  const metadata = { ...object.metadata, uid: keyOf(object), generation: 1, resourceVersion: "1", managedFields };
  const bound = kind === "PersistentVolumeClaim" && { spec: { ...spec, volumeName: keyOf(object) } };
  return { ...object, metadata, ...bound, status };
}
