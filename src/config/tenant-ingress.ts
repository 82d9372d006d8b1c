import { offerOf, offersPlatform, type OwnerInputs } from "../plan/platform/index.ts";
import { completeIngress } from "./by-cluster.ts";
import type { Sections } from "./checks.ts";

type Ingress = Sections["ingress"];

/**
 * Completes `quorum:ingress` of an owner whose Traefik serves tenants, and of a tenant that uses it. A tenant keeps another controller that it
 * names, or that is the cluster's default.
 */
export function withTenantIngress(
  given: Ingress,
  stack: OwnerInputs & Pick<Sections, "cluster">,
  unavailableImages: readonly string[],
): Ingress {
  if (given.controller === "traefik")
    return offersPlatform(stack) && !unavailableImages.includes("node") ? { ...given, servesTenants: true } : given;
  const offered = offerOf(stack)?.ingress;
  const { className = stack.cluster?.ingressClasses?.default ?? offered?.className } = given;
  if (offered === undefined || className !== offered.className || given.gateway.namespace !== undefined)
    return completeIngress(given, stack.cluster);
  const { namespace: controllerNamespace, httpPort = 80, httpsPort = 443 } = offered;
  const expose = { ...given.expose, httpPort, httpsPort };
  return {
    ...given,
    className,
    controllerNamespace,
    controllerNetwork: undefined,
    annotations: "nginx",
    expose,
    offered,
  };
}
