import * as pulumi from "@pulumi/pulumi";
import type { LiveConfigMap } from "../plan/cluster/index.ts";
import {
  existingMeshProblems,
  existingMeshWarnings,
  type DetectedMesh,
  hasNativeSidecars,
  type InjectionWebhook,
  neededKinds,
  revisionEnding,
  usesCni,
} from "../plan/mesh/index.ts";
import { isMember } from "../plan/catalog/index.ts";
import { volumeBackups } from "../plan/platform/index.ts";
import { admits } from "../plan/security/index.ts";
import { InputError } from "../plan/util/index.ts";
import type { KubectlClient } from "../system/kubectl.ts";
import { readAll, readKinds, readObject, withCluster } from "./cluster/cluster-reads.ts";
import type { StackContext } from "./context.ts";
import { istiodSettings } from "./cluster/read-istio.ts";
import { deployedCluster } from "./known-value.ts";
import { advise } from "./advise.ts";

/**
 * Checks that an existing mesh has what the stack needs: the kinds, a sidecar injection webhook, a proxy image that its pods are allowed to
 * run, and the trust domain that its policies use. Only in `up`, with both engines: a preview changes nothing, and a render has no cluster.
 *
 * @throws InputError with everything that is missing, before any mesh object is created
 */
export async function checkExistingMesh({ config, access }: StackContext): Promise<void> {
  const needed = neededKinds(config);
  const cluster = config.offline || needed.length === 0 ? undefined : await deployedCluster(access);
  if (cluster === undefined) return;
  const found = await withCluster(cluster, (kubectl) => findMesh(kubectl, config));
  advise(existingMeshWarnings(config, found, dumpsInMesh(config)));
  const problems = existingMeshProblems(config, found);
  if (problems.length > 0) throw new InputError("the cluster's mesh", problems);
}

/** Keys of the backups whose pods have a proxy, as their database does. */
function dumpsInMesh({ services, backup }: StackContext["config"]): string[] {
  const keys = volumeBackups(services, backup?.clone)
    .filter(({ service, dump }) => dump !== undefined && isMember(services[service] ?? {}))
    .map(({ service, volume }) => `quorum:services.${service}.volumes.${volume}.backup`);
  return [...new Set(keys)];
}

async function findMesh(kubectl: KubectlClient, config: StackContext["config"]): Promise<DetectedMesh> {
  const { mesh, namespaces } = config;
  const kinds = Object.fromEntries(
    await Promise.all(
      neededKinds(config).map(
        async ({ apiVersion, kinds: needed }) =>
          [apiVersion, (await tried(readKinds(kubectl, apiVersion))) ?? needed] as const,
      ),
    ),
  );
  if (mesh.mode !== "existing") return { kinds, webhooks: [], meshConfig: undefined, refusedImages: [] };
  const webhooks = await tried(mutatingWebhooks(kubectl));
  const ending = revisionEnding(mesh, webhooks ?? []);
  const configMap = (name: string) =>
    tried(readObject<LiveConfigMap>(kubectl, { apiVersion: "v1", kind: "ConfigMap", name }, namespaces.mesh));
  const { meshConfig, values, images = [] } = (await tried(istiodSettings(configMap, ending))) ?? {};
  const jobs = Object.keys(config.jobs).length > 0 || dumpsInMesh(config).length > 0;
  return {
    kinds,
    webhooks,
    meshConfig,
    refusedImages: images.filter((image) => !admits(config, image)),
    cni: values && usesCni(values),
    nativeSidecars: jobs
      ? hasNativeSidecars({
          values,
          env: (await tried(environmentOf(kubectl, namespaces.mesh, `istiod${ending}`))) ?? {},
          kubelets: (await tried(kubeletsOf(kubectl))) ?? [],
        })
      : undefined,
  };
}

/** Skips checks of objects that cannot be read: users who run `up` need no access to the whole mesh. */
async function tried<Value>(read: Promise<Value>): Promise<Value | undefined> {
  try {
    return await read;
  } catch (error) {
    void pulumi.log.warn(`the cluster's mesh is only partly checked: ${(error as Error).message}`);
    return undefined;
  }
}

async function mutatingWebhooks(kubectl: KubectlClient): Promise<InjectionWebhook[]> {
  const all = await readAll<{ webhooks?: InjectionWebhook[] }>(kubectl, "mutatingwebhookconfigurations");
  return all.flatMap(({ webhooks = [] }) => webhooks);
}

async function kubeletsOf(kubectl: KubectlClient): Promise<string[]> {
  const nodes = await readAll<{ status?: { nodeInfo?: { kubeletVersion?: string } } }>(kubectl, "nodes");
  return nodes.map(({ status }) => status?.nodeInfo?.kubeletVersion ?? "");
}

interface Istiod {
  readonly spec?: { readonly template?: { readonly spec?: { readonly containers?: readonly IstiodContainer[] } } };
}

interface IstiodContainer {
  readonly env?: readonly { readonly name: string; readonly value?: string }[];
}

async function environmentOf(
  kubectl: KubectlClient,
  namespace: string,
  name: string,
): Promise<Record<string, string | undefined>> {
  const found = await readObject<Istiod>(kubectl, { apiVersion: "apps/v1", kind: "Deployment", name }, namespace);
  const containers = found?.spec?.template?.spec?.containers ?? [];
  return Object.fromEntries(containers.flatMap(({ env = [] }) => env.map((item) => [item.name, item.value])));
}
