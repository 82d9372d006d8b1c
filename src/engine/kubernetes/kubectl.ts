import { parseJson } from "../../plan/util/index.ts";
import { isForbidden, KubectlError } from "../../system/kubectl-errors.ts";
import { KubectlClient, resourceName } from "../../system/kubectl.ts";
import { pause, type ProcessResult } from "../../system/process.ts";
import { maskSecrets } from "../../system/secret-values.ts";
import { describe, identityOf, keyOf, type KubeObject, mayOwn, type ObjectIdentity } from "../runtime/objects.ts";

export type { KubectlCall, KubectlSettings, KubectlTarget } from "../../system/kubectl.ts";
export {
  hasReason,
  isFailedRequest,
  isForbidden,
  isNodeFailure,
  KubectlError,
  NoResponseError,
} from "../../system/kubectl-errors.ts";
import { preparedNamespace, preparedPool } from "../../config/prepared-namespace.ts";

/** The namespace of the inventories, Leases and releases of all stacks. */
export const systemNamespace = "quorum-system";

/** The same for the stack of this command. Stacks in prepared namespaces must not reach the records of the others. */
export const recordsNamespace = (): string => preparedPool() ?? systemNamespace;

export interface ApplyOptions {
  readonly dryRun: boolean;
  /** A dry run may report none. */
  readonly onWarning?: (line: string) => void;
  /** The field manager. @default quorum */
  readonly manager?: string;
  /** Whether to force conflicts, taking ownership of other managers' fields. @default true */
  readonly force?: boolean;
}

/** A request that an account may or may not make. */
export interface Permission {
  readonly verb: string;
  /** `TYPE` or `TYPE/NAME`. */
  readonly resource: string;
  readonly subresource?: string;
  /** @default the whole cluster */
  readonly namespace?: string | undefined;
}

const fieldManager = "quorum";
/** From this number of objects of a kind in a namespace on, a list is cheaper than a request for each. */
const listFrom = 50;
const shownRefusals = 3;
const readFlags = ["--ignore-not-found", "--show-managed-fields", "-o", "json"];

/** The objects that a cluster has, by key. */
export class LiveObjects {
  readonly #byKey = new Map<string, KubeObject>();

  constructor(objects: readonly KubeObject[]) {
    for (const object of objects) this.#byKey.set(keyOf(identityOf(object)), object);
  }

  /** A copy in which these objects replace those with the same keys. */
  overlaidBy(objects: readonly KubeObject[]): LiveObjects {
    return new LiveObjects([...this.#byKey.values(), ...objects]);
  }

  /**
   * The scope of a custom resource may be unknown: an object without a namespace in its manifest may have been put into "default", and the
   * cluster drops the namespace of a cluster-scoped object.
   */
  find(identity: ObjectIdentity): KubeObject | undefined {
    const otherwise = identity.namespace === undefined ? "default" : undefined;
    return this.#byKey.get(keyOf(identity)) ?? this.#byKey.get(keyOf({ ...identity, namespace: otherwise }));
  }
}

/** The kubectl operations that the engine needs; each is at most one process, regardless of the number of objects. */
export class Kubectl extends KubectlClient {
  /** The objects that exist. Objects whose kind or namespace does not exist yet are omitted. */
  async get(identities: readonly ObjectIdentity[]): Promise<KubeObject[]> {
    const groups = Map.groupBy(identities, ({ apiVersion, kind, namespace }) =>
      [apiVersion, kind, namespace].join(" "),
    );
    const responses = await Promise.all(
      [...groups.values()].map(async (group) => ({
        group,
        found: group.length < listFrom ? undefined : await this.#findInList(group),
      })),
    );
    const others = responses.flatMap(({ group, found }) => (found === undefined ? group : []));
    const result = await this.#onKnownKinds("get", readFlags, others);
    return [
      ...responses.flatMap(({ found = [] }) => found),
      ...(result === undefined ? [] : parseObjects(result.stdout)),
    ];
  }

  /**
   * Objects of one kind in one namespace. Undefined if listing is not allowed: users who can get objects by name may
   * not be allowed to list them.
   */
  async #findInList(group: readonly ObjectIdentity[]): Promise<KubeObject[] | undefined> {
    const [{ apiVersion, kind, namespace } = { apiVersion: "", kind: "" }] = group;
    const within = namespace === undefined ? [] : ["--namespace", namespace];
    const result = await this.run(["get", resourceName({ apiVersion, kind }), ...within, ...readFlags]);
    if (result.code !== 0) {
      const error = this.failure(result.stderr);
      if (error instanceof KubectlError) return undefined;
      // Otherwise an unreachable cluster would get a request for each object.
      throw error;
    }
    const names = new Set(group.map(({ name }) => name));
    return parseObjects(result.stdout).filter(({ metadata }) => names.has(metadata.name));
  }

  /**
   * All objects of these kinds with a label; kinds that the cluster does not have are skipped. An account that cannot list all namespaces
   * gets the objects of those that have the label too.
   */
  async listByLabel(kinds: readonly { apiVersion: string; kind: string }[], selector: string): Promise<KubeObject[]> {
    const prepared = preparedNamespace();
    if (prepared !== undefined) return this.#listIn(["-n", prepared], kinds, selector);
    return this.#listIn(["-A"], kinds, selector).catch(async (error: unknown) => {
      if (!isForbidden(error)) throw error;
      const namespaces = await this.#listIn([], [{ apiVersion: "v1", kind: "Namespace" }], selector);
      if (namespaces.length === 0) throw error;
      const inside = kinds.filter(({ kind }) => kind !== "Namespace");
      const found = await Promise.all(
        namespaces.map(({ metadata }) => this.#listIn(["-n", metadata.name], inside, selector)),
      );
      return [...(inside.length < kinds.length ? namespaces : []), ...found.flat()];
    });
  }

  async #listIn(
    scope: readonly string[],
    kinds: readonly { apiVersion: string; kind: string }[],
    selector: string,
  ): Promise<KubeObject[]> {
    let names = kinds.map(resourceName);
    while (names.length > 0) {
      const result = await this.run([
        ...["get", names.join(","), ...scope, "-l", selector],
        ...["--ignore-not-found", "-o", "json"],
      ]);
      if (result.code === 0) return parseObjects(result.stdout);
      const missing = [...result.stderr.matchAll(/resource type "([^"]+)"/g)].map(([, name = ""]) => name);
      const known = names.filter((name) => !missing.some((each) => name === each || name.startsWith(`${each}.`)));
      if (known.length === names.length) throw this.failure(result.stderr);
      names = known;
    }
    return [];
  }

  /** Server-side apply. With `dryRun`, returns the resulting objects, in no particular order. */
  async apply(objects: readonly KubeObject[], options: ApplyOptions): Promise<KubeObject[]> {
    if (objects.length === 0) return [];
    const { manager = fieldManager, force = true } = options;
    const query = new URLSearchParams({ fieldManager: manager, force: String(force), fieldValidation: "Ignore" });
    const tried = options.dryRun ? await this.tryThroughProxy(objects, query) : undefined;
    if (tried !== undefined) return parseObjects(tried.stdout);
    const output = options.dryRun ? ["--dry-run=server", "-o", "json"] : [];
    // Server-side validation rejects unknown fields and names the object; kubectl's own validation does not.
    const args = [
      "apply",
      "--server-side",
      ...(force ? ["--force-conflicts"] : []),
      `--field-manager=${manager}`,
      "--validate=ignore",
      ...output,
      "-f",
      "-",
    ];
    const result = await this.run(args, { input: list(objects) });
    for (const line of warnings(result)) options.onWarning?.(maskSecrets(line));
    if (result.code !== 0) throw this.failure(result.stderr);
    return options.dryRun ? parseObjects(result.stdout) : [];
  }

  /** Replaces whole objects, as they were read. */
  async replace(
    objects: readonly KubeObject[],
    options: Pick<ApplyOptions, "dryRun" | "manager">,
  ): Promise<KubeObject[]> {
    const dryRun = options.dryRun ? ["--dry-run=server"] : [];
    const manager = options.manager === undefined ? [] : [`--field-manager=${options.manager}`];
    return parseObjects(
      await this.call(["replace", "--validate=ignore", ...dryRun, ...manager, "-o", "json", "-f", "-"], {
        input: list(objects),
      }),
    );
  }

  /** Deletes these objects, owners first, and waits until they are gone. @throws if any still exists after the timeout */
  async remove(identities: readonly ObjectIdentity[], timeoutSeconds: number): Promise<void> {
    const startedAt = performance.now();
    const flags = ["--ignore-not-found", "--wait=false"];
    // With foreground deletion an owner exists until its pods are gone, so their dependencies outlive them; it is slow for each object.
    await this.#onKnownKinds("delete", ["--cascade=foreground", ...flags], identities.filter(mayOwn));
    const others = identities.filter((identity) => !mayOwn(identity));
    await this.#onKnownKinds("delete", ["--cascade=background", ...flags], others);
    await this.waitUntilGone(identities, timeoutSeconds, startedAt);
  }

  /** Waits until none of these objects is terminating. @throws if one still is after the timeout */
  async waitUntilGone(
    identities: readonly ObjectIdentity[],
    timeoutSeconds: number,
    since = performance.now(),
  ): Promise<void> {
    const ends = since + timeoutSeconds * 1000;
    // kubectl's own wait checks objects sequentially, five per second.
    for (let remaining = identities; ; await pause(500)) {
      // An object without a deletion timestamp has been created again in the meantime.
      const left = (await this.get(remaining)).filter(({ metadata }) => metadata.deletionTimestamp !== undefined);
      if (left.length === 0) return;
      if (performance.now() > ends) throw new Error(stillExists(left, timeoutSeconds));
      remaining = left.map(identityOf);
    }
  }

  /** Whether the API server says that this account lacks a permission. Without an answer, the request itself reports the reason. */
  async denies({ verb, resource, subresource, namespace }: Permission): Promise<boolean> {
    const scope = namespace === undefined ? ["-A"] : ["-n", namespace];
    const part = subresource === undefined ? [] : [`--subresource=${subresource}`];
    const { stdout } = await this.run(["auth", "can-i", verb, resource, ...scope, ...part], { timeoutSeconds: 5 });
    return /^no\b/.test(stdout);
  }

  protected override failure(stderr: string): Error {
    const error = super.failure(stderr);
    if (!(error instanceof KubectlError)) return error;
    if (new RegExp(`is forbidden: User .*"(configmaps|leases|namespaces)".*"${systemNamespace}"`).test(stderr))
      return new KubectlError([
        ...error.lines.slice(0, 1),
        `quorum keeps the inventory and the releases of each stack in the namespace ${systemNamespace}; ask the cluster's administrator for a role in the stack, and to run npx quorum up once`,
      ]);
    // kubectl has a line for each object, and a stack has hundreds.
    const repeated = [...new Set(error.lines)]
      .filter((line) => line.includes('is forbidden: User "'))
      .slice(shownRefusals);
    if (repeated.length === 0) return error;
    return new KubectlError([...error.lines.filter((line) => !repeated.includes(line)), `and ${repeated.length} more`]);
  }

  /** Requests all kinds together, and again without those that the cluster does not have. Undefined if none is left. */
  async #onKnownKinds(
    verb: string,
    flags: readonly string[],
    identities: readonly ObjectIdentity[],
  ): Promise<ProcessResult | undefined> {
    let remaining = identities;
    while (remaining.length > 0) {
      const input = list(
        remaining.map(({ apiVersion, kind, namespace, name }) => ({
          apiVersion,
          kind,
          metadata: namespace === undefined ? { name } : { name, namespace },
        })),
      );
      const result = await this.run([verb, "-f", "-", ...flags], { input });
      if (result.code === 0) return result;
      const known = withoutMissingKinds(remaining, result.stderr);
      if (known.length === remaining.length) throw this.failure(result.stderr);
      remaining = known;
    }
    return undefined;
  }
}

function stillExists(remaining: readonly KubeObject[], seconds: number): string {
  const named = remaining.map((object) => {
    const { finalizers = [] } = object.metadata;
    return `${describe(identityOf(object))}${finalizers.length === 0 ? "" : ` (held by ${finalizers.join(", ")})`}`;
  });
  return `not deleted after ${seconds} s: ${named.join(", ")}; check what their finalizers wait for, and run the command again`;
}

function list(items: readonly object[]): string {
  return JSON.stringify({ apiVersion: "v1", kind: "List", items });
}

function parseObjects(text: string): KubeObject[] {
  if (text.trim() === "") return [];
  // replace prints concatenated JSON documents, while get and apply print a List.
  if (/^\}\s*\{$/m.test(text))
    return text.split(/(?<=^\})\s*(?=^\{)/m).map((each) => parseJson(each, "kubectl's output") as KubeObject);
  const response = parseJson(text, "kubectl's output") as KubeObject;
  return response.kind === "List" || Array.isArray(response["items"])
    ? (response["items"] as KubeObject[])
    : [response];
}

function withoutMissingKinds(identities: readonly ObjectIdentity[], stderr: string): ObjectIdentity[] {
  const missing = new Set(
    [...stderr.matchAll(/no matches for kind "([^"]+)" in version "([^"]+)"/g)].map(
      ([, kind, version]) => `${version} ${kind}`,
    ),
  );
  return identities.filter(({ apiVersion, kind }) => !missing.has(`${apiVersion} ${kind}`));
}

function warnings({ stderr }: ProcessResult): string[] {
  return [...new Set(stderr.split("\n").filter((line) => line.startsWith("Warning: ")))];
}
