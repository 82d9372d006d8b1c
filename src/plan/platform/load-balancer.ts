import type { ChartObject } from "../objects/index.ts";
import { type AddressRange, formatAddress, oneProblem, parseRange, type Problem, problemAt } from "../util/index.ts";
import { metallbChart } from "../enums/index.ts";
import type { ValueOf } from "../../config/schema/slice.ts";
import type { loadBalancerSchema } from "../../config/schema/load-balancer.ts";

const key = "quorum:loadBalancer";

/** `quorum:loadBalancer`: MetalLB in layer 2 mode. */
export type LoadBalancerSettings = ValueOf<typeof loadBalancerSchema>;

/** Settings of a control plane that have addresses, or decide which nodes announce those of Services. */
export type BalancedCluster =
  | { readonly mode: "existing" }
  | {
      readonly mode: "kubeadm";
      readonly local: boolean;
      readonly hosts: Readonly<
        Record<string, { readonly address: string; readonly role: string; readonly schedulable?: boolean | undefined }>
      >;
      readonly endpoint?: string | undefined;
      readonly balancer?: { readonly kind: string; readonly address?: string } | undefined;
      readonly network: { readonly podSubnet: string; readonly serviceSubnet: string };
    };

const overlaps = (a: AddressRange | undefined, b: AddressRange | undefined) =>
  a !== undefined && b !== undefined && a.first <= b.last && b.first <= a.last;

/** quorum's values of the chart. */
export function metallbValues(cluster: BalancedCluster): Readonly<Record<string, unknown>> {
  const hosts = cluster.mode === "kubeadm" ? Object.values(cluster.hosts) : [];
  const resources = { requests: { cpu: "10m", memory: "64Mi" }, limits: { memory: "256Mi" } };
  return {
    // It serves BGP only.
    frrk8s: { enabled: false },
    // The pool is applied together with the controller, whose webhook does not respond yet.
    crds: { validationFailurePolicy: "Ignore" },
    controller: { resources, priorityClassName: "system-cluster-critical" },
    speaker: {
      resources,
      priorityClassName: "system-node-critical",
      // kubeadm labels control-plane nodes as excluded from load balancers: without workers, no node would announce an address.
      ignoreExcludeLB: hosts.some(({ role, schedulable }) => role === "control-plane" && schedulable !== false),
    },
  };
}

/** The pool of addresses, and its announcement by ARP. */
export function metallbObjects({ addresses }: LoadBalancerSettings): ChartObject[] {
  const common = { apiVersion: "metallb.io/v1beta1", metadata: { name: "quorum", namespace: metallbChart.namespace } };
  // MetalLB accepts no single address.
  const ranges = addresses.flatMap((text) => parseRange(text) ?? []);
  const spec = {
    addresses: ranges.map(({ first, last }) => `${formatAddress(first)}-${formatAddress(last)}`),
    // Addresses that end in .0 or .255, which a CIDR may include: many routers drop their packets.
    avoidBuggyIPs: addresses.some((text) => text.includes("/") && !text.endsWith("/32")),
  };
  return [
    { ...common, kind: "IPAddressPool", spec },
    { ...common, kind: "L2Advertisement", spec: { ipAddressPools: [common.metadata.name] } },
  ];
}

/** Other stack settings that the load balancer is checked against. */
export interface LoadBalancerContext {
  readonly platform: "owned" | "shared";
  readonly controlPlane: BalancedCluster;
  /** Keys of `quorum:charts` and `quorum:manifests` that have the name of MetalLB's entry. */
  readonly namesakes: readonly string[];
  /** By key, the Services that are exposed. */
  readonly exposures: Readonly<
    Record<string, { readonly address?: string | undefined; readonly loadBalancerClass?: string | undefined }>
  >;
}

export function loadBalancerProblems(
  { addresses }: LoadBalancerSettings,
  { platform, controlPlane, namesakes, exposures }: LoadBalancerContext,
): Problem[] {
  if (platform === "shared")
    return oneProblem(key, {
      value: "set",
      rule: "MetalLB serves the whole cluster and quorum:platform is shared",
      fix: "remove it, or set quorum:platform to owned",
    });
  if (controlPlane.mode === "kubeadm" && controlPlane.local)
    return [
      problemAt(key, {
        value: "set",
        rule: "Services of local hosts are forwarded from this machine's ports",
        fix: "remove it",
      }),
    ];
  const taken = takenAddresses(controlPlane);
  return [
    ...namesakes.map((other) =>
      problemAt(other, { rule: `has the name of the chart that ${key} installs`, fix: "remove one of them" }),
    ),
    ...addresses.flatMap((text, index) => {
      const earlier = addresses.slice(0, index).map((address, at): Taken => [`${key}.addresses.${at}`, address]);
      return [...taken, ...earlier]
        .filter(([, other]) => overlaps(parseRange(text), parseRange(other)))
        .map(([otherKey, other]) =>
          problemAt(`${key}.addresses.${index}`, {
            value: text,
            rule: `it must not overlap ${other}, which is ${otherKey}`,
            fix: "set unused addresses of the nodes' network",
          }),
        );
    }),
    ...Object.entries(exposures).flatMap(([at, { address, loadBalancerClass }]) =>
      address === undefined ||
      loadBalancerClass !== undefined ||
      addresses.some((text) => overlaps(parseRange(text), parseRange(address)))
        ? []
        : oneProblem(`${at}.address`, {
            value: address,
            rule: `it must be in ${key}.addresses (${addresses.join(", ")})`,
            fix: "add it there, or set one of those",
          }),
    ),
  ];
}

type Taken = readonly [key: string, addresses: string];

function takenAddresses(cluster: BalancedCluster): Taken[] {
  if (cluster.mode === "existing") return [];
  const { hosts, balancer, endpoint, network } = cluster;
  const at = "quorum:controlPlane";
  const api: Taken =
    balancer?.address === undefined
      ? [`${at}.endpoint`, endpoint?.split(":")[0] ?? ""]
      : [`${at}.balancer.address`, balancer.address];
  return [
    ...Object.entries(hosts).map(([name, { address }]): Taken => [`${at}.hosts.${name}.address`, address]),
    api,
    [`${at}.network.podSubnet`, network.podSubnet],
    [`${at}.network.serviceSubnet`, network.serviceSubnet],
  ];
}
