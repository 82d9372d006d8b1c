import type { Config } from "../../../src/config/parse.ts";

/** A component whose series come from a file, because the stack or its machine does not have it. */
export interface AbsentPart {
  /** Name of its file under `series/`. */
  readonly name: string;
  /** Why it is absent; undefined if it runs, in which case its series must be real. */
  readonly reason: (config: Config) => string | undefined;
}

/** The complete list: anything else is verified against running components, or not at all. */
export const writtenParts: readonly AbsentPart[] = [
  {
    name: "loki",
    reason: ({ monitoring }) => (monitoring.loki.enabled ? undefined : "the stack keeps its logs in VictoriaLogs"),
  },
  {
    name: "traefik",
    reason: ({ ingress }) =>
      ingress.controller === "traefik" ? undefined : "the stack has no ingress controller of its own",
  },
  {
    name: "backups",
    reason: ({ backup }) => (backup === undefined ? "the stack backs nothing up" : undefined),
  },
  {
    name: "databases",
    reason: ({ exporters }) => (exporters?.databases.length ? undefined : "the stack has no database"),
  },
  { name: "public-checks", reason: () => "local hosts have no public URL" },
  {
    name: "shared-release",
    reason: ({ platform }) => (platform === "owned" ? "the stack publishes its release on its namespace" : undefined),
  },
  {
    name: "etcd-peers",
    reason: ({ controlPlane }) =>
      controlPlane.mode === "kubeadm" && Object.keys(controlPlane.hosts).length === 1
        ? "the only member of etcd has no peer"
        : undefined,
  },
  {
    name: "balancer",
    reason: ({ controlPlane }) =>
      controlPlane.mode === "kubeadm" && controlPlane.balancer?.kind === "haproxy"
        ? undefined
        : "the control plane has no HAProxy of its own",
  },
  {
    name: "alertmanager-peers",
    reason: ({ monitoring }) =>
      monitoring.alertmanager.replicas === 1 ? "the only member of Alertmanager has no other" : undefined,
  },
  { name: "istio", reason: () => "no stack has a mesh yet" },
  { name: "cert-manager", reason: () => "a stack uses cert-manager where it is, and brings none" },
];

/** Series that a component exposes only on an event or a failure. Alerts can use them; they do not verify a panel. */
export const eventSeries = "events";
