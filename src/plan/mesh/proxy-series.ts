import { grpcFailures } from "../catalog/index.ts";

/**
 * Metrics that a proxy exposes in addition to Istio's defaults. Istio disables most of Envoy's own, as there would be
 * thousands; these show the health of requests between services, of certificates and of the configuration.
 *
 * @see https://istio.io/latest/docs/ops/configuration/telemetry/envoy-stats/
 */
export const keptProxySeries = {
  inclusionRegexps: [
    // By callee: responses, latency, retries, requests rejected by circuit breakers, and ejected pods.
    "cluster\\.(outbound|inbound)\\|.*\\.upstream_rq_([1-5]xx|time|timeout|retry|retry_overflow|retry_success|active|pending_overflow|total)$",
    `cluster\\.outbound\\|.*\\.grpc\\.(${grpcFailures.join("|")})$`,
    "cluster\\.(outbound|inbound)\\|.*\\.upstream_cx_(active|connect_fail|overflow|total)$",
    "cluster\\.outbound\\|.*\\.(outlier_detection\\.ejections_(active|enforced_total)|membership_(healthy|total))$",
    // By proxy: failed handshakes, and the age of its certificate.
    "listener\\..*\\.ssl\\.(handshake|connection_error|fail_verify_(error|no_cert|san|cert_hash))$",
    "server\\.(days_until_first_cert_expiring|live|uptime|memory_allocated|total_connections)$",
    // Requests that its authorization rules denied.
    "http\\.(inbound|outbound)_.*\\.rbac\\.(allowed|denied)$",
  ],
} as const;
