import type { Slice, StackKeys } from "../../config/schema/slice.ts";
import type { IngressConfig } from "./ingress-checks.ts";

/** Settings of a configuration that determine which hints there are. */
export interface HintedIngresses extends Slice<
  StackKeys,
  "services.*.affinitySeconds?" | "services.*.ingress?.api" | "services.*.ingress?.tls?.{}"
> {
  readonly ingress: Pick<IngressConfig["ingress"], "annotations" | "controller" | "gateway">;
}

/** Conflicts of two services with one hostname are reported above. */
export function ingressHints({ services, ingress }: HintedIngresses): string[] {
  if (ingress.controller === "istio") return [];
  const ours = ingress.controller === "traefik";
  return Object.entries(services).flatMap(([name, { affinitySeconds, ingress: own }]) => {
    if (own === undefined) return [];
    const key = `quorum:services.${name}`;
    const hints: string[] = [];
    if (affinitySeconds !== undefined && own.api === "HTTPRoute")
      hints.push(
        `${key}.affinitySeconds only applies to clients inside the cluster, as HTTPRoutes do not support it; use api: Ingress for external clients`,
      );
    if (affinitySeconds !== undefined && own.api === "Ingress" && !ours && ingress.annotations !== "nginx")
      hints.push(
        `${key}.affinitySeconds needs annotations of the existing controller; set quorum:ingress.annotations to nginx if it supports those of nginx, or set its own in ${key}.ingress.annotations`,
      );
    if (own.api === "HTTPRoute" && own.tls !== undefined && !ours && ingress.gateway.listeners === undefined)
      hints.push(
        `${key}.ingress is also available without TLS if the existing Gateway has a listener for HTTP; set its listeners in quorum:ingress.gateway.listeners to redirect such requests`,
      );
    return hints;
  });
}
