import { type OfferedMonitoring, serves, type SharedMonitoring } from "../plan/catalog/index.ts";
import { offerOf, offersPlatform } from "../plan/platform/index.ts";
import { accessPoints } from "../plan/urls/index.ts";
import { isMapping, mapOf } from "../plan/util/index.ts";
import type { Config } from "./parse.ts";
import type { DetectedCluster } from "../plan/monitoring/scrape/index.ts";
import { sharedPages } from "../plan/enums/index.ts";

/** Enough for the default retention of 13,000 series. */
const tenantStorageGiB = 2;

/** `quorum:monitoring` as it is written, with the defaults of `fromOwner`. An ephemeral stack then has no component at all. */
export function withOwnerDefaults(
  written: unknown,
  offered: OfferedMonitoring | undefined,
  isEphemeral: boolean,
): unknown {
  const given = mapOf(written);
  if (given["fromOwner"] !== true) return written;
  if (isEphemeral) return { fromOwner: true, prometheus: { enabled: false }, alertmanager: { unattended: true } };
  const part = (name: string, defaults: object): object => {
    const own = given[name] ?? {};
    return { [name]: isMapping(own) ? { ...defaults, ...own } : own };
  };
  return {
    ...given,
    ...part("prometheus", { storageGiB: tenantStorageGiB }),
    ...(offered?.metrics === true && {
      ...part("kubeStateMetrics", { enabled: false }),
      // Each Prometheus verifies the other with its own CA.
      ...(offered.issuer !== undefined && part("tls", { issuer: offered.issuer })),
    }),
  };
}

/** The cluster's add-ons describe all stacks, so a tenant gets its share of their series from the owner. */
export function withoutOwnerTargets(
  found: DetectedCluster | undefined,
  { fromOwner, prometheus }: Config["monitoring"],
): DetectedCluster | undefined {
  if (found === undefined || fromOwner !== true) return found;
  return {
    ...found,
    scrape: found.scrape.filter(({ pods }) => prometheus.serviceMonitors.includes(pods?.namespace ?? "")),
  };
}

/** Adds what a stack uses of its owner's monitoring, or what it offers to its tenants. */
export function withSharedMonitoring(config: Config): Config {
  const shared = (more: SharedMonitoring): Config => ({ ...config, monitoring: { ...config.monitoring, ...more } });
  if (offersPlatform(config)) return shared({ forTenants: offeredBy(config) });
  if (config.monitoring.fromOwner !== true) return config;
  const ofOwner = offerOf(config)?.monitoring;
  if (ofOwner !== undefined) return shared({ ofOwner });
  const warning =
    "quorum:monitoring.fromOwner is true, but the cluster's record has no monitoring of an owner, so the stack has no stored logs and no dashboards; run the owner's up, and then npx quorum inspect for this stack";
  return { ...config, warnings: [...config.warnings, warning] };
}

function offeredBy(config: Config): OfferedMonitoring {
  const { monitoring, namespaces } = config;
  const store = (["victoriaLogs", "loki"] as const).find((name) => monitoring[name].enabled);
  const points = accessPoints({ ...config, services: {} }, "");
  return {
    namespace: namespaces.monitoring,
    ...(monitoring.prometheus.enabled && monitoring.kubeStateMetrics.enabled && { metrics: true }),
    ...(store !== undefined && monitoring.collector.agent.enabled && { logs: { store } }),
    ...(monitoring.tls && { issuer: monitoring.tls.issuer }),
    pages: sharedPages
      .filter((name) => monitoring[name].enabled)
      .map((name) => {
        const url = points.find((point) => point.name === name)?.url;
        const hasTls = name !== "dashboards" && serves(name, monitoring);
        return { name, ...(url !== undefined && { url }), ...(hasTls && { tls: true }) };
      }),
  };
}
