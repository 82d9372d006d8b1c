import { ownerLabel, stackLabel } from "../../../components/platform/managed-labels.ts";
import {
  apiPortsOf,
  ciliumSettings,
  classesOf,
  dnsServers,
  type EndpointSlice,
  enforcerOf,
  hasDockerLogs,
  type KubeletConfig,
  type LiveClaim,
  type LiveClass,
  type LiveConfigMap,
  type LiveDaemonSet,
  type LiveNode,
  type LivePod,
  type LiveService,
  type LiveWebhooks,
  type Metadata,
  minorVersion,
  nodePools,
  type ObjectList,
  platformOf,
} from "../../plan/cluster/index.ts";
import type { InjectionWebhook } from "../../plan/mesh/index.ts";
import { countOf, isSelfSigned } from "../../plan/monitoring/scrape/index.ts";
import { type ClusterRecordFile, recordFormat } from "../../config/record-file.ts";
import { certManagerChart, knownApis } from "../../plan/enums/index.ts";
import { isToolContext } from "../../local/tool-clusters.ts";
import { readClusterId } from "./cluster-identity.ts";
import { findMonitoring } from "../existing-monitoring.ts";
import { findIstio } from "./read-istio.ts";
import {
  findPrograms,
  findTargets,
  ingressPods,
  type MonitoredNamespaces,
  type ReadApiPath,
  readItems,
} from "./scrape-targets.ts";
import { isForbidden } from "../../system/kube-api/api-error.ts";
import { readOffer } from "./read-offer.ts";
import { previewLabel } from "../../plan/platform/index.ts";

/** A property of the cluster that could not be read. */
export interface UnreadFact {
  /** Its key in the record. */
  readonly key: string;
  readonly reason: string;
}

type Fact = Exclude<keyof ClusterRecordFile, "format">;

interface ReadOptions {
  /** `quorum:owner`, which distinguishes the stack from another repository's with the same name. */
  readonly owner?: string | undefined;
  /** The stack's `quorum:controlPlane`, whose context can show that the cluster is a personal one. */
  readonly controlPlane?: { readonly mode: string; readonly context?: string | undefined };
  /** The record whose values are kept if the cluster does not respond. */
  readonly last?: ClusterRecordFile | undefined;
  readonly warn: (warning: string) => void;
}

const admission = "/apis/admissionregistration.k8s.io/v1";
/** Each developer has their own such cluster for the same stack, and often creates it again. These are known under any context name. */
const personalPlatforms = ["docker-desktop", "k3d", "kind", "minikube"];
const listedNodes = 50;
/** Maximum number of node pools whose kubelet is queried: one per pool, as they share their configuration. */
const maxPools = 10;
/** Nodes of a pool that are tried until one responds. */
const triedNodes = 3;

/**
 * Reads the cluster properties that a stack's plan depends on. The stack's own objects do not count: otherwise the next plan would omit
 * them. Neither do those that are prepared for previews.
 */
export async function readCluster(
  read: ReadApiPath,
  stack: string,
  monitored: MonitoredNamespaces,
  { owner, controlPlane, last, warn }: ReadOptions,
): Promise<{ readonly record: ClusterRecordFile; readonly unread: readonly UnreadFact[] }> {
  const unread: UnreadFact[] = [];
  // If either side has no owner, the name decides.
  const isOwn = ({ labels = {} }: Pick<Metadata, "labels"> = {}) =>
    labels[stackLabel] === stack && (owner === undefined || (labels[ownerLabel] ?? owner) === owner);
  const items = async <Item>(path: string): Promise<Item[]> =>
    (await readItems<Item & { readonly metadata?: Metadata }>(read, path)).filter(
      ({ metadata }) => !isOwn(metadata) && metadata?.labels?.[previewLabel] === undefined,
    );
  const apiGroups = once(async () => (await read<{ groups: ApiGroup[] }>("/apis"))?.groups ?? []);
  const lists = {
    version: once(async () => (await read<{ gitVersion: string }>("/version"))?.gitVersion ?? ""),
    nodes: once(async () => (await read<ObjectList<LiveNode>>(`/api/v1/nodes?limit=${listedNodes}`)) ?? { items: [] }),
    groups: once(async () => (await apiGroups()).map(({ name }) => name)),
    webhooks: once(() => items<LiveWebhooks>(`${admission}/validatingwebhookconfigurations`)),
  };
  const programs = once(() => findPrograms(read));
  const kubelets = once(async () => queryKubelets(read, (await lists.nodes()).items));
  const platform = once(async () =>
    platformOf({
      gitVersion: await lists.version(),
      nodes: (await lists.nodes()).items,
      groups: await lists.groups(),
      webhooks: await lists.webhooks(),
      gkeResources: (await lists.groups()).includes("auto.gke.io")
        ? (await read<{ resources?: { name: string }[] }>("/apis/auto.gke.io/v1"))?.resources?.map(({ name }) => name)
        : undefined,
    }),
  );
  const enforcer = once(async () => {
    const found = await platform();
    const autoMode = found === "eks-auto" ? await read<LiveConfigMap>(systemConfigMap("amazon-vpc-cni")) : undefined;
    return enforcerOf(await items<LiveDaemonSet>("/apis/apps/v1/daemonsets"), found, autoMode);
  });
  // Preparing previews must not outdate the records of all stacks.
  const volumeClasses = once(async () =>
    classesOf(
      (await items<LiveClass>("/apis/storage.k8s.io/v1/storageclasses")).filter(
        ({ metadata }) => metadata.labels?.[previewLabel] === undefined,
      ),
      "storageclass",
    ),
  );
  const offer = once(async () => {
    const found = await readOffer(read);
    return found?.stack === stack && (found.owner ?? owner) === (owner ?? found.owner) ? undefined : found;
  });
  const finders: { readonly [Key in Fact]: () => Promise<ClusterRecordFile[Key]> } = {
    id: async () =>
      isToolContext(controlPlane?.context ?? "") ||
      personalPlatforms.includes((await platform().catch(() => last?.platform)) ?? "")
        ? undefined
        : readClusterId(read),
    kubernetes: async () => minorVersion(await lists.version()),
    platform,
    nodes: async () => sizeOf(await lists.nodes()),
    nodePlatforms: async () => findPlatforms(read, await lists.nodes()),
    pods: async () => sizeOf(await read<ObjectList<LivePod>>("/api/v1/pods?limit=1")),
    kubeletsSignThemselves: async () => {
      const [first] = await kubelets();
      return first && isSelfSigned({ kubeletconfig: first });
    },
    dockerLogs: async () => hasDockerLogs((await lists.nodes()).items) || undefined,
    dns: async () => findDns(read, await kubelets()),
    apiPorts: async () =>
      apiPortsOf(
        await items<EndpointSlice>(
          "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices?labelSelector=kubernetes.io%2Fservice-name%3Dkubernetes",
        ),
      ),
    policyEnforcer: enforcer,
    storageClasses: volumeClasses,
    boundClaims: async () =>
      (await volumeClasses()).default === undefined ? findBoundClaims(read, monitored.own) : undefined,
    ingressClasses: async () =>
      classesOf(await items<LiveClass>("/apis/networking.k8s.io/v1/ingressclasses"), "ingressclass"),
    ingressOnHosts: async () =>
      ingressPods(await programs()).some(({ spec }) => spec.hostNetwork === true) || undefined,
    apis: async () => findApis(read, await lists.groups(), isOwn),
    apiVersions: async () => findApiVersions(read, await apiGroups(), stack, isOwn),
    metricsServer: async () => {
      const at = "/apis/apiregistration.k8s.io/v1/apiservices/v1beta1.metrics.k8s.io";
      const found = await read<{ readonly metadata: Metadata }>(at);
      return found !== undefined && !isOwn(found.metadata);
    },
    // An API server only creates the default roles if it uses RBAC, which MicroK8s does not by default.
    rbac: async () =>
      (await platform()) === "microk8s"
        ? (await read("/apis/rbac.authorization.k8s.io/v1/clusterroles/system:basic-user")) !== undefined
        : undefined,
    cilium: async () => {
      const config =
        (await enforcer()) === "cilium" ? await read<LiveConfigMap>(systemConfigMap("cilium-config")) : undefined;
      return config && ciliumSettings(config);
    },
    istio: async () => {
      if (!(await lists.groups()).includes("networking.istio.io")) return undefined;
      const configurations = await items<{ webhooks?: InjectionWebhook[] }>(
        `${admission}/mutatingwebhookconfigurations`,
      );
      const webhooks = configurations.flatMap((configuration) => configuration.webhooks ?? []);
      return findIstio(read, webhooks);
    },
    offer,
    scrape: async () => {
      const targets = await findTargets(read, await programs(), monitored, warn);
      // The cluster's owner watches its own cert-manager, which admits no other Prometheus.
      const hasIssuer = (await offer().catch(() => last?.offer))?.ingress?.issuer !== undefined;
      return targets.filter(({ pods }) => !hasIssuer || pods?.namespace !== certManagerChart.namespace);
    },
    monitoring: async () => findMonitoring(read, await lists.groups(), monitored.own, warn),
  };
  const found = (Object.keys(finders) as Fact[]).map(async (key) => {
    const value = await finders[key]().catch((error: unknown) => {
      unread.push({ key, reason: (error as Error).message });
      return last?.[key];
    });
    return [key, value];
  });
  const facts = Object.fromEntries(await Promise.all(found)) as Partial<ClusterRecordFile>;
  const { dns = { pods: [], addresses: [], onNode: false }, apiPorts = [], apis = [], scrape = [] } = facts;
  const record: ClusterRecordFile = {
    format: facts.offer === undefined ? recordFormat : 4,
    ...facts,
    dns,
    apiPorts,
    apis,
    scrape,
  };
  return { record, unread };
}

/** Caches a response that several facts are read from. */
function once<Value>(read: () => Promise<Value>): () => Promise<Value> {
  let response: Promise<Value> | undefined;
  return () => (response ??= read());
}

const systemConfigMap = (name: string) => `/api/v1/namespaces/kube-system/configmaps/${name}`;

async function findBoundClaims(read: ReadApiPath, namespaces: readonly string[]): Promise<string[]> {
  const found = [...new Set(namespaces)].map(async (namespace) => {
    const claims = await readItems<LiveClaim>(read, `/api/v1/namespaces/${namespace}/persistentvolumeclaims`);
    const bound = claims.filter(({ status }) => status?.phase === "Bound");
    return bound.map(({ metadata }) => `${namespace}/${metadata.name}`);
  });
  return (await Promise.all(found)).flat().sort();
}

async function findPlatforms(read: ReadApiPath, listed: ObjectList<LiveNode>): Promise<string[] | undefined> {
  const architectures = (nodes: readonly LiveNode[]) =>
    nodes.flatMap(
      ({ status }) => (status?.nodeInfo?.operatingSystem === "linux" && status.nodeInfo.architecture) || [],
    );
  const found = new Set(architectures(listed.items));
  // The list is only the first page of a large cluster.
  if (listed.items.length >= listedNodes) {
    const selector = encodeURIComponent(`kubernetes.io/os=linux,kubernetes.io/arch notin (${[...found].join(",")})`);
    const others = await read<ObjectList<LiveNode>>(`/api/v1/nodes?limit=${listedNodes}&labelSelector=${selector}`);
    for (const name of architectures(others?.items ?? [])) found.add(name);
  }
  return [...found].some((name) => name !== "amd64") ? [...found].sort().map((name) => `linux/${name}`) : undefined;
}

const sizeOf = (list: ObjectList<{ readonly metadata: Metadata }> | undefined) =>
  list && countOf({ metadata: list.metadata ?? {}, items: list.items });

/** The configuration of one kubelet of each pool. @throws if a pool has none that responds */
async function queryKubelets(read: ReadApiPath, nodes: readonly LiveNode[]): Promise<KubeletConfig[]> {
  const query = async ({ metadata: { name } }: LiveNode) => {
    const response = await read<{ kubeletconfig?: KubeletConfig }>(`/api/v1/nodes/${name}/proxy/configz`);
    if (response?.kubeletconfig === undefined)
      throw new Error(`the kubelet of node ${name} does not show its configuration`);
    return response.kubeletconfig;
  };
  return Promise.all(
    nodePools(nodes)
      .slice(0, maxPools)
      .map(async ([first, ...others]) => {
        if (first === undefined) throw new Error("the cluster has no nodes");
        return query(first).catch(async (error: unknown) => {
          for (const other of others.slice(0, triedNodes - 1)) {
            const response = await query(other).catch(() => undefined);
            if (response !== undefined) return response;
          }
          throw error;
        });
      }),
  );
}

async function findDns(read: ReadApiPath, kubelets: readonly KubeletConfig[]): Promise<ClusterRecordFile["dns"]> {
  const addresses = [...new Set(kubelets.flatMap(({ clusterDNS = [] }) => clusterDNS))];
  const at = (address: string) =>
    readItems<LiveService>(read, `/api/v1/services?fieldSelector=spec.clusterIP%3D${address}`);
  const [services, caches] = await Promise.all([
    Promise.all(addresses.map(at)),
    readItems<LivePod>(read, "/api/v1/pods?labelSelector=k8s-app%3Dnode-local-dns"),
  ]);
  return dnsServers(addresses, services.flat(), caches);
}

interface ApiGroup {
  readonly name: string;
  readonly versions?: readonly { readonly groupVersion: string }[];
}

/** Without the stack's own groups: a chart that creates a definition only if it is missing would otherwise delete it again. */
async function findApiVersions(
  read: ReadApiPath,
  groups: readonly ApiGroup[],
  stack: string,
  isOwn: (metadata?: Metadata) => boolean,
): Promise<string[] | undefined> {
  if (groups.every(({ versions }) => versions === undefined)) return undefined;
  const selector = `labelSelector=${encodeURIComponent(`${stackLabel}=${stack}`)}`;
  const definitions = [
    "apiextensions.k8s.io/v1/customresourcedefinitions",
    "apiregistration.k8s.io/v1/apiservices",
  ].map((kind) =>
    // A user who cannot read them has not created any either.
    readItems<{ metadata: Metadata; spec: { group: string } }>(read, `/apis/${kind}?${selector}`).catch(
      (error: unknown) => {
        if (isForbidden(error)) return [];
        throw error;
      },
    ),
  );
  const own = (await Promise.all(definitions))
    .flat()
    .flatMap(({ metadata, spec }) => (isOwn(metadata) ? [spec.group] : []));
  return groups
    .flatMap(({ name, versions = [] }) => (own.includes(name) ? [] : versions.map((item) => item.groupVersion)))
    .sort();
}

const gatewayApi = "gateway.networking.k8s.io";

async function findApis(
  read: ReadApiPath,
  groups: readonly string[],
  isOwn: (metadata?: Metadata) => boolean,
): Promise<ClusterRecordFile["apis"]> {
  const found = knownApis.filter((api) => groups.includes(api));
  if (!found.includes(gatewayApi)) return found;
  // A user who cannot read the CRD has not created it either.
  const definition = await read<{ readonly metadata: Metadata }>(
    `/apis/apiextensions.k8s.io/v1/customresourcedefinitions/gateways.${gatewayApi}`,
  ).catch((error: unknown): undefined => {
    if (!isForbidden(error)) throw error;
  });
  return isOwn(definition?.metadata) ? found.filter((api) => api !== gatewayApi) : found;
}
