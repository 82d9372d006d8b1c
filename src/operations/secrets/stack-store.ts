import type { Config } from "../../config/parse.ts";
import { isFailedRequest, isForbidden, type Kubectl } from "../../engine/kubernetes/kubectl.ts";
import type { Stack } from "../../engine/stack-file/load-stack.ts";
import { list } from "../../plan/util/index.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import { reachCluster, unreadHosts } from "../stack/reach-cluster.ts";
import { listReleases, readableReleases, type StackId } from "../records/release-store.ts";
import type { Release } from "../records/release.ts";
import type { Run } from "../stack/run.ts";
import { type SecretKey, secretsInSections, storeNamespaces } from "../records/secret-keys.ts";
import { readStore, type Store } from "../records/store.ts";
import { LocalSecrets } from "../records/local-secrets.ts";

/** A stack's store, with a client for its cluster. */
export interface StackStore extends Store {
  readonly kubectl: Kubectl;
  readonly config: Config;
  readonly id: StackId;
}

export async function openStore(stack: Stack): Promise<StackStore> {
  const { config, kubectl } = await openStackCluster(stack);
  const id = { stack: stack.name, owner: config.owner };
  return { ...(await readStore(kubectl, id, storeNamespaces(config))), kubectl, config, id };
}

/**
 * Undefined without a cluster that responds: a deployment may create or repair it, or else reports the reason.
 *
 * @param needed the secrets whose values this machine lacks
 * @throws if there are any, and the store cannot be read
 */
export async function openIfReachable(run: Run, needed: readonly SecretKey[]): Promise<StackStore | undefined> {
  let failure: string | undefined;
  try {
    if (await reachCluster(run)) return await openStore(run.stack);
    failure = await unreadHosts(run);
  } catch (error) {
    if (!isFailedRequest(error)) throw error;
    failure = (error as Error).message;
    if (needed.length === 0) run.log(`warning: the stored secrets cannot be read: ${failure.split("\n")[0] ?? ""}`);
  }
  if (failure === undefined || needed.length === 0) return undefined;
  throw new Error(
    `the stored secrets of stack ${run.stack.name} cannot be read, so nothing was changed: ${failure}\nif the cluster is lost, see docs/clusters/recovery.md; only if it is new, add ${list(needed.map(({ key }) => key))} to ${new LocalSecrets(run.stack).fileName} (mode 0600)`,
  );
}

/** A release, with the secrets that it refers to. */
interface ReleasedSecrets {
  readonly release: Release;
  readonly secrets: readonly SecretKey[];
}

/** The stored releases that can be read, the latest first. */
export async function releasedSecrets({ kubectl, id }: StackStore): Promise<ReleasedSecrets[]> {
  const releases = readableReleases(await listReleases(kubectl, id));
  return releases.map((release) => ({ release, secrets: secretsInSections(release.config) }));
}

/** The same, but none for an account that may not list releases. */
export function releasedSecretsIfPermitted(store: StackStore): Promise<ReleasedSecrets[]> {
  return releasedSecrets(store).catch((error: unknown) => {
    if (!isForbidden(error)) throw error;
    return [];
  });
}
