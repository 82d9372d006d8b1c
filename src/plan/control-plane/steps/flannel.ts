import {
  hostDirectory,
  nodeSeconds,
  podPullFunctions,
  type PlannedHost,
  type StepContext,
  vxlanPort,
} from "../layout/index.ts";
import { toYaml } from "../hardening/index.ts";
import { putFile, shellQuote } from "../../util/index.ts";

/** Label of the nodes that have their pod range: flanneld exits on any other. */
const nodeSelector = { "quorum.dev/pod-network": "flannel" };

/**
 * On the first host: starts flannel on a node, and waits for it. It belongs to the cluster as kube-proxy does, so `down` keeps it. It
 * only routes between nodes: links of pods and NAT are those of the plugin `routed`.
 */
export function flannelLines({ settings, plan, images }: StepContext, { name, podSubnet }: PlannedHost): string[] {
  if (settings.network.plugin !== "flannel") return [];
  const image = images?.["flannel"];
  if (image === undefined) throw new Error("network.plugin is flannel, but images has no reference for it; add one");
  const file = `${hostDirectory}/flannel.yaml`;
  const patch = { metadata: { labels: nodeSelector }, spec: { podCIDR: podSubnet } };
  return [
    ...(name === plan.first.name
      ? [
          putFile(file, "600", toYaml(flannelObjects(image, plan.network.podSubnet))),
          `kubectl apply --server-side --force-conflicts --field-manager=quorum-hosts -f ${file} >&2`,
        ]
      : []),
    `kubectl patch node ${name} -p ${shellQuote(JSON.stringify(patch))} >&2`,
    podPullFunctions,
    `despite_pulls ,spec.nodeName=${name} kubectl wait --for=condition=NetworkUnavailable=false node/${name} --timeout=${nodeSeconds}s >&2 || { kubectl -n kube-system logs -l app=flannel >&2 || true; fail "flannel does not start on ${name}; its log is above"; }`,
  ];
}

function flannelObjects(image: string, podSubnet: string): Record<string, unknown>[] {
  const labels = { app: "flannel" };
  const account = { name: "flannel", namespace: "kube-system" };
  const metadata = { ...account, labels };
  const rbac = { apiVersion: "rbac.authorization.k8s.io/v1", metadata: { name: "quorum-flannel", labels } };
  const rules = [
    { apiGroups: [""], resources: ["nodes"], verbs: ["get", "list", "watch"] },
    { apiGroups: [""], resources: ["nodes/status"], verbs: ["patch"] },
  ];
  const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: rbac.metadata.name };
  const config = { Network: podSubnet, Backend: { Type: "vxlan", Port: vxlanPort } };
  const spec = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: flannelPod(image) } };
  return [
    { apiVersion: "v1", kind: "ServiceAccount", metadata },
    { ...rbac, kind: "ClusterRole", rules },
    { ...rbac, kind: "ClusterRoleBinding", roleRef, subjects: [{ kind: "ServiceAccount", ...account }] },
    { apiVersion: "v1", kind: "ConfigMap", metadata, data: { "net-conf.json": JSON.stringify(config) } },
    { apiVersion: "apps/v1", kind: "DaemonSet", metadata, spec },
  ];
}

function flannelPod(image: string): Record<string, unknown> {
  const health = { host: "127.0.0.1", port: 10_245 };
  const field = (name: string, fieldPath: string) => ({ name, valueFrom: { fieldRef: { fieldPath } } });
  const container = {
    name: "flannel",
    image,
    command: ["/opt/bin/flanneld"],
    args: [
      ...["--kube-subnet-mgr", "--iface=$(HOST_IP)", "--iptables-forward-rules=false"],
      ...[`--healthz-ip=${health.host}`, `--healthz-port=${health.port}`],
    ],
    env: [field("NODE_NAME", "spec.nodeName"), field("HOST_IP", "status.hostIP")],
    readinessProbe: { httpGet: { ...health, path: "/readyz" }, timeoutSeconds: 3 },
    resources: { requests: { cpu: "20m", memory: "50Mi" } },
    securityContext: {
      allowPrivilegeEscalation: false,
      capabilities: { drop: ["ALL"], add: ["NET_ADMIN", "NET_RAW"] },
    },
    volumeMounts: [{ name: "config", mountPath: "/etc/kube-flannel" }],
  };
  return {
    serviceAccountName: "flannel",
    hostNetwork: true,
    priorityClassName: "system-node-critical",
    nodeSelector,
    tolerations: [{ operator: "Exists" }],
    containers: [container],
    volumes: [{ name: "config", configMap: { name: "flannel" } }],
  };
}
