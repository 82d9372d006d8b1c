import { shippedRules } from "../../../components/monitoring/alert-rules.ts";
import { hostnamesOf } from "../../plan/ingress/index.ts";
import { ingressBackends } from "../../plan/monitoring/rules/index.ts";
import type { ScrapeJob } from "../../plan/monitoring/scrape/index.ts";
import {
  ownerJob,
  tenantRules,
  tenantsJob,
  withoutTenants,
  withoutUnusedMetrics,
} from "../../plan/monitoring/tenants/index.ts";
import type { StackContext } from "../context.ts";
import type { Platform } from "../platform.ts";

interface JobsAndRules {
  readonly jobs: readonly ScrapeJob[];
  readonly rules: Readonly<Record<string, string>>;
}

/** The jobs and rules of a Prometheus that exchanges series with that of its owner, or with those of its tenants. */
export function withFederation(
  { config, connections }: StackContext,
  { added = {} }: Platform,
  { jobs, rules }: JobsAndRules,
): JobsAndRules {
  const { forTenants, ofOwner } = config.monitoring;
  if (forTenants?.metrics === true) {
    const alerts = shippedRules().files.flatMap(({ text }) => text.match(/(?<=- alert: )\w+/g) ?? []);
    return { jobs: [...jobs, tenantsJob(forTenants, alerts)], rules: withoutTenants(rules) };
  }
  if (ofOwner?.metrics !== true) return { jobs, rules };
  const job = ownerJob(ofOwner, {
    namespaces: [...connections.places.map((role) => config.namespaces[role]), ...Object.keys(added)],
    backends: ingressBackends(config).map(({ backend }) => backend),
    hostnames: Object.values(config.services).flatMap(({ ingress }) => (ingress ? hostnamesOf(ingress) : [])),
  });
  return { jobs: [...withoutUnusedMetrics(jobs, rules), job], rules: tenantRules(rules) };
}
