import { containerOf } from "../kubernetes/live-fields.ts";
import type { KubeObject } from "../runtime/objects.ts";
import type { Cause } from "./cause.ts";
import type { Evidence } from "./evidence.ts";

/** What a reverse proxy needs, so that its pod's sidecar forwards its requests. */
export const reverseProxyFix =
  "in the mesh, a reverse proxy must send HTTP/1.1 and the Host of the service that it calls; for nginx, write `proxy_http_version 1.1;` and `proxy_set_header Host SERVICE;`";

/** The sidecar's 502 for an unknown host, in an access log of the common format. It is empty, unlike the error pages of nginx. */
const unknownHost = /HTTP\/[\d.]+" 502 [0-] /;
/** The sidecar's 426 for HTTP/1.0, or its reset in the error log of nginx, if its listener does not take that for HTTP at all. */
const oldProtocol =
  /HTTP\/[\d.]+" 426 |(reset by peer\)|prematurely closed connection) while reading response header from upstream.* upstream: "http:\/\/(?!127\.|\[::1|unix:)/;

export const sidecarName = "istio-proxy";

export const hasSidecar = (pod: KubeObject): boolean => containerOf(pod, sidecarName) !== undefined;

/** Requests that a reverse proxy has forwarded and its sidecar has refused. The pod is ready all the same, and only its log tells. */
export async function refusedForwards(pod: KubeObject, container: string, evidence: Evidence): Promise<Cause[]> {
  if (!hasSidecar(pod)) return [];
  const log = await evidence.currentLog(pod, container);
  const reasons = [
    ...(oldProtocol.test(log) ? ["HTTP/1.0"] : []),
    ...(unknownHost.test(log) ? ["a Host that is not in its calls"] : []),
  ];
  if (reasons.length === 0) return [];
  const text = `logs errors as its sidecar causes them for requests with ${reasons.join(" or ")}`;
  return [{ id: "forwards", state: "cannot forward", text, hints: [reverseProxyFix] }];
}
