import type { ScrapeInputs } from "../../../src/plan/monitoring/scrape/scrape-jobs.ts";
import type { SizingInputs } from "../../../src/plan/monitoring/sizing/sizing.ts";

type Needs = ScrapeInputs & SizingInputs;

import { everyPart } from "../../support/monitoring-settings.ts";

export const resources = { cpuMillis: 100, memoryMiB: 128, ephemeralMiB: 256 };
const part = { enabled: false, cpuMillis: 0, memoryMiB: 0 };

export const namespaces: Needs["namespaces"] = {
  apps: "shop",
  monitoring: "watch",
  agents: "watch-agents",
  ingress: "doors",
  registry: "registry",
  ui: "ui",
  mesh: "mesh",
  meshAgents: "mesh-agents",
  appsBaseline: "shop-baseline",
  appsPrivileged: "shop-privileged",
};

/** A stack with one service and only Prometheus, plus a test's own settings. */
export function needs(more: Partial<Needs> = {}, parts: Partial<Needs["monitoring"]> = {}): Needs {
  return {
    platform: "owned",
    namespaces,
    services: {
      web: { kind: "Deployment", replicas: 2, volumes: {}, scrape: true, type: "business", resources },
    },
    jobs: {},
    ingress: { controller: "existing" },
    controlPlane: {
      mode: "kubeadm",
      metrics: true,
      kubelet: {},
      hosts: { a: { role: "control-plane" } },
    },
    ...more,
    monitoring: {
      ...everyPart(part),
      prometheus: {
        enabled: true,
        replicas: 1,
        retentionDays: 15,
        storageGiB: 10,
        scrapeIntervalSeconds: 15,
        cpuMillis: 100,
        memoryMiB: 512,
      },
      metricsServer: { kubeletInsecureTls: false },
      ...parts,
    },
  };
}

/** Every possible component. */
export const allParts: Partial<Needs["monitoring"]> = Object.fromEntries(
  Object.entries(everyPart({ ...part, enabled: true })).filter(
    ([name]) => !["prometheus", "metricsServer"].includes(name),
  ),
);
