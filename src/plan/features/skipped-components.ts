import { calledService } from "../calls/index.ts";
import type { Skipped } from "./features.ts";
import { scrapesGateway } from "../monitoring/existing/index.ts";
import { list } from "../util/index.ts";
import {
  type MonitoringImages,
  type PartName,
  partsBehindSignIn,
  type Present,
  type ReachedPart,
  reachedParts,
  rows,
  settingsOf,
  signInProxyImages,
  titleOf,
  withParts,
} from "../catalog/index.ts";

/** Context for skipping components. */
interface SkipContext {
  /** Whether a requested component is kept; records the reason if it is not. */
  readonly keep: (isNeeded: boolean, name: string, images: readonly string[]) => boolean;
  readonly skipped: Skipped[];
  /** Whether volumes can be provisioned in this environment. */
  readonly volumes: boolean;
  /** Whether the ingress controller for the components is skipped. */
  readonly unserved: boolean;
}

/** The monitoring without components whose image or volume is unavailable here, and without those that depend on them. */
export function withoutParts<Monitoring extends MonitoringImages>(
  monitoring: Monitoring,
  { keep, skipped, volumes, unserved }: SkipContext,
): Monitoring {
  const isIn = (all: MonitoringImages, name: PartName) => settingsOf<Present, PartName>(name, all).enabled;
  const stocked = withParts(monitoring, (name) => {
    const { images, defaults } = rows[name];
    if (!keep(isIn(monitoring, name), titleOf(name), images)) return false;
    if (volumes || defaults?.storageGiB === undefined) return true;
    skipped.push({ name: titleOf(name), reason: "its volume needs local-path-provisioner, which is skipped" });
    return false;
  });
  const takes = (sink: PartName) => isIn(stocked, sink) || (sink === "prometheus" && scrapesGateway(stocked));
  // Collectors of logs or traces may now have no destination.
  const remaining = withParts(stocked, (name) => {
    const { sendsTo } = rows[name];
    if (!isIn(stocked, name)) return false;
    if (sendsTo === undefined || sendsTo.some(takes)) return true;
    const missingSinks = sendsTo.filter((sink) => isIn(monitoring, sink)).map(titleOf);
    if (missingSinks.length > 0)
      skipped.push({
        name: titleOf(name),
        reason: `${list(missingSinks)} ${missingSinks.length === 1 ? "is" : "are"} left out`,
      });
    return false;
  });
  if (unserved) return withoutIngress(remaining, reachedParts, "the ingress controller is skipped", skipped);
  const proxied = partsBehindSignIn(remaining);
  if (proxied.length === 0 || keep(true, "sign-in proxy", signInProxyImages)) return remaining;
  // Without the sign-in proxy, these components would be open to everyone.
  return withoutIngress(remaining, proxied, "the sign-in proxy is skipped", skipped);
}

function withoutIngress<Monitoring extends MonitoringImages>(
  monitoring: Monitoring,
  names: readonly ReachedPart[],
  reason: string,
  skipped: Skipped[],
): Monitoring {
  const all: MonitoringImages = monitoring;
  const lost = names.filter((name) => all[name].enabled && all[name].ingress !== undefined);
  skipped.push(...lost.map((name) => ({ name: `ingress of ${name}`, reason })));
  return {
    ...monitoring,
    ...Object.fromEntries(lost.map((name) => [name, { ...monitoring[name], ingress: undefined }])),
  };
}

interface Target {
  readonly call?: string | undefined;
}

/** Alertmanager settings that call services of the stack. */
interface Calling {
  readonly enabled: boolean;
  readonly receivers?: Readonly<Record<string, { readonly webhook?: Target | undefined }>> | undefined;
  readonly deadMansSwitch?: Target | undefined;
}

/** An Alertmanager without the receivers whose service is skipped; records each of them. */
export function withoutCalls<Alertmanager extends Calling>(
  alertmanager: Alertmanager,
  services: ReadonlyMap<string, unknown>,
  skipped: Skipped[],
): Alertmanager {
  const stays = (name: string, { call }: Target = {}) => {
    const callee = call === undefined ? undefined : calledService(call);
    if (callee === undefined || !services.has(callee)) return true;
    skipped.push({ name, reason: `service ${callee} is skipped` });
    return false;
  };
  const { receivers, deadMansSwitch } = alertmanager;
  if (!alertmanager.enabled) return alertmanager;
  return {
    ...alertmanager,
    ...(receivers && {
      receivers: Object.fromEntries(
        Object.entries(receivers).filter(([name, { webhook }]) => stays(`alerts to ${name}`, webhook)),
      ),
    }),
    ...(deadMansSwitch && !stays("dead man's switch", deadMansSwitch) && { deadMansSwitch: undefined }),
  };
}
