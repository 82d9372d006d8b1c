import {
  apiInstances,
  type ControlPlaneLayout,
  type ControlPlaneTarget,
  etcdMembers,
  etcdModeOf,
  type KubeadmSettings,
  assignComponents,
} from "../layout/index.ts";
import { balancerMetricsPort, planBalancer } from "./balancer.ts";

/** Static pods of an API server, its controller manager and its scheduler. */
const setPods = {
  api: "kube-apiserver",
  controllerManager: "kube-controller-manager",
  scheduler: "kube-scheduler",
} as const;
/** Each etcd cluster has its own job, so that members and quorum are counted separately. */
export const eventsJob = "etcd-events";
export const balancerJob = "haproxy";

export function controlPlaneLayout(settings: KubeadmSettings): ControlPlaneLayout {
  const placements = assignComponents(settings);
  const members = etcdMembers(settings, placements);
  const of = (cluster: "main" | "events"): ControlPlaneTarget[] =>
    members
      .filter((member) => member.cluster === cluster)
      .map(({ address, ports, host, pod }) => ({
        address: `${address}:${ports.metrics}`,
        node: host,
        pod: `${pod}-${host}`,
      }));
  const external = etcdModeOf(placements) === "external";
  const instances = apiInstances(settings, placements);
  const several = instances.some(({ number }) => number > 1);
  const sets = (["api", "controllerManager", "scheduler"] as const).map((part) => [
    part === "api" ? "apiserver" : setPods[part],
    instances.map(({ address, ports, host, number }) => ({
      address: `${address}:${ports[part]}`,
      node: host,
      pod: `${setPods[part]}${number === 1 ? "" : number}-${host}`,
    })),
  ]) satisfies (readonly [string, ControlPlaneTarget[]])[];
  const balancer = settings.balancer?.kind === "haproxy" ? [settings.balancer.port] : [];
  const planned = planBalancer(settings, placements);
  return {
    targets: {
      ...(external ? { etcd: of("main") } : {}),
      ...(settings.etcd.events === "own" ? { [eventsJob]: of("events") } : {}),
      ...(several ? Object.fromEntries(sets) : {}),
      ...(planned?.metrics === true
        ? {
            [balancerJob]: planned.hosts.map(({ name, address }) => ({
              address: `${address}:${balancerMetricsPort}`,
              node: name,
              pod: `haproxy-${name}`,
            })),
          }
        : {}),
    },
    apiPorts: several ? [...instances.map(({ ports: { api } }) => api), ...balancer] : [],
  };
}

/** Adds the details of the control plane's layout that pod labels do not show. */
export function withLayout<
  Settings extends {
    readonly controlPlane: { readonly mode: "existing" } | ({ readonly mode: "kubeadm" } & KubeadmSettings);
  },
>(settings: Settings): Settings & { readonly controlPlane: { readonly layout?: ControlPlaneLayout } } {
  const { controlPlane } = settings;
  if (controlPlane.mode === "existing") return settings;
  return { ...settings, controlPlane: { ...controlPlane, layout: controlPlaneLayout(controlPlane) } };
}
