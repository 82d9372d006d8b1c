import { mapValues } from "../../util/index.ts";
import { meshPortsOf } from "./mesh-ports.ts";
import { type Share, sharesOf } from "./shares.ts";
import type { TrafficService } from "./traffic-settings.ts";

/** The ingress controller of a stack. */
export interface Controller {
  readonly controller: "traefik" | "istio" | "existing";
  readonly annotations?: "nginx" | undefined;
}

/** How the versions of a service get their shares of the requests that the mesh does not route. */
export interface VersionPlan {
  /** The versions that have a share, the largest first. */
  readonly shares: readonly Share[];
  /** The one version that the service's main Service selects; undefined: it selects all. */
  readonly selected: string | undefined;
  /** The backend of a second Ingress, which takes its share from the selected version. */
  readonly canary: Share | undefined;
}

/** The keys of a service whose clients connect to the pods of its Service themselves, as they have no proxy. */
export function directClients(service: TrafficService, atEdge: boolean): string[] {
  const { calledFrom = [], exposedTo = [], ingress } = service;
  const expose = service.expose ?? service.hostPorts;
  const isExposedTo = (place: "outside" | "ingress", key: object | undefined) =>
    key === undefined && exposedTo.includes(place);
  return [
    ...(ingress === undefined || atEdge ? [] : ["ingress"]),
    ...(expose === undefined ? [] : ["expose"]),
    ...(isExposedTo("outside", expose) || isExposedTo("ingress", ingress) ? ["exposedTo"] : []),
    ...calledFrom.flatMap(({ mesh }, index) => (mesh === true ? [] : [`calledFrom.${index}`])),
  ];
}

/** Gives each version a Service of its own where routes cannot use subsets of the main Service. */
export function withVersionServices<Service extends TrafficService>(
  services: Readonly<Record<string, Service>>,
  { controller }: Controller,
): Record<string, Service> {
  return mapValues(services, (service: Service) =>
    needsVersionServices(service, controller === "istio") ? { ...service, versionServices: true } : service,
  );
}

/**
 * The main Service must be free to select only the pods that direct clients should reach, and UDP bypasses the proxies too. The Gateway API
 * has no subsets, and those of a headless Service have no effect.
 */
function needsVersionServices(service: TrafficService, atEdge: boolean): boolean {
  if (service.versions === undefined) return false;
  const ports = meshPortsOf(service);
  const isBypassed = directClients(service, atEdge).length > 0 || ports.some(({ protocol }) => protocol === "udp");
  return ports.length > 0 && (isBypassed || service.route?.api === "gateway" || service.headless === true);
}

/** Whether the controller supports the annotations for a canary, with which two Ingresses share the requests for a path. */
function hasCanaryIngress({ ingress }: TrafficService, { controller, annotations }: Controller): boolean {
  return (
    ingress?.api === "Ingress" && (controller === "traefik" || (controller === "existing" && annotations === "nginx"))
  );
}

/**
 * A selector can match one version or all of them. It matches all only if each has a share, so that a version without one gets no request.
 *
 * @returns undefined for a service without versions
 */
export function planVersions(service: TrafficService, controller: Controller): VersionPlan | undefined {
  if (service.versions === undefined) return undefined;
  const all = sharesOf(service.versions, service.canary).toSorted((a, b) => b.percent - a.percent);
  const shares = all.filter(({ percent }) => percent > 0);
  const isNew = ({ version }: Share) => version === service.canary?.to;
  const largest = shares.find((share) => !isNew(share)) ?? shares[0];
  const others = all.filter((share) => share !== largest);
  // The second Ingress stays at a share of 0: an update takes effect at once, but a deletion only after every version is ready.
  const second = others.find((share) => isNew(share) && share.percent > 0) ?? others[0];
  const canary = hasCanaryIngress(service, controller) ? second : undefined;
  const selectsAll =
    service.versionServices !== true || (canary === undefined && shares.length > 1 && shares.length === all.length);
  return { shares, selected: selectsAll ? undefined : largest?.version, canary };
}
