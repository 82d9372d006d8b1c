import { stringify } from "yaml";
import { nodePorts } from "../../catalog/index.ts";
import { apiServerVolumes } from "./api-server-files.ts";
import { mirrorRepository } from "../../images/index.ts";
import {
  apiPort,
  type ControlPlanePlan,
  criSocket,
  discoveryFile,
  type KubeadmSettings,
  patchesDirectory,
  type PlannedHost,
} from "../layout/index.ts";
import {
  apiServerFlags,
  controllerManagerFlags,
  etcdFlags,
  everyAddress,
  type Flag,
  hours,
  schedulerFlags,
} from "./hardening.ts";
import { kubeletDocument } from "./kubelet-config.ts";
import { withLongLease } from "./leader-election.ts";

const kubeadmApi = "kubeadm.k8s.io/v1beta4";
const controlPlaneTaint = { key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" };
/** kubeadm requires a bootstrap token, but it is not used: hosts join with a sealed ticket. */
const unusedTokenLifetime = "1m0s";

type Document = Readonly<Record<string, unknown>>;

/** Configuration for `kubeadm init` on the first host, and for its phases on another member whose settings change. */
export function initDocuments(
  settings: KubeadmSettings,
  plan: ControlPlanePlan,
  mirror?: string,
  host: PlannedHost = plan.first,
): Document[] {
  return [
    {
      apiVersion: kubeadmApi,
      kind: "InitConfiguration",
      bootstrapTokens: [{ ttl: unusedTokenLifetime }],
      localAPIEndpoint: { advertiseAddress: host.address, bindPort: apiPort },
      nodeRegistration: nodeRegistration(settings, host),
      patches: { directory: patchesDirectory },
    },
    clusterDocument(settings, plan, mirror),
    kubeletDocument(settings),
    {
      ...(settings.metrics ? { metricsBindAddress: `${everyAddress}:${nodePorts.kubeProxy}` } : {}),
      ...settings.kubeProxy,
      apiVersion: "kubeproxy.config.k8s.io/v1alpha1",
      kind: "KubeProxyConfiguration",
    },
  ];
}

/** Configuration for `kubeadm join` on every additional host. */
export function joinDocument(settings: KubeadmSettings, host: PlannedHost): Document {
  return {
    apiVersion: kubeadmApi,
    kind: "JoinConfiguration",
    discovery: { file: { kubeConfigPath: discoveryFile } },
    nodeRegistration: nodeRegistration(settings, host),
    patches: { directory: patchesDirectory },
    ...(host.role === "control-plane"
      ? { controlPlane: { localAPIEndpoint: { advertiseAddress: host.address, bindPort: apiPort } } }
      : {}),
  };
}

/**
 * The same with a local etcd, even if kubeadm does not run it: only then do kubeadm's phases generate etcd's
 * certificates and list its image.
 */
export function certificateDocuments(
  settings: KubeadmSettings,
  plan: ControlPlanePlan,
  mirror?: string,
  host: PlannedHost = plan.first,
): Document[] {
  return initDocuments(settings, { ...plan, etcdMode: "stacked" }, mirror, host);
}

/** For Kubernetes' YAML parsers, which would read a host named `on` as a boolean without quotes. */
export function toYaml(documents: readonly Document[]): string {
  return documents.map((document) => stringify(document, { lineWidth: 0, compat: "yaml-1.1" })).join("---\n");
}

function clusterDocument(settings: KubeadmSettings, plan: ControlPlanePlan, mirror: string | undefined): Document {
  return {
    apiVersion: kubeadmApi,
    kind: "ClusterConfiguration",
    clusterName: plan.clusterName,
    kubernetesVersion: `v${plan.kubernetesVersion}`,
    controlPlaneEndpoint: plan.endpoint,
    networking: { podSubnet: settings.network.podSubnet, serviceSubnet: settings.network.serviceSubnet },
    certificateValidityPeriod: hours(settings.certificates.days),
    caCertificateValidityPeriod: hours(settings.certificates.authorityDays),
    apiServer: {
      certSANs: [
        ...new Set(["127.0.0.1", "localhost", ...(plan.balancer ? [plan.balancer.address] : []), ...settings.certSans]),
      ],
      extraArgs: [...apiServerFlags(settings), ...layoutFlags(plan)],
      extraVolumes: apiServerVolumes(settings),
    },
    controllerManager: { extraArgs: withLongLease(controllerManagerFlags(settings), plan) },
    scheduler: { extraArgs: withLongLease(schedulerFlags(settings), plan) },
    ...(plan.etcdMode === "external" ? externalEtcd(plan) : etcdDocument(settings)),
    // A custom repository makes kubeadm look for CoreDNS without the directory that it has upstream.
    ...(mirror === undefined
      ? {}
      : {
          imageRepository: mirror,
          dns: { imageRepository: mirrorRepository("registry.k8s.io/coredns", mirror), ...tagOf("coredns", settings) },
        }),
  };
}

/**
 * API servers that know every member keep working if one stops; with kubeadm's stacked etcd they only know the member of their own host.
 */
function externalEtcd({ etcd }: ControlPlanePlan): Document {
  return {
    etcd: {
      external: {
        endpoints: etcd.filter(({ cluster }) => cluster === "main").map(({ clientUrl }) => clientUrl),
        caFile: "/etc/kubernetes/pki/etcd/ca.crt",
        certFile: "/etc/kubernetes/pki/apiserver-etcd-client.crt",
        keyFile: "/etc/kubernetes/pki/apiserver-etcd-client.key",
      },
    },
  };
}

/** API server flags that follow from the layout. */
function layoutFlags({ etcd, apiServers }: ControlPlanePlan): Flag[] {
  const events = etcd.filter(({ cluster }) => cluster === "events").map(({ clientUrl }) => clientUrl);
  return [
    ...(events.length === 0 ? [] : [{ name: "etcd-servers-overrides", value: `/events#${events.join(";")}` }]),
    // Two API servers on one address would keep overwriting each other's port.
    ...(apiServers.some(({ number }) => number > 1) ? [{ name: "endpoint-reconciler-type", value: "none" }] : []),
  ];
}

/** Environment variable with the host's address in etcd's pod. */
const hostAddress = "HOST_IP";

function etcdDocument(settings: KubeadmSettings): Document {
  const tag = tagOf("etcd", settings);
  if (!settings.metrics) return { etcd: { local: { ...tag, extraArgs: etcdFlags(settings) } } };
  // kubeadm's probes use the first of the two addresses.
  const urls = ["127.0.0.1", `$(${hostAddress})`].map((host) => `http://${host}:${nodePorts.etcd}`).join(",");
  const extraArgs = [...etcdFlags(settings), { name: "listen-metrics-urls", value: urls }];
  const extraEnvs = [{ name: hostAddress, valueFrom: { fieldRef: { fieldPath: "status.hostIP" } } }];
  return { etcd: { local: { ...tag, extraArgs, extraEnvs } } };
}

function tagOf(image: "coredns" | "etcd", { imageTags }: KubeadmSettings): { readonly imageTag?: string } {
  const tag = imageTags?.[image];
  return tag === undefined ? {} : { imageTag: tag };
}

function nodeRegistration(settings: KubeadmSettings, host: PlannedHost): Document {
  return {
    name: host.name,
    criSocket,
    taints: host.role === "control-plane" && !host.schedulable ? [controlPlaneTaint] : [],
    kubeletExtraArgs: [
      { name: "node-ip", value: host.address },
      // The node stays tainted until the cloud controller manager has initialized it.
      ...(settings.cloudProvider === undefined ? [] : [{ name: "cloud-provider", value: "external" }]),
    ],
    // For a local cluster, CoreDNS's image may still be building.
    ignorePreflightErrors: [...settings.ignorePreflightErrors, ...(settings.local ? ["ImagePull"] : [])],
  };
}
