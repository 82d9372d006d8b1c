import type { Protocol } from "./ports.ts";

/** Whether a service supports plain HTTP requests, as Prometheus sends them. Undefined: the protocol is not set. */
export function servesHttp(protocol: Protocol | undefined): boolean {
  return protocol !== "tcp" && protocol !== "udp" && protocol !== "grpc";
}

/**
 * The appProtocol of a Service's port. For HTTP/2 without TLS there is a standard name, which all gateways and Istio
 * support. gRPC uses it too, except in a mesh, which needs to know: otherwise its proxies buffer requests for retries,
 * which would be a whole stream. Gateways do not support the name grpc, though.
 *
 * @see https://gateway-api.sigs.k8s.io/guides/backend-protocol/
 */
export function appProtocolOf(protocol: Protocol, inMesh: boolean): string {
  if (protocol === "grpc" && inMesh) return protocol;
  return protocol === "http2" || protocol === "grpc" ? "kubernetes.io/h2c" : protocol;
}
