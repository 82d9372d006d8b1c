import type { Call } from "../../calls/index.ts";
import type { HostPorts } from "../../services/index.ts";
import type { ServiceKeys, Slice, ValueOf } from "../../../config/schema/slice.ts";
import type { canarySchema, match, routeSchema } from "../../../config/schema/traffic.ts";
import type { external, jwt } from "../../../config/schema/mesh.ts";
import type { IngressSettings } from "../../ingress/index.ts";
import type { ProxiedPorts } from "./mesh-ports.ts";

/** A string match; set one of the three fields. */
export interface TextMatch {
  readonly exact?: string | undefined;
  readonly prefix?: string | undefined;
  /** An RE2 expression, which must match the whole string. */
  readonly regex?: string | undefined;
}

export interface RetrySettings {
  /** Additional attempts after the first. */
  readonly attempts: number;
  readonly perTryMillis?: number | undefined;
  readonly on?: readonly string[] | undefined;
  readonly budget?: { readonly percent: number; readonly min: number } | undefined;
}

export interface FaultSettings {
  readonly delay?: { readonly millis: number; readonly percent: number } | undefined;
  readonly abort?: { readonly status: number; readonly percent: number } | undefined;
  readonly inProduction: boolean;
}

/** Handling of a request, apart from its destination. */
export interface Handling {
  readonly timeoutMillis?: number | undefined;
  readonly retries?: RetrySettings | undefined;
  readonly fault?: FaultSettings | undefined;
}

export interface MatchSettings extends Handling, Omit<ValueOf<typeof match>, keyof Handling | "methods"> {
  readonly methods?: readonly string[] | undefined;
}

export interface ConnectionLimits {
  readonly max?: number | undefined;
  readonly pending?: number | undefined;
  readonly requests?: number | undefined;
  readonly requestsEach?: number | undefined;
  readonly retries?: number | undefined;
  readonly connectMillis?: number | undefined;
  readonly idleSeconds?: number | undefined;
}

export interface OutlierSettings {
  readonly consecutive5xx: number;
  readonly intervalSeconds: number;
  readonly ejectionSeconds: number;
  readonly maxEjectionPercent: number;
  readonly minHealthPercent: number;
}

/** Traffic distribution in percent, by the caller's locality and then by the destination's: `region/zone/subzone`. */
export type LocalityWeights = Readonly<Record<string, Readonly<Record<string, number>>>>;

export type Locality = "zone" | "region" | "none" | LocalityWeights;

export interface RouteSettings extends Handling, Omit<ValueOf<typeof routeSchema>, keyof Handling | "matches"> {
  readonly matches: readonly MatchSettings[];
}

export type CanarySettings = ValueOf<typeof canarySchema>;

/** Settings of a service that determine how requests are routed to it. */
export interface TrafficService
  extends
    ProxiedPorts,
    Slice<ServiceKeys, "versions?.*.weight?" | "canary?" | "mesh?" | "affinitySeconds?" | "headless?" | "exposedTo?"> {
  readonly calledFrom?: readonly { readonly namespace: string; readonly mesh?: boolean | undefined }[] | undefined;
  readonly hostPorts?: HostPorts | undefined;
  readonly route?: RouteSettings | undefined;
  /** Whether each version has a Service of its own, which routes refer to. @default false */
  readonly versionServices?: boolean;
  readonly ingress?: EdgeAddress | undefined;
  readonly calls: readonly Call[];
}

/** The external hostname and path of a service. */
export type EdgeAddress = Pick<IngressSettings, "hostname" | "path" | "rewritePath"> &
  Partial<Pick<IngressSettings, "api">>;

export type ExternalHost = Omit<ValueOf<typeof external>, "retries"> & Pick<Handling, "retries">;

export type JwtSettings = ValueOf<typeof jwt>;
