import { existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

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
  /** Whether the program then runs until it is killed. Only commands in the test's process see that. */
  readonly keepsRunning?: boolean;
}

/** A workload with this word in its specification never becomes ready, and such a Job fails. */
export const broken = "never-ready";

const verbs = /^(get|apply|create|replace|delete|patch|config|version|auth|proxy)$/;
export const keyOf = ({ kind, metadata }: StoredObject): string => [kind, metadata.namespace, metadata.name].join("_");
export const json = (value: unknown): Response => ({
  code: 0,
  text: value === undefined ? "" : `${JSON.stringify(value)}\n`,
});

/** A cluster for whole commands: each object is a file in a directory, and is ready at once. */
export class StoredCluster {
  readonly directory: string;

  constructor(directory: string) {
    this.directory = directory;
  }

  get objects(): StoredObject[] {
    return this.#read(() => true);
  }

  #read(isWanted: (key: string) => boolean): StoredObject[] {
    return readdirSync(this.directory)
      .filter((name) => !name.startsWith(".") && isWanted(name))
      .map((name) => JSON.parse(readFileSync(join(this.directory, name), "utf8")) as StoredObject);
  }

  /** Other calls may run at the same time, and must not read half a file. */
  put(...objects: readonly StoredObject[]): void {
    const temporary = join(this.directory, `.${process.pid}`);
    for (const object of objects) {
      writeFileSync(temporary, JSON.stringify(object));
      renameSync(temporary, join(this.directory, keyOf(object)));
    }
  }

  /** A namespace takes its objects with it. */
  remove(...objects: readonly StoredObject[]): void {
    const namespaces = objects.flatMap(({ kind, metadata }) => (kind === "Namespace" ? metadata.name : []));
    const contained = this.objects.filter(({ metadata }) => namespaces.includes(metadata.namespace ?? ""));
    for (const object of [...objects, ...contained]) rmSync(join(this.directory, keyOf(object)), { force: true });
  }

  /** @param input what `-f -` reads */
  kubectl(all: readonly string[], input: string): Response {
    const args = all.slice(all.findIndex((word) => verbs.test(word)));
    const [verb = "", what = "", name = "-"] = args;
    if (verb === "get" && name === "/version") return json({ major: "1", minor: "37", gitVersion: "v1.37.0" });
    const [priorityClass] = this.#read(
      (key) => what === "--raw" && key === name.replace(/.*\/priorityclasses\//, "PriorityClass__"),
    );
    if (verb === "get" && priorityClass !== undefined) return json(priorityClass);
    if (verb === "proxy" || (verb === "get" && what === "--raw"))
      return { code: 1, text: "Error from server (NotFound): the server could not find the requested resource\n" };
    if (verb === "delete" && what === "--raw") {
      const isAtPath = ({ kind, metadata }: StoredObject) => name.endsWith(`/${pluralOf(kind)}/${metadata.name}`);
      this.remove(...this.objects.filter(isAtPath));
      return json({});
    }
    const given = input === "" ? undefined : (JSON.parse(input) as StoredObject & { items?: StoredObject[] });
    const items = given === undefined ? undefined : (given.items ?? [given]);
    if (verb === "get" || verb === "delete") {
      const keys = items?.map(keyOf);
      const found =
        keys === undefined
          ? this.#read(isOfKinds(what)).filter((object) => matches(object, args))
          : this.#read((key) => keys.includes(key));
      if (verb === "delete") this.remove(...found);
      else if (
        found.length === 0 &&
        items === undefined &&
        !name.startsWith("-") &&
        !args.includes("--ignore-not-found")
      )
        return { code: 1, text: `Error from server (NotFound): ${what} "${name}" not found\n` };
      return json(items === undefined && !name.startsWith("-") ? found[0] : { kind: "List", items: found });
    }
    // A manual run is created without pods, and starts with this patch.
    if (verb === "patch" && what === "job" && args.some((word) => word.includes('"parallelism"'))) {
      const { spec } = JSON.parse(args[args.indexOf("-p") + 1] ?? "") as StoredObject;
      const held = this.#read(isOfKinds(what)).filter((object) => matches(object, args));
      const started = held.map((job) => withStatus({ ...job, spec: { ...job.spec, ...spec } }));
      this.put(...started);
      return json(started[0]);
    }
    if (items === undefined) return json({});
    if (verb === "create" && items.some((item) => existsSync(join(this.directory, keyOf(item)))))
      return { code: 1, text: "Error from server (AlreadyExists): the object already exists\n" };
    const written = items.map(withStatus);
    if (!args.includes("--dry-run=server")) this.put(...written);
    return json(given?.items === undefined ? written[0] : { kind: "List", items: written });
  }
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

export const pluralOf = (kind: string): string => `${kind.toLowerCase().replace(/y$/, "ie").replace(/s$/, "se")}s`;

/** Selects keys by the resource types of a command, such as `pvc,jobs.batch`. */
export function isOfKinds(types: string): (key: string) => boolean {
  const kinds = types
    .split(",")
    .map((each) => each.replace(/\..*/, "").replace(/^pvc$/, "persistentvolumeclaim").toLowerCase());
  return (key) => {
    const [kind = ""] = key.split("_");
    return kinds.includes(kind.toLowerCase()) || kinds.includes(pluralOf(kind));
  };
}

/** Whether the name, namespace and selector of a command select an object. */
export function matches({ kind, metadata }: StoredObject, args: readonly string[]): boolean {
  const [, , name = "-"] = args;
  const option = (...names: string[]) => args.find((_, index) => names.includes(args[index - 1] ?? ""));
  const labels = { ...metadata.labels, ...(kind === "Namespace" && { "kubernetes.io/metadata.name": metadata.name }) };
  const terms = [...(option("-l", "--selector") ?? "").matchAll(/([^,= ]+)(?:=([^,]*)| in \(([^)]*)\))?/g)];
  return (
    (name.startsWith("-") || name === metadata.name) &&
    (option("-n", "--namespace") ?? metadata.namespace) === metadata.namespace &&
    terms.every(([, label = "", value, values]) =>
      label.startsWith("!")
        ? !(label.slice(1) in labels)
        : Object.entries(labels).some(
            ([key, own]) => key === label && ((value ?? values)?.split(",").includes(own) ?? true),
          ),
    )
  );
}
