import { addAbortListener } from "node:events";
import { parseJson, present, valueAt, withSortedKeys } from "../../plan/util/index.ts";
import { interrupted, pause } from "../process.ts";
import { ApiError, hasReason } from "./api-error.ts";
import type { HttpRequest } from "./connection.ts";
import { findResource, pathOf, type Resource, type ResourceType, segment } from "./resources.ts";
import type { RequestOptions, Transport } from "./transport.ts";

/** One object of a type; an object's `metadata` fits. */
export interface ObjectName {
  readonly name: string;
  /** @default the context's, for a type that has namespaces */
  readonly namespace?: string | undefined;
}

/** A Kubernetes object, with the fields that the engine uses. */
export interface KubeObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Readonly<Record<string, string>>;
    /** When its deletion was requested. */
    readonly deletionTimestamp?: string;
    /** Cleanup that must finish before the object is deleted. */
    readonly finalizers?: readonly string[];
    readonly [field: string]: unknown;
  };
  readonly [field: string]: unknown;
}

export interface Selection {
  /** @default all */
  readonly namespace?: string | undefined;
  /** A label selector, such as `app=web`. */
  readonly labels?: string | undefined;
  /** A field selector, such as `status.phase=Pending`. */
  readonly fields?: string | undefined;
}

export interface ReadOptions extends RequestOptions {
  /** Keeps `metadata.managedFields` in the result. */
  readonly managedFields?: boolean | undefined;
}

export interface WriteOptions extends ReadOptions {
  readonly dryRun?: boolean | undefined;
  /** The field manager. @default kubectl's for the same verb, as the fields of live objects have those */
  readonly manager?: string | undefined;
  /** What the server does with an unknown field. @default Strict for `create` and `update`, which refuses it */
  readonly validation?: "Strict" | "Ignore" | undefined;
}

export interface PatchOptions extends WriteOptions {
  /** @default merge */
  readonly type?: "merge" | "strategic-merge" | "json";
  readonly subresource?: string;
}

export interface DeleteOptions extends RequestOptions {
  /** @default Background */
  readonly propagationPolicy?: "Foreground" | "Background" | "Orphan";
  readonly gracePeriodSeconds?: number;
  readonly preconditions?: { readonly uid?: unknown; readonly resourceVersion?: unknown };
  /** Waits until the object is gone, or replaced by another of its name. */
  readonly wait?: boolean;
}

export interface WatchEvent<Item = KubeObject> {
  readonly type: "ADDED" | "MODIFIED" | "DELETED";
  readonly object: Item;
}

export interface ContainerName extends ObjectName {
  /** @default the pod's default container, or its first */
  readonly container?: string | undefined;
}

export interface LogQuery {
  /** @default all */
  readonly tailLines?: number | undefined;
  readonly limitBytes?: number | undefined;
  readonly previous?: boolean | undefined;
  readonly timestamps?: boolean | undefined;
  readonly sinceSeconds?: number | undefined;
  readonly sinceTime?: string | undefined;
}

type Query = Readonly<Record<string, string | number | boolean | undefined>>;

const pageSize = 500;
const updateAttempts = 8;

const withQuery = (path: string, query: Query): string => {
  const fields = Object.entries(present(query)).map(([name, value]): [string, string] => [name, String(value)]);
  return `${path}?${new URLSearchParams(fields).toString()}`;
};

/** Typed requests to a cluster, on plain objects. Each method throws an ApiError for a refusal. */
export class ApiClient {
  protected readonly transport: Transport;

  constructor(transport: Transport) {
    this.transport = transport;
  }

  /** The response at any path. */
  async read(path: string, options?: RequestOptions): Promise<string> {
    return (await this.#request({ method: "GET", path }, options)).text;
  }

  /** Sends a document to any path, such as a review or a request for a token, and returns the server's. */
  post<Result>(path: string, document: object, options?: RequestOptions): Promise<Result> {
    return this.#send({ method: "POST", path }, document, options);
  }

  /** An object; undefined only if the API server says that it does not exist. */
  async find<Item = KubeObject>(
    type: ResourceType,
    name: ObjectName,
    options?: ReadOptions,
  ): Promise<Item | undefined> {
    const path = await this.#pathOf(type, name, options);
    return this.#send<Item>({ method: "GET", path }, undefined, options).catch(unlessNotFound);
  }

  /** The selected objects of a type, or of several in their order. */
  async list<Item = KubeObject>(
    types: ResourceType | readonly ResourceType[],
    { namespace, labels, fields }: Selection = {},
    options: ReadOptions = {},
  ): Promise<Item[]> {
    const listOne = async (type: ResourceType) => {
      const resource = await this.#resource(type, options);
      const { apiVersion, kind } = resource;
      const found: Item[] = [];
      let next: string | undefined;
      do {
        const query = { labelSelector: labels, fieldSelector: fields, limit: pageSize, continue: next };
        const path = withQuery(pathOf(resource, namespace), query);
        const page = (await this.#readJson(path, options)) as {
          metadata?: { continue?: string };
          items: object[] | null;
        };
        for (const item of page.items ?? []) found.push(shown({ ...item, apiVersion, kind }, options) as Item);
        next = page.metadata?.continue;
      } while (next);
      return found;
    };
    return (await Promise.all([types].flat().map(listOne))).flat();
  }

  async create<Item = KubeObject>(object: object, options: WriteOptions = {}): Promise<Item> {
    const { metadata, ...type } = object as KubeObject;
    const path = pathOf(await this.#resource(type, options), await this.#namespaceOf(metadata));
    const query = writeQuery({ manager: "kubectl-create", validation: "Strict", ...present(options) });
    return this.#send({ method: "POST", path: withQuery(path, query) }, object, options);
  }

  /** Replaces a whole object: the version that it names, or else the present one. */
  async update<Item = KubeObject>(object: object, options: WriteOptions = {}): Promise<Item> {
    const { metadata, ...type } = object as KubeObject;
    const path = await this.#pathOf(type, metadata, options);
    const query = writeQuery({ manager: "kubectl-replace", validation: "Strict", ...present(options) });
    const named = metadata["resourceVersion"];
    for (let attempt = 1; ; attempt++) {
      const reading = { ...options, isFresh: attempt > 1 };
      const resourceVersion = named ?? (await this.find(type, metadata, reading))?.metadata["resourceVersion"];
      const document = { ...object, metadata: { ...metadata, resourceVersion } };
      try {
        return await this.#send({ method: "PUT", path: withQuery(path, query) }, document, options);
      } catch (error) {
        // During a rollout, a controller writes the object's status several times a second.
        if (named !== undefined || !hasReason(error, "Conflict") || attempt === updateAttempts) throw error;
      }
    }
  }

  /** Server-side apply, which refuses unknown fields. @param options `force` takes the fields of other managers */
  async applyOne<Item = KubeObject>(
    object: object,
    options: WriteOptions & { readonly manager: string; readonly force: boolean },
  ): Promise<Item> {
    const { metadata, ...type } = object as KubeObject;
    const query = { ...writeQuery({ validation: "Ignore", ...options }), force: options.force };
    const path = withQuery(await this.#pathOf(type, metadata, options), query);
    const headers = { "content-type": "application/apply-patch+yaml" };
    return this.#send({ method: "PATCH", path, headers }, object, options);
  }

  async patch<Item = KubeObject>(
    type: ResourceType,
    name: ObjectName,
    patch: object,
    options: PatchOptions = {},
  ): Promise<Item> {
    const own = [await this.#pathOf(type, name, options), ...(options.subresource ? [options.subresource] : [])];
    const path = withQuery(own.join("/"), writeQuery({ manager: "kubectl-patch", ...present(options) }));
    const headers = { "content-type": `application/${options.type ?? "merge"}-patch+json` };
    return this.#send({ method: "PATCH", path, headers }, patch, options);
  }

  /** Deletes an object, unless it is already gone. */
  async delete(type: ResourceType, name: ObjectName, options: DeleteOptions = {}): Promise<void> {
    const { propagationPolicy = "Background", gracePeriodSeconds, preconditions } = options;
    const path = await this.#pathOf(type, name, options);
    const document = { apiVersion: "v1", kind: "DeleteOptions", propagationPolicy, gracePeriodSeconds, preconditions };
    const answer = await this.#send({ method: "DELETE", path }, document, options).catch(unlessNotFound);
    if (answer === undefined || options.wait !== true) return;
    const uid = valueAt(answer, ["metadata", "uid"]) ?? valueAt(answer, ["details", "uid"]);
    for (;;) {
      const live = await this.find(type, name, options);
      if (live === undefined || live.metadata["uid"] !== uid) return;
      await (options.evenIfInterrupted === true ? new Promise((done) => setTimeout(done, 250)) : pause(250));
    }
  }

  /** Deletes the selected objects one by one, which needs no permission for the whole collection. */
  async deleteAll(
    types: ResourceType | readonly ResourceType[],
    selection: Selection,
    options?: DeleteOptions,
  ): Promise<void> {
    const found = await this.list(types, selection, options);
    await Promise.all(found.map((object) => this.delete(object, object.metadata, options)));
  }

  /** An event for each selected object, and then for each change. Ends with the signal or the connection. */
  async *watch<Item = KubeObject>(
    type: ResourceType,
    { namespace, labels, fields }: Selection,
    signal: AbortSignal,
  ): AsyncGenerator<WatchEvent<Item>> {
    const query = { labelSelector: labels, fieldSelector: fields, watch: true };
    const path = withQuery(pathOf(await this.#resource(type, { signal }), namespace), query);
    for await (const line of this.#lines(path, signal)) {
      const event = parseJson(line, "an event of the API server") as WatchEvent<Item> | { type: "ERROR" };
      if (event.type === "ERROR") return;
      yield event;
    }
  }

  async logs(container: ContainerName, query: LogQuery = {}, options?: RequestOptions): Promise<string> {
    return this.read(await this.#logPath(container, { ...query }, options), options);
  }

  /** The lines of a log as they are written. Ends with the container, the signal or the connection. */
  async *followLog(container: ContainerName, query: LogQuery, signal: AbortSignal): AsyncGenerator<string> {
    yield* this.#lines(await this.#logPath(container, { ...query, follow: true }, { signal }), signal);
  }

  /** The path of a pod, and the container that is meant. */
  protected async locate(name: ContainerName, options?: RequestOptions): Promise<{ path: string; container: string }> {
    const path = await this.#pathOf("pods", name, options);
    if (name.container !== undefined) return { path, container: name.container };
    const pod = await this.#readJson(path, options);
    const chosen = valueAt(pod, ["metadata", "annotations", "kubectl.kubernetes.io/default-container"]);
    const names = ((valueAt(pod, ["spec", "containers"]) ?? []) as { name: string }[]).map((each) => each.name);
    return { path, container: names.find((each) => each === chosen) ?? names[0] ?? "" };
  }

  /** A refusal with any advice for the user. */
  protected explained(error: ApiError): ApiError {
    return error;
  }

  #request(request: HttpRequest, options?: RequestOptions): ReturnType<Transport["request"]> {
    return this.transport.request(request, options).catch((error: unknown) => {
      throw error instanceof ApiError ? this.explained(error) : error;
    });
  }

  async #logPath(name: ContainerName, query: Query, options?: RequestOptions): Promise<string> {
    const { path, container } = await this.locate(name, options);
    return withQuery(`${path}/log`, { container, ...query });
  }

  /** Whole lines only: the last one of a broken connection may be cut off. */
  async *#lines(path: string, signal: AbortSignal): AsyncGenerator<string> {
    const { body } = await this.transport.stream({ method: "GET", path }, { signal, idempotent: false });
    body.on("error", () => undefined);
    using _signal = addAbortListener(signal, () => body.destroy());
    using _interrupt = addAbortListener(interrupted, () => body.destroy());
    let rest = "";
    try {
      for await (const part of body.setEncoding("utf8")) {
        const lines = (rest + String(part)).split(/\r?\n/);
        rest = lines.pop() ?? "";
        yield* lines;
      }
    } catch {
      return;
    }
    if (rest !== "" && path.includes("/log?")) yield rest;
  }

  async #resource(type: ResourceType, options: RequestOptions = {}): Promise<Resource> {
    const { timeoutSeconds, evenIfInterrupted } = options;
    const read = (path: string) => this.#readJson(path, { timeoutSeconds, evenIfInterrupted });
    return findResource(type, async () => ({ read, known: (await this.transport.link()).discovery }));
  }

  async #namespaceOf({ namespace }: Pick<ObjectName, "namespace">): Promise<string> {
    return namespace || (await this.transport.link()).namespace;
  }

  async #pathOf(type: ResourceType, name: ObjectName, options?: RequestOptions): Promise<string> {
    const resource = await this.#resource(type, options);
    const namespace = resource.namespaced ? await this.#namespaceOf(name) : undefined;
    return `${pathOf(resource, namespace)}/${segment(name.name)}`;
  }

  async #readJson(path: string, options?: RequestOptions): Promise<unknown> {
    return parseJson(await this.read(path, options), "the API server's response");
  }

  async #send<Result>(request: HttpRequest, document: object | undefined, options: WriteOptions = {}): Promise<Result> {
    // The server reads an apply as YAML, in which these are line breaks or not allowed.
    const body =
      document &&
      JSON.stringify(document).replace(
        /[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g,
        (mark) => `\\u${mark.charCodeAt(0).toString(16).padStart(4, "0")}`,
      );
    const headers = { ...(body !== undefined && { "content-type": "application/json" }), ...request.headers };
    const response = await this.#request({ ...request, body, headers }, options);
    return shown(parseJson(response.text, "the API server's response") as object, options) as Result;
  }
}

function unlessNotFound(error: unknown): undefined {
  if (hasReason(error, "NotFound")) return undefined;
  throw error;
}

const writeQuery = ({ dryRun, manager, validation }: WriteOptions): Query => ({
  dryRun: dryRun === true ? "All" : undefined,
  fieldManager: manager,
  fieldValidation: validation,
});

/** An object as callers get it. Its keys are sorted, as stored hashes of live objects depend on their order. */
function shown(object: object, { managedFields }: ReadOptions): unknown {
  const { metadata } = object as { metadata?: Record<string, unknown> };
  if (managedFields !== true) delete metadata?.["managedFields"];
  return withSortedKeys(object);
}
