import { parts, type PartWith, rows, serviceOf } from "./monitoring-parts.ts";

/**
 * URL of a component inside the cluster.
 *
 * @param tls whether the components use TLS; Zipkin never does
 * @param namespace of the component, for clients in another one
 */
export function insideUrl(name: PartWith<"port">, tls: boolean, namespace?: string): string {
  const scheme = tls && rows[name].tls === true ? "https" : "http";
  return `${scheme}://${serviceOf(name)}${namespace === undefined ? "" : `.${namespace}.svc`}:${parts[name].port}`;
}
