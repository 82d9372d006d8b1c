import {
  adminKubeconfig,
  type ApiInstance,
  type ControlPlanePlan,
  hostDirectory,
  manifests,
  nodeSeconds,
  type PlannedHost,
} from "../layout/index.ts";
import { hasOwnEvents, healthPath } from "./events-probes.ts";
import { shellQuote, shellText } from "../../util/index.ts";
import { staticPodFunctions } from "./static-pods.ts";

/** A component that kubeadm creates: its static pod, and its kubeconfig if it has one. */
interface Part {
  readonly port: keyof ApiInstance["ports"];
  readonly pod: string;
  readonly kubeconfig?: string;
}

const parts: readonly Part[] = [
  { port: "api", pod: "kube-apiserver" },
  { port: "controllerManager", pod: "kube-controller-manager", kubeconfig: "controller-manager" },
  { port: "scheduler", pod: "kube-scheduler", kubeconfig: "scheduler" },
];

const directory = `${hostDirectory}/second-set`;

/**
 * Lines that create a host's additional API servers, controller managers and schedulers, or update them to match the
 * first, which kubeadm created: the same static pods with other ports and names. Run them whenever kubeadm has written
 * its manifests or kubeconfigs. They restart one pod at a time, once the others of its kind are ready.
 *
 * Their pods have separate labels too: kubeadm fails if two pods on a node have its label. The controller managers and
 * the schedulers elect a leader among themselves; each uses the API server of its own set.
 *
 * @param restart whether the pods restart even if their manifests are unchanged, as after a renewal of certificates
 */
export function secondSetLines(plan: ControlPlanePlan, host: PlannedHost, restart = false): string[] {
  const [first, ...extra] = plan.apiServers.filter((instance) => instance.host === host.name);
  if (first === undefined || extra.length === 0) return [];
  return [
    staticPodFunctions(host),
    shellText("hosts/second-set.sh", {
      host: host.name,
      address: host.address,
      folder: directory,
      nodeSeconds,
      port: first.ports.api,
      readyPath: healthPath("/readyz", hasOwnEvents(plan)),
      differs: restart ? "true" : `! cmp -s ${directory}/$1.yaml ${manifests}/$1.yaml`,
    }),
    ...extra.flatMap((instance) => [
      ...parts.flatMap((part) => partLines(part, first, instance)),
      `wait_for ${nodeSeconds} api_ready ${instance.ports.api} || fail "API server ${instance.number} of ${host.name} is not ready; check its log on ${host.address}"`,
    ]),
  ];
}

function partLines({ port, pod, kubeconfig }: Part, first: ApiInstance, instance: ApiInstance): string[] {
  const name = `${pod}${instance.number}`;
  const [from, to] = [first.ports[port], instance.ports[port]];
  const manifestFile = `${directory}/${name}.yaml`;
  const edits = [
    `s/^  name: ${pod}$/  name: ${name}/`,
    `s/^    component: ${pod}$/    component: ${name}/`,
    `s/\\b${from}\\b/${to}/g`,
    // Two API servers that write one audit log would corrupt each other's lines.
    `s|^\\( *- --audit-log-path=.*\\)\\.log$|\\1-${instance.number}.log|`,
  ];
  if (kubeconfig === undefined)
    return [
      `sed ${edits.map((edit) => `-e '${edit}'`).join(" ")} ${manifests}/${pod}.yaml > ${manifestFile}`,
      `follow ${name} ${to}`,
    ];
  const [theirs, own] = [`/etc/kubernetes/${kubeconfig}.conf`, `/etc/kubernetes/${kubeconfig}${instance.number}.conf`];
  edits.push(
    `s|${theirs.replaceAll(".", "\\.")}|${own}|g`,
    // kubeadm leaves these ports to their defaults.
    `s/^\\( *\\)- --leader-elect=true$/&\\n\\1- --secure-port=${to}/`,
  );
  return [
    `sed 's|^\\( *server: .*\\):${first.ports.api}$|\\1:${instance.ports.api}|' ${theirs} | put ${own} 600`,
    `sed ${edits.map((edit) => `-e '${edit}'`).join(" ")} ${manifests}/${pod}.yaml > ${manifestFile}`,
    `follow ${name} ${to}`,
  ];
}

/**
 * Lines that tell pods of the cluster the address of its API, on a host with several API servers: each would advertise
 * only itself, with the same address and another port. Pods use the HAProxy of the host, which skips API servers that
 * are not ready; with an external load balancer, of which only the name is known, they use each API server in turn.
 */
export function apiEndpointLines(plan: ControlPlanePlan, host: PlannedHost): string[] {
  const own = plan.apiServers.filter((instance) => instance.host === host.name);
  if (own.length < 2) return [];
  const ports = plan.balancer?.kind === "haproxy" ? [plan.balancer.port] : own.map(({ ports: { api } }) => api);
  const named = (name: string, labels: object) => ({ metadata: { name, namespace: "default", labels } });
  const at = (port: number) => [{ name: "https", port, protocol: "TCP" }];
  const slices = ports.map((port, index) => ({
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    ...named(index === 0 ? "kubernetes" : `kubernetes-${index + 1}`, { "kubernetes.io/service-name": "kubernetes" }),
    addressType: "IPv4",
    endpoints: [{ addresses: [host.address], conditions: { ready: true } }],
    ports: at(port),
  }));
  const endpoints = {
    apiVersion: "v1",
    kind: "Endpoints",
    // The label that Kubernetes itself sets, so that no additional EndpointSlice is mirrored from it.
    ...named("kubernetes", { "endpointslice.kubernetes.io/skip-mirror": "true" }),
    subsets: ports.map((port) => ({ addresses: [{ ip: host.address }], ports: at(port) })),
  };
  const list = JSON.stringify({ apiVersion: "v1", kind: "List", items: [...slices, endpoints] });
  return [
    `echo ${shellQuote(list)} | kubectl --kubeconfig ${adminKubeconfig} apply --server-side --force-conflicts --field-manager quorum -f - >&2`,
  ];
}
