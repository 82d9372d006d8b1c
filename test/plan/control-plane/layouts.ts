import type { HostSettings, KubeadmSettings } from "../../../src/plan/control-plane/layout/host-settings.ts";
import { settings } from "./settings.ts";

type Hosts = Record<string, Partial<HostSettings>>;

/** Hosts are control-plane hosts unless their role is set. */
export function layout(hosts: Hosts, more: Partial<KubeadmSettings> = {}): KubeadmSettings {
  const placed = Object.entries(hosts).map(([name, host], index): [string, HostSettings] => [
    name,
    { address: `192.0.2.${index + 1}`, role: "control-plane", ...host },
  ]);
  return settings({ hosts: Object.fromEntries(placed), endpoint: "k8s.example.com:8443", metrics: true, ...more });
}

export const redundant = { goal: "control-plane-redundancy" as const };
export const ownEvents = { etcd: { ...settings().etcd, events: "own" as const } };
export const haproxy = {
  balancer: { kind: "haproxy" as const, address: "192.0.2.200", port: 8443 },
  endpoint: undefined,
};
export const etcd = { role: "etcd" as const };

/** Every kind of layout that kubeadm cannot create by itself. */
export const layouts: [string, KubeadmSettings][] = [
  ["one host with a redundant control plane", layout({ a: {} }, { ...redundant, ...haproxy })],
  ["two hosts with one", layout({ a: {}, b: { reliability: 80 } }, redundant)],
  ["etcd on hosts of its own", layout({ a: {}, b: {}, e1: etcd, e2: etcd, e3: etcd })],
  ["events beside", layout({ a: {}, b: {}, c: {} }, ownEvents)],
  [
    "events on hosts of their own",
    layout({ a: {}, b: {}, c: {}, v1: { role: "events" }, v2: { role: "events" }, v3: { role: "events" } }, ownEvents),
  ],
  [
    "two members on each of two hosts of three",
    layout({ a: { etcdMembers: 2 }, b: { etcdMembers: 2 }, c: { etcdMembers: 1 } }),
  ],
];
