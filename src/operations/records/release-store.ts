import { isDeepStrictEqual } from "node:util";
import { ownerLabel } from "../../../components/platform/stack-labels.ts";
import { releaseLabel, recordsNamespace, systemNamespaceObject } from "../../engine/inventory/inventory.ts";
import { hasReason, isForbidden, type Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { getMany } from "../../engine/kubernetes/read-objects.ts";
import { identityOf, type KubeObject, type ObjectIdentity } from "../../engine/runtime/objects.ts";
import { attempt } from "../../plan/util/index.ts";
import {
  appIn,
  appSecret,
  hasServed,
  parseRelease,
  type Release,
  releaseNumberOf,
  releaseObject,
  type ReleaseOwner,
} from "./release.ts";

const keptReleases = 20;
const deleteSeconds = 60;

export const selectorOf = ({ stack, owner }: ReleaseOwner): string => `${releaseLabel}=${stack},${ownerLabel}=${owner}`;

/** A stack whose repository may have no ID yet, and then no releases. */
export interface StackId {
  readonly stack: string;
  readonly owner: string | undefined;
}

/** The ConfigMaps of a stack's releases, the latest first. */
export async function listReleases(kubectl: Kubectl, { stack, owner }: StackId): Promise<KubeObject[]> {
  if (owner === undefined) return [];
  const stored = await getMany(kubectl, "configmaps", recordsNamespace(), selectorOf({ stack, owner }));
  return stored.sort((a, b) => releaseNumberOf(b) - releaseNumberOf(a));
}

/** Leaves out those that are damaged, or of a newer quorum. */
export const readableReleases = (stored: readonly KubeObject[]): Release[] =>
  stored.flatMap((object) => attempt(() => parseRelease(object)) ?? []);

/** A stack's releases, the latest first. @throws if one cannot be read */
export async function readReleases(kubectl: Kubectl, id: StackId): Promise<Release[]> {
  return (await listReleases(kubectl, id)).map(parseRelease);
}

/** The same with their apps, which needs access to Secrets. */
export async function readWholeReleases(kubectl: Kubectl, { stack, owner }: StackId): Promise<Release[]> {
  return owner === undefined ? [] : withApps(kubectl, { stack, owner }, await readReleases(kubectl, { stack, owner }));
}

/** Adds the apps that are stored in Secrets. A release stays without its app if that is gone, or if the account may not read it. */
export async function withApps(kubectl: Kubectl, id: ReleaseOwner, releases: readonly Release[]): Promise<Release[]> {
  const identities = appIdentities(id, releases);
  const secrets = identities.length === 0 ? [] : await kubectl.get(identities).catch(noneIfForbidden);
  return releases.map((release) => {
    const secret = secrets.find((object) => releaseNumberOf(object) === release.number);
    return secret === undefined ? release : { ...release, app: appIn(secret) };
  });
}

const appIdentities = (id: ReleaseOwner, releases: readonly Release[]): ObjectIdentity[] =>
  releases.flatMap((release) => (release.appNamespace === undefined ? [] : identityOf(appSecret(id, release))));

export function noneIfForbidden(error: unknown): never[] {
  if (!isForbidden(error)) throw error;
  return [];
}

/** Stores a release's app, if its ConfigMap does not have all of it. The app's namespace must exist. */
export async function storeApp(kubectl: Kubectl, id: ReleaseOwner, release: Release): Promise<void> {
  if (release.app !== undefined && release.appNamespace !== undefined)
    await kubectl.apply([appSecret(id, release)], { dryRun: false });
}

/** Stores a new release. Fails if another run has taken its number. */
export async function createRelease(kubectl: Kubectl, id: ReleaseOwner, release: Release): Promise<void> {
  const object = releaseObject(id, release);
  const create = () =>
    kubectl.create(object, { idempotent: true }).catch(async (error: unknown) => {
      // An API server that fails may have stored it without answering.
      const live = hasReason(error, "AlreadyExists") ? await kubectl.find(object, object.metadata) : undefined;
      if (!["data", "binaryData"].every((field) => isDeepStrictEqual(live?.[field], object[field]))) throw error;
    });
  await create().catch(async (error: unknown) => {
    // The Pulumi CLI has no Lease, with which the direct engine creates the namespace.
    if (!hasReason(error, "NotFound")) throw error;
    await kubectl.apply([systemNamespaceObject], { dryRun: false });
    await create();
  });
}

export async function updateRelease(kubectl: Kubectl, id: ReleaseOwner, release: Release): Promise<void> {
  await kubectl.replace([releaseObject(id, release)], { dryRun: false });
}

/** @param stored the latest first */
export const lastDeployed = (stored: readonly KubeObject[]): KubeObject | undefined =>
  stored.find((object) => attempt(() => parseRelease(object))?.result === "deployed");

/** The releases to delete after another one was added. The last deployed one stays, as failed ones must not displace it. */
export function expiredReleases(earlier: readonly KubeObject[]): KubeObject[] {
  const served = earlier.find((object) => attempt(() => hasServed(parseRelease(object))));
  const kept = [lastDeployed(earlier), served];
  return earlier.slice(keptReleases - 1).filter((object) => !kept.includes(object));
}

export async function deleteReleases(kubectl: Kubectl, id: ReleaseOwner, stored: readonly KubeObject[]): Promise<void> {
  const apps = appIdentities(id, readableReleases(stored));
  if (apps.length > 0) await kubectl.remove(apps, deleteSeconds).catch(noneIfForbidden);
  if (stored.length > 0) await kubectl.remove(stored.map(identityOf), deleteSeconds);
}
