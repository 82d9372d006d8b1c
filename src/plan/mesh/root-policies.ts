import type { ChartObject } from "../objects/index.ts";
import { grpcFailures } from "../catalog/index.ts";
import { providers } from "./istio-values.ts";

/** Telemetry settings of the whole mesh. */
export interface RootTelemetry {
  /**
   * Percentage of requests that are traced, 0 to 100: the proxies' sampling decision overrides the caller's.
   *
   * @see https://github.com/envoyproxy/envoy/pull/45830
   */
  readonly samplingPercent: number;
  /** Which requests a proxy logs: failed ones, all, or none. */
  readonly accessLogs: "errors" | "all" | "none";
}

/** An object in the mesh's root namespace, which applies to the whole mesh. */
export interface RootPolicy {
  /** Role of the resource in the Pulumi program. */
  readonly role: string;
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly spec: Readonly<Record<string, unknown>>;
}

/**
 * Filter for failed requests, including gRPC's status codes. If a connection broke before a response there is no code,
 * but a reason. For requests other than gRPC a proxy sets a gRPC status of UNKNOWN, also if they succeed.
 */
const failed = [
  "(has(response.code) ? response.code >= 500 || response.code == 0 : response.flags != 0)",
  `('content-type' in request.headers && request.headers['content-type'].startsWith('application/grpc') && response.grpc_status in [${grpcFailures.join(", ")}])`,
].join(" || ");

/**
 * Mesh-wide policies: strict mutual TLS, and telemetry of requests.
 *
 * @param traces whether the mesh has a receiver for spans
 */
export function rootPolicies({ accessLogs, samplingPercent }: RootTelemetry, traces: boolean): RootPolicy[] {
  const log = { providers: [{ name: providers.accessLog }] };
  return [
    {
      role: "strict",
      apiVersion: "security.istio.io/v1",
      kind: "PeerAuthentication",
      metadata: { name: "default" },
      spec: { mtls: { mode: "STRICT" } },
    },
    {
      role: "telemetry",
      apiVersion: "telemetry.istio.io/v1",
      kind: "Telemetry",
      metadata: { name: "mesh-default" },
      spec: {
        tracing: traces
          ? [{ providers: [{ name: providers.traces }], randomSamplingPercentage: samplingPercent }]
          : [{ disableSpanReporting: true }],
        accessLogging: [
          accessLogs === "none"
            ? { ...log, disabled: true }
            : { ...log, ...(accessLogs === "errors" && { filter: { expression: failed } }) },
        ],
      },
    },
  ];
}

/** Kinds with webhooks: when istiod starts, it writes their CA bundle and makes them fail closed. */
const webhookKinds = ["MutatingWebhookConfiguration", "ValidatingWebhookConfiguration"];

/** Fields that istiod changes in objects of its charts. */
export function fieldsOfIstiod(object: ChartObject): string[] {
  if (!webhookKinds.includes(object.kind)) return [];
  const { length } = object["webhooks"] as readonly unknown[];
  return Array.from({ length }, (_, index) =>
    ["clientConfig.caBundle", "failurePolicy"].map((field) => `webhooks[${index}].${field}`),
  ).flat();
}
