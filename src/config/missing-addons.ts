import { type ManifestSources, objectsOf } from "../plan/calls/index.ts";
import { loadBalancersOf, type LoadBalancerSources } from "../plan/cluster/index.ts";
import { type IngressKeys, type IngressSources, issuersOf, stackIngresses } from "../plan/ingress/index.ts";
import { list } from "../plan/util/index.ts";
import type { Config } from "./parse.ts";

interface Stack extends IngressSources, Pick<Config, "mesh" | "loadBalancer" | "ui"> {
  readonly ingress: IngressKeys;
  readonly controlPlane: {
    readonly mode: string;
    readonly local?: boolean;
    readonly cloudProvider?: string | undefined;
  };
  readonly additions?: ManifestSources | undefined;
}

/**
 * What a stack expects in the cluster that it creates, but does not install. These are no errors, as an administrator can install it
 * beside the stack.
 */
export function missingAddonWarnings(config: Stack & LoadBalancerSources): string[] {
  const { controlPlane, ingress, mesh, additions = {} } = config;
  if (controlPlane.mode !== "kubeadm") return [];
  const objects = Object.values(additions).flatMap(objectsOf);
  const has = (kind: RegExp, name?: string) =>
    objects.some((object) => kind.test(object.kind) && (name === undefined || object.metadata.name === name));
  const missing = (keys: readonly string[], what: string, fix: string) =>
    keys.length === 0
      ? []
      : [
          `${list(keys)} cannot work unless you install ${what} yourself, as the cluster that this stack creates has none; ${fix}`,
        ];
  const getsAddresses =
    controlPlane.local === true ||
    controlPlane.cloudProvider !== undefined ||
    config.loadBalancer !== undefined ||
    has(/^(IPAddressPool|CiliumLoadBalancerIPPool)$/);
  const balanced = loadBalancersOf(config).map(({ name }) => name.replace(":ingress.expose", ":ingress.controller"));
  const hasController =
    ingress.controller !== "existing" || has(/^IngressClass$/, ingress.className) || has(/^Gateway$/);
  const hasIstio = mesh.mode !== "existing" || has(/^CustomResourceDefinition$/, "virtualservices.networking.istio.io");
  const unknownIssuers = issuersOf(config).filter(
    ({ name }) => name !== ingress.acme?.issuer && !has(/^ClusterIssuer$/, name),
  );
  return [
    ...missing(
      getsAddresses ? [] : balanced,
      "a load balancer",
      "serve HTTP through an ingress with quorum:ingress.expose.hostPorts: true, and other ports of a service with expose: { hostPorts: [PORT] }; with spare addresses, set quorum:loadBalancer",
    ),
    ...missing(
      hasController ? [] : Object.keys(stackIngresses(config)),
      `an ingress controller${ingress.className === undefined ? "" : ` of the class ${ingress.className}`}`,
      "set quorum:ingress.controller to traefik",
    ),
    ...[...Map.groupBy(unknownIssuers, ({ name }) => name)].flatMap(([name, users]) =>
      missing(
        users.map(({ key }) => key),
        `a ClusterIssuer ${name}`,
        ingress.acme === undefined
          ? "for Let's Encrypt, set quorum:ingress.acme.email"
          : `the stack's own is ${ingress.acme.issuer}`,
      ),
    ),
    ...missing(hasIstio ? [] : ["quorum:mesh.mode existing"], "Istio", "set it to install"),
  ];
}
