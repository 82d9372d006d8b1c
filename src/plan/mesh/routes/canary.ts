import { slugOf, versionedName } from "../../services/index.ts";
import { gatewayRouteName } from "./gateway-routes.ts";
import { grpcFailures } from "../../catalog/index.ts";
import { gatewayApi, networking } from "./mesh-object.ts";
import { canaryPercent } from "./shares.ts";
import type { CanarySettings, TrafficService } from "./traffic-settings.ts";

/** A canary whose step is to be evaluated. */
export interface Canary {
  readonly service: string;
  readonly settings: CanarySettings;
  /** The object in the cluster that has the new version's current weight. */
  readonly route: { readonly apiVersion: string; readonly kind: string; readonly name: string };
}

/** Metrics of some versions of a service over a time window. */
export interface CanaryMetrics {
  readonly requests: number;
  /** Responses of 500 and above, and equivalent gRPC status codes, as a percentage of the requests. */
  readonly errorPercent: number;
  /** 95th percentile; undefined without measurements. */
  readonly p95Seconds: number | undefined;
}

export interface Verdict {
  readonly allowed: boolean;
  /** The decision, then the numbers that it comes from. */
  readonly lines: readonly string[];
}

/** The canaries of a stack that `up` evaluates. */
export function analyzedCanaries(services: Readonly<Record<string, TrafficService>>): Canary[] {
  return Object.entries(services).flatMap(([service, { canary, route }]) => {
    if (!(canary?.judged ?? false) || canary === undefined) return [];
    const object =
      route?.api === "gateway"
        ? { apiVersion: gatewayApi, kind: "HTTPRoute", name: gatewayRouteName(service) }
        : { apiVersion: networking, kind: "VirtualService", name: service };
    return [{ service, settings: canary, route: object }];
  });
}

interface LiveRoute {
  readonly spec?: {
    readonly http?: readonly {
      readonly name?: string;
      readonly match?: unknown;
      readonly route?: readonly {
        readonly destination?: { readonly host?: string; readonly subset?: string };
        readonly weight?: number;
      }[];
    }[];
    readonly rules?: readonly {
      readonly matches?: unknown;
      readonly backendRefs?: readonly { readonly name?: string; readonly weight?: number }[];
    }[];
  };
}

/**
 * The current share of the new version, in percent.
 *
 * @param live the route in the cluster; undefined: it does not exist yet
 */
export function livePercent({ service, settings }: Canary, live: LiveRoute | undefined): number {
  const istio = live?.spec?.http?.find(({ name, match }) => name === "default" || match === undefined)?.route;
  const ownService = versionedName(service, settings.to);
  if (istio !== undefined) {
    const mine = istio.find(
      ({ destination: { host = "", subset } = {} }) =>
        subset === slugOf(settings.to) || host.startsWith(`${ownService}.`),
    );
    // A single destination gets all requests, and has no weight.
    return mine === undefined ? 0 : (mine.weight ?? 100);
  }
  const backends = live?.spec?.rules?.find(({ matches }) => !isNarrow(matches))?.backendRefs ?? [];
  const mine = backends.find(({ name }) => name === ownService);
  return mine === undefined ? 0 : (mine.weight ?? 100);
}

/** The API server defaults a rule without matches to a match of all paths. */
function isNarrow(matches: unknown): boolean {
  const all = JSON.stringify([{ path: { type: "PathPrefix", value: "/" } }]);
  return Array.isArray(matches) && matches.length > 0 && JSON.stringify(matches) !== all;
}

/** Whether a step must be evaluated: not a rollback, a step that changes nothing, or the first step with requests. */
export function needsAnalysis({ settings }: Canary, now: number): boolean {
  return now > 0 && canaryPercent(settings) > now;
}

/** Where a service's requests are counted, by version. */
export type MetricSource = "istio" | "app";

/** Expressions that give one number each. */
export interface MetricQueries {
  readonly requests: string;
  readonly errors: string;
  readonly p95Seconds: string;
}

/** One expression, as Prometheus would evaluate two at different moments. */
export const errorPercentQuery = ({ errors, requests }: MetricQueries): string => `100 * ${errors} / ${requests}`;

/**
 * Prometheus queries for the new version, or for all others together.
 *
 * Istio's proxies count the requests of every service, but only those with Istio's own filters do; the sample app
 * counts its own.
 */
export function metricQueries(
  { service, settings }: Canary,
  namespace: string,
  source: MetricSource,
  which: "new" | "old",
): MetricQueries {
  const window = `[${settings.windowMinutes}m]`;
  const compare = which === "new" ? "=" : "!=";
  if (source === "istio") {
    // The name of the Service would be that of a version, if each has its own.
    const labels = `reporter="destination", destination_workload_namespace="${namespace}", destination_app="${service}", destination_version${compare}"${settings.to}"`;
    return {
      requests: `sum(increase(istio_requests_total{${labels}}${window}))`,
      errors: `sum(increase(istio_requests_total{${labels}, response_code=~"5.."}${window}) or increase(istio_requests_total{${labels}, grpc_response_status=~"${grpcFailures.join("|")}"}${window}))`,
      p95Seconds: `histogram_quantile(0.95, sum by (le) (rate(istio_request_duration_milliseconds_bucket{${labels}}${window}))) / 1000`,
    };
  }
  // Without a version there was none yet.
  const labels = `namespace="${namespace}", service="${service}", version!="", version${compare}"${settings.to}"`;
  return {
    requests: `sum(increase(application_api{${labels}}${window}))`,
    errors: `sum(increase(application_api{${labels}, response=~"5.."}${window}))`,
    p95Seconds: `histogram_quantile(0.95, sum by (le) (rate(application_api_duration_seconds_bucket{${labels}}${window})))`,
  };
}

/** Smaller differences are within the resolution of the histograms, and not noticeable. */
const negligibleSeconds = 0.01;

/** Decides whether the next step is allowed, with the reasons and the numbers. */
export function evaluateCanary(
  { service, settings }: Canary,
  now: number,
  found: { readonly new: CanaryMetrics; readonly old: CanaryMetrics },
): Verdict {
  const { to, windowMinutes, minRequests, moreErrorsPercent, slowerPercent } = settings;
  const numbers = [
    `  ${to}: ${shown(found.new)}`,
    `  the others: ${shown(found.old)}`,
    `  over the last ${windowMinutes} min`,
  ];
  const problems = [
    ...(["new", "old"] as const).flatMap((which) =>
      found[which].requests < minRequests
        ? [
            `${which === "new" ? to : "the other versions"} had ${Math.round(found[which].requests)} requests, but at least ${minRequests} are needed`,
          ]
        : [],
    ),
    ...(found.new.errorPercent > found.old.errorPercent + moreErrorsPercent
      ? [`${to} has an error rate that is more than ${moreErrorsPercent} percentage points higher`]
      : []),
    ...(isSlower(found.new.p95Seconds, found.old.p95Seconds, slowerPercent)
      ? [`${to} is more than ${slowerPercent} % slower`]
      : []),
  ];
  const step = `canary ${service} ${to} from ${now} % to ${canaryPercent(settings)} %`;
  return problems.length === 0
    ? { allowed: true, lines: [`${step}: continues, as its metrics are as good`, ...numbers] }
    : { allowed: false, lines: [`${step}: refused, as ${problems.join("; ")}`, ...numbers] };
}

function isSlower(now: number | undefined, before: number | undefined, percent: number): boolean {
  if (now === undefined || before === undefined) return false;
  return now > before * (1 + percent / 100) && now - before > negligibleSeconds;
}

function shown({ requests, errorPercent, p95Seconds }: CanaryMetrics): string {
  const slowest = p95Seconds === undefined ? "times not measured" : `95 % within ${Math.round(p95Seconds * 1000)} ms`;
  return `${Math.round(requests)} requests, ${errorPercent.toFixed(1)} % failed, ${slowest}`;
}

/** The fix for a step that was rejected, or could not be evaluated. */
export function canaryFix({ service }: Canary): string {
  return `revert the step or fix the version; to continue without the comparison, set quorum:services.${service}.canary.judged to false`;
}

/** The value of an instant query; undefined if there is no series, or its value is not a number. */
export function numberOf(response: unknown): number | undefined {
  const { data } = response as {
    readonly data?: { readonly result?: readonly { readonly value?: readonly unknown[] }[] };
  };
  const value = Number(data?.result?.[0]?.value?.[1] ?? Number.NaN);
  return Number.isFinite(value) ? value : undefined;
}

/** Metrics from the results of `metricQueries` and `errorPercentQuery`. */
export function metricsOf(
  requests: number | undefined,
  errorPercent: number | undefined,
  p95Seconds: number | undefined,
): CanaryMetrics {
  return { requests: requests ?? 0, errorPercent: errorPercent ?? 0, p95Seconds };
}
