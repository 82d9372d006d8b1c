import { parse, stringify } from "yaml";
import type { LiveConfigMap } from "../../src/plan/cluster/index.ts";
import { withoutKeys } from "../../src/plan/util/index.ts";
import { type Cluster, namespace, scrapedNamespaces } from "./monitoring-cluster.ts";

/** Name of the baseline Prometheus. */
export const peer = "bench-prometheus";
/** Label of all its objects. */
export const peerLabel = "quorum.dev/bench-peer";
const peerLabels = { [peerLabel]: "true" };
/** Pods that are started in a separate namespace to measure the cost per pod. */
export const morePods = 20;
export const podsNamespace = "bench-pods";

/** The stack's namespaces deny all connections that its plan does not have. */
function peerPolicies(): object[] {
  const podSelector = { matchLabels: peerLabels };
  const policy = (name: string, inNamespace: string, spec: object) => ({
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: { name, namespace: inNamespace, labels: peerLabels },
    spec,
  });
  const from = [{ namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } }, podSelector }];
  return [
    policy(peer, namespace, { podSelector, ingress: [{ ports: [{ port: 9090 }] }], egress: [{}] }),
    ...scrapedNamespaces.map((each) => policy(`from-${peer}`, each, { podSelector: {}, ingress: [{ from }] })),
  ];
}

/** A Prometheus with the same scrape jobs as the stack's, but with all series and without rules. */
export async function peerObjects(cluster: Cluster): Promise<object> {
  const { spec } = await cluster.get<ServerPod>("pod", "prometheus-0", "--namespace", namespace);
  const [server] = spec.containers.filter(({ name }) => name === "prometheus");
  const { data = {} } = await cluster.get<LiveConfigMap>("configmap", "prometheus-config", "--namespace", namespace);
  const { global, scrape_configs } = parse(data["prometheus.yml"] ?? "") as {
    global: { scrape_interval: string };
    scrape_configs: Record<string, unknown>[];
  };
  const bare = scrape_configs.map((job) => withoutKeys(job, "metric_relabel_configs", "sample_limit"));
  const self = { job_name: "self", static_configs: [{ targets: ["localhost:9090"] }] };
  // Only the interval: the stack's limits would reject targets with all of their series.
  const { scrape_interval } = global;
  const config = stringify({ global: { scrape_interval }, scrape_configs: [...bare, self] });
  const metadata = { name: peer, namespace, labels: peerLabels };
  return {
    apiVersion: "v1",
    kind: "List",
    items: [
      ...peerPolicies(),
      { apiVersion: "v1", kind: "ConfigMap", metadata, data: { "prometheus.yml": config } },
      {
        apiVersion: "v1",
        kind: "Pod",
        metadata,
        spec: {
          serviceAccountName: spec.serviceAccountName,
          // The token is for service discovery; the ServiceAccount does not mount it by default.
          automountServiceAccountToken: true,
          securityContext: spec.securityContext,
          containers: [
            {
              name: peer,
              image: server?.image,
              args: ["--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/prometheus"],
              securityContext: server?.securityContext,
              resources: {
                requests: { cpu: "10m", memory: "128Mi", "ephemeral-storage": "64Mi" },
                limits: { cpu: "1", memory: "2Gi", "ephemeral-storage": "1Gi" },
              },
              readinessProbe: { httpGet: { path: "/-/ready", port: 9090 } },
              volumeMounts: [
                { name: "config", mountPath: "/etc/prometheus" },
                { name: "data", mountPath: "/prometheus" },
              ],
            },
          ],
          volumes: [
            { name: "config", configMap: { name: peer } },
            { name: "data", emptyDir: {} },
          ],
        },
      },
    ],
  };
}

interface ServerPod {
  readonly spec: {
    readonly serviceAccountName: string;
    readonly securityContext: object;
    readonly containers: readonly { readonly name: string; readonly image: string; readonly securityContext: object }[];
  };
}

/** The pause image, which every node has. */
export async function pauseImage(cluster: Cluster): Promise<string> {
  const { items } = await cluster.get<{ items: { status: { images: { names: string[] }[] } }[] }>("nodes");
  const names = items.flatMap(({ status }) => status.images.flatMap((image) => image.names));
  return names.find((name) => /\/pause[:@]/.test(name)) ?? "registry.k8s.io/pause:3.10.2";
}

export function podObjects(image: string): object {
  const labels = { app: podsNamespace };
  const resources = { requests: { cpu: "1m", memory: "4Mi" }, limits: { cpu: "10m", memory: "16Mi" } };
  const template = { metadata: { labels }, spec: { containers: [{ name: "pause", image, resources }] } };
  return {
    apiVersion: "v1",
    kind: "List",
    items: [
      { apiVersion: "v1", kind: "Namespace", metadata: { name: podsNamespace } },
      {
        apiVersion: "apps/v1",
        kind: "Deployment",
        metadata: { name: "pods", namespace: podsNamespace },
        spec: { replicas: morePods, selector: { matchLabels: labels }, template },
      },
    ],
  };
}
