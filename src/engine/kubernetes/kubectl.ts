import { ApiError, hasReason, isForbidden } from "../../system/kube-api/api-error.ts";
import { KubectlClient } from "../../system/kubectl.ts";
import { refuseIfInterrupted } from "../../system/process.ts";
import { maskSecrets } from "../../system/secret-values.ts";
import { describe, identityOf, keyOf, type KubeObject, mayOwn, type ObjectIdentity } from "../runtime/objects.ts";
import { clientSideTransfer } from "./managed-fields.ts";
import { forEachObject } from "./object-requests.ts";
import { WatchedPause } from "./watched-pause.ts";
import { preparedNamespace, preparedPool } from "../../config/prepared-namespace.ts";

export type { KubectlSettings, KubectlTarget, RequestOptions } from "../../system/kubectl.ts";
export type { ObjectName, Selection } from "../../system/kube-api/client.ts";
export type { ResourceType } from "../../system/kube-api/resources.ts";
export {
  ApiError,
  ExecError,
  hasReason,
  isFailedRequest,
  isForbidden,
  isNodeFailure,
  NoResponseError,
} from "../../system/kube-api/api-error.ts";

/** The namespace of the inventories, Leases and releases of all stacks. */
export const systemNamespace = "quorum-system";

/** The same for the stack of this command. Stacks in prepared namespaces must not reach the records of the others. */
export const recordsNamespace = (): string => preparedPool() ?? systemNamespace;

export interface ApplyOptions {
  readonly dryRun: boolean;
  readonly onWarning?: (line: string) => void;
  /** The field manager. @default quorum */
  readonly manager?: string;
  /** Whether to force conflicts, taking ownership of other managers' fields. @default true */
  readonly force?: boolean;
  /** Neighbors in the list with the same stage are written side by side. @default by their kind */
  readonly stageOf?: (object: KubeObject) => string;
}

/** A request that an account may or may not make. */
export interface Permission {
  readonly verb: string;
  /** `PLURAL[.GROUP][/NAME]`. */
  readonly resource: string;
  readonly subresource?: string;
  /** @default the whole cluster */
  readonly namespace?: string | undefined;
}

const fieldManager = "quorum";
/** From this number of objects of a kind in a namespace on, a list is cheaper than a request for each. */
const listFrom = 50;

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

type Kind = Pick<ObjectIdentity, "apiVersion" | "kind">;

const kindOf = ({ kind }: Kind): string => kind;

/** What a request gives, or nothing if the cluster does not have its kind. */
const ifServed = <Result>(request: Promise<Result>): Promise<Result | undefined> =>
  request.catch((error: unknown) => {
    if (hasReason(error, "NotServed")) return undefined;
    throw error;
  });

/** The requests of the engine, each for any number of objects. */
export class Kubectl extends KubectlClient {
  protected override explained(error: ApiError): ApiError {
    const ofRecords = new RegExp(`is forbidden: User .*"(configmaps|leases|namespaces)".*"${systemNamespace}"`);
    if (!ofRecords.test(error.message)) return error;
    return new ApiError(
      error.status,
      `${error.message}\nquorum keeps the inventory and the releases of each stack in the namespace ${systemNamespace}; ask the cluster's administrator for a role in the stack, and to run npx quorum up once`,
    );
  }

  /** The objects that exist. Objects whose kind or namespace does not exist yet are omitted. */
  async get(identities: readonly ObjectIdentity[]): Promise<KubeObject[]> {
    const groupOf = ({ apiVersion, kind, namespace }: ObjectIdentity) => [apiVersion, kind, namespace].join(" ");
    const lists = new Map(
      [...Map.groupBy(identities, groupOf)]
        .filter(([, group]) => group.length >= listFrom)
        .map(([key, [first]]) => [key, this.#listByName(first as ObjectIdentity)]),
    );
    // After a fault, no object of a later group is asked for, so nothing would await its list.
    for (const listed of lists.values()) listed.catch(() => undefined);
    const found = await forEachObject(identities, async (identity) => {
      const listed = await lists.get(groupOf(identity));
      if (listed !== undefined) return listed.get(identity.name);
      return ifServed(this.find(identity, identity, { managedFields: true }));
    });
    return found.filter((object) => object !== undefined);
  }

  /** The objects of a kind in a namespace. Undefined if that is refused: users who can get objects by name may not be allowed to list them. */
  async #listByName({ namespace, ...kind }: ObjectIdentity): Promise<Map<string, KubeObject> | undefined> {
    const selection = { namespace: namespace ?? (await this.transport.link()).namespace };
    try {
      const objects = await this.list(kind, selection, { managedFields: true });
      return new Map(objects.map((object) => [object.metadata.name, object]));
    } catch (error) {
      if (error instanceof ApiError) return undefined;
      // Otherwise an unreachable cluster would get a request for each object.
      throw error;
    }
  }

  /**
   * All objects of these kinds with a label; kinds that the cluster does not have are skipped. An account that cannot list all namespaces
   * gets the objects of those that have the label too.
   */
  async listByLabel(kinds: readonly Kind[], selector: string): Promise<KubeObject[]> {
    const listIn = async (namespace: string | undefined, wanted: readonly Kind[]) => {
      const selection = { namespace, labels: selector };
      const lists = await forEachObject(wanted, (kind) => ifServed(this.list(kind, selection)));
      return lists.flatMap((objects) => objects ?? []);
    };
    const prepared = preparedNamespace();
    if (prepared !== undefined) return listIn(prepared, kinds);
    return listIn(undefined, kinds).catch(async (error: unknown) => {
      if (!isForbidden(error)) throw error;
      const namespaces = await listIn(undefined, [{ apiVersion: "v1", kind: "Namespace" }]);
      if (namespaces.length === 0) throw error;
      const inside = kinds.filter(({ kind }) => kind !== "Namespace");
      const found = await Promise.all(namespaces.map(({ metadata }) => listIn(metadata.name, inside)));
      return [...(inside.length < kinds.length ? namespaces : []), ...found.flat()];
    });
  }

  /** Server-side apply. With `dryRun`, returns the resulting objects. @throws RefusedObjects after it has tried all */
  async apply(objects: readonly KubeObject[], options: ApplyOptions): Promise<KubeObject[]> {
    const { dryRun, manager = fieldManager, force = true, stageOf = kindOf } = options;
    const warnings = new Set<string>();
    const write = { dryRun, manager, force, managedFields: !dryRun, onWarning: (line: string) => warnings.add(line) };
    const applyOne = async (object: KubeObject) => {
      const applied = await this.applyOne(object, write);
      const transfer = clientSideTransfer(applied, manager);
      if (transfer === undefined) return applied;
      await this.patch(object, object.metadata, transfer, { type: "json", manager });
      return this.applyOne(object, write);
    };
    try {
      const applied = await forEachObject(objects, applyOne, dryRun ? undefined : stageOf);
      return dryRun ? applied : [];
    } finally {
      for (const line of warnings) options.onWarning?.(maskSecrets(line));
    }
  }

  /** Replaces whole objects, as they were read. @throws RefusedObjects after it has tried all */
  replace(objects: readonly KubeObject[], options: Pick<ApplyOptions, "dryRun" | "manager">): Promise<KubeObject[]> {
    return forEachObject(objects, (object) => this.update(object, { ...options, validation: "Ignore" }));
  }

  /** Deletes these objects, owners first, and waits until they are gone. @throws if any still exists after the timeout */
  async remove(identities: readonly ObjectIdentity[], timeoutSeconds: number): Promise<void> {
    const startedAt = performance.now();
    // With foreground deletion an owner exists until its pods are gone, so their dependencies outlive them; it is slow for each object.
    for (const propagationPolicy of ["Foreground", "Background"] as const) {
      const group = identities.filter((identity) => mayOwn(identity) === (propagationPolicy === "Foreground"));
      await forEachObject(
        group,
        (identity) => ifServed(this.delete(identity, identity, { propagationPolicy })),
        kindOf,
      );
    }
    await this.waitUntilGone(identities, timeoutSeconds, startedAt);
  }

  /** Waits until none of these objects is terminating. @throws if one still is after the timeout */
  async waitUntilGone(
    identities: readonly ObjectIdentity[],
    timeoutSeconds: number,
    since = performance.now(),
  ): Promise<void> {
    const ends = since + timeoutSeconds * 1000;
    using pauses = new WatchedPause(this, ({ type }) => type === "DELETED");
    for (let remaining = identities; ;) {
      // An object without a deletion timestamp has been created again in the meantime.
      const left = (await this.get(remaining)).filter(({ metadata }) => metadata.deletionTimestamp !== undefined);
      if (left.length === 0) return;
      if (performance.now() > ends) throw new Error(stillExists(left, timeoutSeconds));
      remaining = left.map(identityOf);
      await pauses.wait(left, 500);
    }
  }

  /** Whether the API server says that this account lacks a permission. Without an answer, the request itself reports the reason. */
  async denies({ verb, resource: named, subresource, namespace }: Permission): Promise<boolean> {
    const [, resource, group = "", name] = /^([^./]+)(?:\.([^/]+))?(?:\/(.+))?$/.exec(named) ?? [];
    const spec = { resourceAttributes: { verb, group, resource, subresource, name, namespace } };
    const review = await this.post<{ status?: { allowed?: boolean } }>(
      "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
      { apiVersion: "authorization.k8s.io/v1", kind: "SelfSubjectAccessReview", spec },
      { timeoutSeconds: 5 },
    ).catch(() => refuseIfInterrupted());
    return review?.status?.allowed === false;
  }
}

function stillExists(remaining: readonly KubeObject[], seconds: number): string {
  const named = remaining.map((object) => {
    const { finalizers = [] } = object.metadata;
    return `${describe(identityOf(object))}${finalizers.length === 0 ? "" : ` (held by ${finalizers.join(", ")})`}`;
  });
  return `not deleted after ${seconds} s: ${named.join(", ")}; check what their finalizers wait for, and run the command again`;
}
