import { isClusterScoped } from "../../../src/plan/objects/index.ts";
import { attempt, isMapping, mapOf, present, valueAt } from "../../../src/plan/util/index.ts";
import type { Status } from "../../../src/system/kube-api/api-error.ts";
import type { KubeObject } from "../../../src/system/kube-api/client.ts";

type ObjectVerb = "get" | "list" | "watch" | "create" | "update" | "apply" | "patch" | "delete";

/** A request as an API server understands it. */
export interface ApiRequest {
  /** `read`: any other path, such as discovery or the proxy of a Service. `review`: whether the account may do `body.spec.resourceAttributes`. */
  readonly verb: ObjectVerb | "log" | "exec" | "portforward" | "review" | "read";
  /** Without its query. */
  readonly path: string;
  readonly query: URLSearchParams;
  readonly apiVersion: string;
  /** The plural, such as `pods`; empty for discovery. */
  readonly resource: string;
  readonly namespace: string | undefined;
  readonly name: string | undefined;
  readonly subresource: string | undefined;
  /** The object, the patch or the options of a deletion. */
  readonly body: KubeObject;
  readonly patchType: string | undefined;
  readonly dryRun: boolean;
  /** Of an `exec`. */
  readonly command: readonly string[];
  readonly input: string;
}

/** A string is sent as it is: a log, or the output of an `exec`. */
export interface ApiAnswer {
  /** @default 200 */
  readonly code?: number;
  readonly body?: object | string | undefined;
  /** Undefined omits a default one. */
  readonly headers?: Readonly<Record<string, string | undefined>>;
  /** Whether it lacks the headers of an API server. */
  readonly isOfGateway?: boolean;
  /** The lines of a watch or of a followed log, in place of a body. */
  readonly lines?: AsyncIterable<string> | Iterable<string>;
  /** Of an `exec`. */
  readonly exitCode?: number;
  readonly stderr?: string;
  /** The local port that stands for the pod's in a `portforward`. Without it, the pod refuses the connection. */
  readonly port?: number | undefined;
}

/** Undefined stands for a cluster that has nothing, and accepts every write. */
export type ApiHandler = (request: ApiRequest) => ApiAnswer | undefined | Promise<ApiAnswer | undefined>;

export interface Kind {
  readonly apiVersion: string;
  readonly kind: string;
  /** @default as far as quorum knows the kind */
  readonly namespaced?: boolean;
}

const objectPath =
  /^\/(?:api\/(v1)|apis\/([^/]+\/[^/]+))(?:\/namespaces\/([^/]+)(?=\/(?!status$|finalize$)))?\/([^/]+)(?:\/([^/]+))?(?:\/(.+))?$/;
const methods: Readonly<Record<string, ObjectVerb>> = {
  POST: "create",
  PUT: "update",
  PATCH: "patch",
  DELETE: "delete",
};

export function parseRequest(method: string, url: string, contentType = "", text = ""): ApiRequest {
  const { pathname: path, searchParams: query } = new URL(url, "http://api");
  const parts = objectPath.exec(path)?.map((part: string | undefined) => part && decodeURIComponent(part)) ?? [];
  const [, core, grouped, namespace, resource = "", name, subresource] = parts;
  const patchType = /^application\/(.+)-patch\+/.exec(contentType)?.[1];
  const verbOf = (): ApiRequest["verb"] => {
    if (resource === "" || subresource?.startsWith("proxy") === true) return "read";
    if (resource === "selfsubjectaccessreviews") return "review";
    if (subresource === "log" || subresource === "exec" || subresource === "portforward") return subresource;
    if (patchType === "apply") return "apply";
    return methods[method] ?? (query.has("watch") ? "watch" : name === undefined ? "list" : "get");
  };
  const body = mapOf(attempt(() => JSON.parse(text) as unknown));
  return {
    ...{ verb: verbOf(), path, query, apiVersion: core ?? grouped ?? "", resource, namespace, subresource },
    ...{ name: name ?? (valueAt(body, ["metadata", "name"]) as string | undefined), patchType },
    body: (patchType === "json" ? JSON.parse(text) : body) as KubeObject,
    ...{ dryRun: query.has("dryRun"), command: query.getAll("command"), input: "" },
  };
}

/** Whether a request changes the cluster, or runs a command in it. */
export const isWrite = ({ verb, dryRun }: ApiRequest): boolean =>
  !dryRun && ["create", "update", "apply", "patch", "delete", "exec"].includes(verb);

/** Such as `delete pods apps/web-1`, `list jobs apps`, `exec pods apps/db-0 psql -c …` or `read /version`. */
export function lineOf({ verb, path, resource, namespace, name, command }: ApiRequest): string {
  const target = [namespace, name].filter(Boolean).join("/");
  return verb === "read" ? `read ${path}` : [verb, resource, target, ...command].filter(Boolean).join(" ");
}

export const ok = (body: object | string): ApiAnswer => ({ body });
export const items = (found: readonly object[]): ApiAnswer => ({ body: { kind: "List", metadata: {}, items: found } });

const codes: Readonly<Record<string, number>> = {
  ...{ BadRequest: 400, Unauthorized: 401, Forbidden: 403, NotFound: 404, AlreadyExists: 409, Conflict: 409 },
  ...{ Invalid: 422, TooManyRequests: 429, ServiceUnavailable: 503, Timeout: 504 },
};

/** The Status with which a server refuses a request, as for `new ApiError`. @param name of the missing object, for NotFound */
export const statusOf = (reason: string, message: string = reason, name?: string): Status & { code: number } => ({
  ...{ kind: "Status", apiVersion: "v1", status: "Failure" },
  ...{ code: codes[reason] ?? 500, reason, message, details: { name } },
});

export function refuse(...status: Parameters<typeof statusOf>): ApiAnswer {
  const body = statusOf(...status);
  return { code: body.code, body };
}

export const notServed: ApiAnswer = refuse("NotFound", "the server could not find the requested resource");
export const notFound = ({ resource, name = "" }: ApiRequest): ApiAnswer =>
  refuse("NotFound", `${resource} "${name}" not found`, name);

export function forbidden({ verb, resource, subresource, namespace }: ApiRequest, user: string = "ci"): ApiAnswer {
  const what = [resource, subresource].filter(Boolean).join("/");
  const where = namespace === undefined ? "at the cluster scope" : `in the namespace "${namespace}"`;
  return refuse(
    "Forbidden",
    `${resource} is forbidden: User "${user}" cannot ${rbacVerb(verb)} resource "${what}" ${where}`,
  );
}

export const rbacVerb = (verb: string): string =>
  ({ apply: "patch", log: "get", read: "get", exec: "create", portforward: "create" })[verb] ?? verb;

/** The answer of a cluster that has nothing, and accepts every write. */
export function emptyAnswer(request: ApiRequest): ApiAnswer {
  const { verb, path, body } = request;
  if (path === "/version") return ok({ major: "1", minor: "37", gitVersion: "v1.37.0" });
  if (verb === "read") return notServed;
  if (verb === "get" || verb === "delete") return notFound(request);
  if (verb === "list") return items([]);
  if (verb === "review") return ok({ status: { allowed: true } });
  return ["watch", "log", "exec", "portforward"].includes(verb) ? {} : ok(body);
}

export const pluralOf = (kind: string): string =>
  `${kind
    .toLowerCase()
    .replace(/([^aeiou])y$/, "$1ie")
    .replace(/s$/, "se")}s`;

/** The answer to a request of discovery, if it is about one of these kinds. */
export function discover({ verb, path }: ApiRequest, kindsOf: () => readonly Kind[]): ApiAnswer | undefined {
  const [, api = ""] = (verb === "read" && /^\/apis?\/([^/]+(?:\/[^/]+)?)$/.exec(path)) || [];
  if (api === "") return undefined;
  const kinds = kindsOf();
  const resources = kinds
    .filter(({ apiVersion }) => apiVersion === api)
    .map((each) => ({
      name: pluralOf(each.kind),
      kind: each.kind,
      namespaced: each.namespaced ?? !isClusterScoped(each),
    }));
  if (resources.length > 0) return ok({ groupVersion: api, resources });
  const versions = new Set(kinds.flatMap(({ apiVersion }) => (apiVersion.startsWith(`${api}/`) ? apiVersion : [])));
  return versions.size === 0 ? undefined : ok({ versions: [...versions].map((groupVersion) => ({ groupVersion })) });
}

const termsOf = (selector: string | null) =>
  [...(selector ?? "").matchAll(/(!?)([^,=! ]+)(?:(!?=)=?([^,]*)| (in|notin) \(([^)]*)\))?/g)].map(
    ([, not, key = "", sign, value, set, values]) => ({
      key,
      isNegated: not === "!" || sign === "!=" || set === "notin",
      allowed: (value ?? values)?.split(",").map((each) => each.trim()),
    }),
  );

/** Whether the resource, namespace, name and selectors of a request select an object. */
export function selects(
  { resource, namespace, name, query }: ApiRequest,
  object: Pick<KubeObject, "kind" | "metadata">,
): boolean {
  const { kind, metadata } = object;
  if (pluralOf(kind) !== resource || (name ?? metadata.name) !== metadata.name) return false;
  if (namespace !== undefined && namespace !== (metadata.namespace ?? "default")) return false;
  const labels: Record<string, string> = {
    ...metadata.labels,
    ...(kind === "Namespace" && { "kubernetes.io/metadata.name": metadata.name }),
  };
  const fits = (selector: string, valueOf: (key: string) => unknown) =>
    termsOf(query.get(selector)).every(({ key, isNegated, allowed }) => {
      const value = valueOf(key) as string | undefined;
      return isNegated !== (value !== undefined && (allowed?.includes(value) ?? true));
    });
  return fits("labelSelector", (key) => labels[key]) && fits("fieldSelector", (key) => valueAt(object, key.split(".")));
}

/** Answers a `get` or a `list` from these objects; undefined for any other request. */
export function readFrom(objects: Iterable<object>, request: ApiRequest): ApiAnswer | undefined {
  if (request.verb !== "get" && request.verb !== "list") return undefined;
  const found = [...objects].filter((object) => selects(request, object as KubeObject));
  if (request.verb === "list") return items(found);
  return found[0] === undefined ? notFound(request) : ok(found[0]);
}

/** A JSON merge patch. */
export function merged(value: unknown, patch: unknown): unknown {
  if (!isMapping(patch)) return patch ?? undefined;
  const changed = Object.entries(patch).map(([key, part]) => [key, merged(mapOf(value)[key], part)] as const);
  return present({ ...mapOf(value), ...Object.fromEntries(changed) });
}
