import type { Call } from "../../calls/index.ts";
import type { ReachedService } from "../../workload/index.ts";
import type { ServiceKeys, Slice, ValueOf } from "../../../config/schema/slice.ts";
import type {
  canarySchema,
  connections,
  fault,
  match,
  outliers,
  retries,
  routeSchema,
  textMatch,
} from "../../../config/schema/traffic.ts";
import type { external, jwt } from "../../../config/schema/mesh.ts";
import type { IngressSettings } from "../../ingress/index.ts";

/** A string match; set one of the three fields. */
export type TextMatch = ValueOf<typeof textMatch>;

export interface RetrySettings extends Omit<ValueOf<typeof retries>, "on"> {
  readonly on?: readonly string[] | undefined;
}

export type FaultSettings = ValueOf<typeof fault>;

/** Handling of a request, apart from its destination. */
export interface Handling {
  readonly timeoutMillis?: number | undefined;
  readonly retries?: RetrySettings | undefined;
  readonly fault?: FaultSettings | undefined;
}

export interface MatchSettings extends Handling, Omit<ValueOf<typeof match>, keyof Handling | "methods"> {
  readonly methods?: readonly string[] | undefined;
}

export type ConnectionLimits = ValueOf<typeof connections>;

export type OutlierSettings = ValueOf<typeof outliers>;

/** Traffic distribution in percent, by the caller's locality and then by the destination's: `region/zone/subzone`. */
export type LocalityWeights = Readonly<Record<string, Readonly<Record<string, number>>>>;

export type Locality = "zone" | "region" | "none" | LocalityWeights;

export interface RouteSettings extends Handling, Omit<ValueOf<typeof routeSchema>, keyof Handling | "matches"> {
  readonly matches: readonly MatchSettings[];
}

export type CanarySettings = ValueOf<typeof canarySchema>;

/** Settings of a service that determine how requests are routed to it. */
export interface TrafficService
  extends ReachedService, Slice<ServiceKeys, "versions?.*.weight?" | "canary?" | "mesh?" | "affinitySeconds?"> {
  readonly route?: RouteSettings | undefined;
  readonly ingress?: EdgeAddress | undefined;
  readonly calls: readonly Call[];
}

/** The external hostname and path of a service. */
export type EdgeAddress = Pick<IngressSettings, "hostname" | "path" | "rewritePath">;

export type ExternalHost = Omit<ValueOf<typeof external>, "retries"> & Pick<Handling, "retries">;

export type JwtSettings = ValueOf<typeof jwt>;
