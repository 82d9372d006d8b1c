import { parseArgs } from "node:util";
import { attempt, isMapping, parseJson, withoutKeys } from "../plan/util/index.ts";
import { mapLimited } from "./concurrency.ts";
import type { ProcessResult } from "./process.ts";
import { type ApiRead, type ApiResponse, maxSockets, type ReadProxy } from "./read-proxy.ts";

interface Api<Read = string> extends Pick<ReadProxy, "discovery"> {
  readonly read: (what: Read) => Promise<ApiResponse | undefined>;
}

interface Resource {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly shortNames?: readonly string[];
  readonly namespaced: boolean;
}

interface ApiGroup {
  readonly preferredVersion?: { readonly groupVersion: string };
}

interface ApiObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string; readonly [field: string]: unknown };
}

interface ApiList {
  readonly metadata?: { readonly continue?: string };
  readonly items: readonly ApiObject[];
}

interface Status {
  readonly kind?: string;
  readonly reason?: string;
  readonly message?: string;
  readonly details?: { readonly name?: string };
}

const options = {
  filename: { type: "string", short: "f" },
  namespace: { type: "string", short: "n" },
  "all-namespaces": { type: "boolean", short: "A" },
  selector: { type: "string", short: "l" },
  "field-selector": { type: "string" },
  output: { type: "string", short: "o" },
  "ignore-not-found": { type: "boolean" },
  "show-managed-fields": { type: "boolean" },
} as const;

/** The APIs in which a resource is looked for by its plain name. kubectl also prefers them to those of operators. */
const builtInApis = [
  ...["v1", "apps/v1", "batch/v1"],
  ...["networking", "rbac.authorization", "coordination", "storage"].map((group) => `${group}.k8s.io/v1`),
];
/** kubectl reads longer lists in pages of this size. */
const pageSize = "500";

class NeedsKubectl extends Error {}

/** What `kubectl get --raw` makes of a response; undefined for the errors that only kubectl can explain or retry. */
export function rawResult(response: ApiResponse | undefined): ProcessResult | undefined {
  if (response?.status === 200) return { code: 0, stdout: response.body, stderr: "" };
  const { reason, message = "" } = statusOf(response);
  if (reason !== "NotFound" && reason !== "Forbidden") return undefined;
  return { code: 1, stdout: "", stderr: `Error from server (${reason}): ${message}` };
}

/**
 * What `kubectl get … -o json` prints, from requests that run side by side.
 *
 * @param args the arguments after `get`
 * @returns undefined for any other form of the command, and after any error
 */
export async function proxiedGet(api: Api, args: readonly string[], input = ""): Promise<ProcessResult | undefined> {
  const parsed = attempt(() => parseArgs({ args: [...args], options, allowPositionals: true }));
  if (parsed?.values.output !== "json" || parsed.positionals.length > 2) return undefined;
  const { values, positionals } = parsed;
  const [types = "", name] = positionals;
  const shown = (object: ApiObject): object =>
    values["show-managed-fields"] === true ? object : withoutManagedFields(object);
  const listOf = async (found: readonly Promise<ApiObject[]>[]): Promise<ProcessResult> =>
    printed({ apiVersion: "v1", kind: "List", items: (await Promise.all(found)).flat().map(shown) });
  const mayBeMissing = values["ignore-not-found"] === true;
  try {
    if (values.filename === "-" && values.namespace === undefined)
      return await listOf(
        (parseJson(input, "kubectl's input") as ApiList).items.map(async ({ apiVersion, kind, metadata }) => {
          const resource = await findResource(api, [apiVersion], (each) => each.kind === kind);
          return readObject(api, pathOf(resource, metadata.namespace), metadata.name, mayBeMissing);
        }),
      );
    if (name !== undefined) {
      const path = pathOf(await resourceNamed(api, types), values.namespace);
      const [object] = await readObject(api, path, name, mayBeMissing);
      return printed(object && shown(object));
    }
    const { selector: labelSelector = "", "field-selector": fieldSelector = "" } = values;
    return await listOf(
      types.split(",").map(async (type) => {
        const resource = await resourceNamed(api, type);
        const path = pathOf(resource, values.namespace, values["all-namespaces"]);
        const items = await readList(api, path, { labelSelector, fieldSelector, limit: pageSize });
        return items.map((item) => ({ ...item, apiVersion: resource.apiVersion, kind: resource.kind }));
      }),
    );
  } catch (error) {
    if (error instanceof NeedsKubectl) return undefined;
    throw error;
  }
}

/**
 * What a server-side dry run of `kubectl apply` prints. kubectl itself waits a round trip for each object.
 *
 * @returns undefined after any error
 */
export async function proxiedDryRun(
  api: Api<ApiRead>,
  objects: readonly ApiObject[],
  query: URLSearchParams,
): Promise<ProcessResult | undefined> {
  const left = { isNeeded: true };
  try {
    const items = await mapLimited(objects, maxSockets, async (object) => {
      if (!left.isNeeded) throw new NeedsKubectl();
      const { apiVersion, kind, metadata } = object;
      const resource = await findResource(api, [apiVersion], (each) => each.kind === kind);
      const path = `${pathOf(resource, metadata.namespace)}/${encodeURIComponent(metadata.name)}`;
      // The server reads it as YAML, in which these two are line breaks.
      const tried = JSON.stringify(object).replace(
        /[\u2028\u2029]/g,
        (mark) => `\\u${mark.charCodeAt(0).toString(16)}`,
      );
      return withoutManagedFields(bodyOf(await api.read({ path, query, tried })) as ApiObject);
    });
    return printed({ apiVersion: "v1", kind: "List", items });
  } catch (error) {
    left.isNeeded = false;
    if (error instanceof NeedsKubectl) return undefined;
    throw error;
  }
}

const withoutManagedFields = (object: ApiObject): object => ({
  ...object,
  metadata: withoutKeys(object.metadata, "managedFields"),
});

/** kubectl sorts the keys, unlike the API server, and stored hashes of live objects depend on their order. */
function printed(document: object | undefined): ProcessResult {
  const sorted = (_: string, value: unknown): unknown =>
    isMapping(value) ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))) : value;
  return { code: 0, stdout: document === undefined ? "" : JSON.stringify(document, sorted), stderr: "" };
}

async function readObject(api: Api, path: string, name: string, mayBeMissing: boolean): Promise<ApiObject[]> {
  const response = await api.read(`${path}/${encodeURIComponent(name)}`);
  const { reason, details } = statusOf(response);
  // The 404 of a load balancer, or that for an unknown path, does not show that the object is missing.
  return mayBeMissing && reason === "NotFound" && details?.name === name ? [] : [bodyOf(response) as ApiObject];
}

async function readList(api: Api, path: string, query: Readonly<Record<string, string>>): Promise<ApiList["items"]> {
  const { metadata, items } = bodyOf(await api.read(`${path}?${new URLSearchParams(query).toString()}`)) as ApiList;
  return metadata?.continue
    ? [...items, ...(await readList(api, path, { ...query, continue: metadata.continue }))]
    : items;
}

const apiPath = (apiVersion: string): string => `${apiVersion === "v1" ? "/api" : "/apis"}/${apiVersion}`;

function pathOf({ apiVersion, name, namespaced }: Resource, namespace = "", isEverywhere = false): string {
  if (!namespaced || isEverywhere) return `${apiPath(apiVersion)}/${name}`;
  // The kubeconfig has the default namespace.
  if (namespace === "") throw new NeedsKubectl();
  return `${apiPath(apiVersion)}/namespaces/${encodeURIComponent(namespace)}/${name}`;
}

/** @param type `NAME`, `NAME.GROUP` or `NAME.VERSION.GROUP`, where the name can also be a kind */
async function resourceNamed(api: Api, type: string): Promise<Resource> {
  const [wanted = "", ...qualifiers] = type.toLowerCase().split(".");
  return findResource(api, await apisOf(api, qualifiers), ({ name, kind, shortNames = [] }) =>
    [name, kind.toLowerCase(), ...shortNames].includes(wanted),
  );
}

/** The APIs that the parts of a type after its name select. A group without a version stands for its preferred one. */
async function apisOf(api: Api, qualifiers: readonly string[]): Promise<readonly string[]> {
  const [version, ...rest] = qualifiers;
  if (version === undefined) return builtInApis;
  const group = rest.join(".");
  if (/^v\d+((alpha|beta)\d+)?$/.test(version)) return [group === "" ? version : `${group}/${version}`];
  const { preferredVersion } = (await discover(api, `/apis/${qualifiers.join(".")}`)) as ApiGroup;
  return preferredVersion === undefined ? [] : [preferredVersion.groupVersion];
}

function discover({ read, discovery }: Api, path: string): Promise<unknown> {
  const listed = discovery.get(path) ?? read(path).then(bodyOf);
  discovery.set(path, listed);
  // The deployment may yet create this API.
  listed.catch(() => discovery.delete(path));
  return listed;
}

async function findResource(
  api: Api,
  apiVersions: readonly string[],
  matches: (resource: Resource) => boolean,
): Promise<Resource> {
  // All lists are requested at once, as each would otherwise add a round trip.
  const lists = apiVersions.map((apiVersion) => ({ apiVersion, listed: discover(api, apiPath(apiVersion)) }));
  for (const { apiVersion, listed } of lists) {
    const { resources = [] } = (await listed) as { readonly resources?: readonly Resource[] };
    const found = resources.find((resource) => !resource.name.includes("/") && matches(resource));
    if (found !== undefined) return { ...found, apiVersion };
  }
  throw new NeedsKubectl();
}

const jsonOf = ({ body }: ApiResponse): unknown => attempt(() => parseJson(body, "the API server's response"));

function bodyOf(response: ApiResponse | undefined): unknown {
  const body = response?.status === 200 || response?.status === 201 ? jsonOf(response) : undefined;
  if (!isMapping(body)) throw new NeedsKubectl();
  return body;
}

function statusOf(response: ApiResponse | undefined): Status {
  const body = response === undefined || response.status === 200 ? undefined : (jsonOf(response) as Status | undefined);
  return body?.kind === "Status" ? body : {};
}
