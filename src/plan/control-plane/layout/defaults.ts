import type { KubeadmSettings } from "./host-settings.ts";

/** Default settings of a control plane, the same as in a stack file. */
export const kubeadmDefaults = {
  local: false,
  goal: "minimal",
  metrics: true,
  etcd: { events: "shared", quotaMiB: 2048, roundTripMillis: 10 },
  network: { podSubnet: "10.244.0.0/16", serviceSubnet: "10.96.0.0/16", plugin: "routed" },
  kubelet: {},
  kubeProxy: {},
  ignorePreflightErrors: [],
  certSans: [],
  encryption: { provider: "secretbox", resources: ["secrets"], keyGeneration: 1 },
  audit: { enabled: true, maxAgeDays: 30, maxBackups: 10, maxSizeMiB: 100 },
  issuers: {},
  apiServer: {},
  flags: { apiServer: {}, controllerManager: {}, scheduler: {}, etcd: {} },
  certificates: { days: 365, authorityDays: 3650 },
} satisfies Partial<KubeadmSettings>;
