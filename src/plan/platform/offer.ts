import type { offerSchema } from "../../config/schema/offer.ts";
import type { Slice, StackKeys, ValueOf } from "../../config/schema/slice.ts";
import { usesClusterRegistry } from "../images/index.ts";
import { valueAt } from "../util/index.ts";
import type { Present, SharedMonitoring } from "../catalog/index.ts";
import {
  type HostPortSettings,
  type IngressKeys,
  ingressOffer,
  type IngressSources,
  usesWildcard,
} from "../ingress/index.ts";
import { type ManifestSources, objectsOf } from "../calls/index.ts";
import { scratchClassName } from "./volume-backup.ts";

/** What the stack that owns a cluster runs for its tenants. */
export type Offer = ValueOf<typeof offerSchema>;

/** The owner's PriorityClass for tenants has the offer in this annotation, where no one with only a namespace can forge it. */
export const offerAnnotation = "quorum.dev/offer";
/** Label of each namespace of a tenant. */
export const tenantLabel = "quorum.dev/tenant";
/** Label of the namespaces that are prepared for ephemeral stacks, and of their policies, with the name of their pool. */
export const previewLabel = "quorum.dev/preview";

/** The ConfigMap that a tenant has while it is deployed, with the keys of `usedParts`. Its namespaces may be retained for longer. */
export const tenantRecord = "quorum-tenant";

export interface OwnerInputs {
  readonly platform?: "owned" | "shared" | undefined;
  readonly edition?: number | undefined;
  readonly controlPlane?: { readonly mode: string; readonly local?: boolean | undefined } | undefined;
}

export interface TenantInputs {
  readonly platform?: "owned" | "shared" | undefined;
  readonly cluster?: { readonly offer?: Offer | undefined } | undefined;
}

/** Whether a stack is the owner of a cluster that can have tenants. */
export const offersPlatform = ({ platform, edition = 1, controlPlane }: OwnerInputs): boolean =>
  platform === "owned" && edition >= 4 && controlPlane?.local !== true;

/** The recorded offer of the cluster's owner; undefined unless the stack is a tenant. */
export const offerOf = ({ platform, cluster }: TenantInputs): Offer | undefined =>
  platform === "shared" ? cluster?.offer : undefined;

/** A tenant has the owner's PriorityClasses, which another shared stack cannot count on. */
export const priorityPlatform = (config: TenantInputs): "owned" | "shared" =>
  config.platform === "shared" && offerOf(config) === undefined ? "shared" : "owned";

/** How messages name a stack of any repository. */
export const stackTitle = ({ stack, owner }: Pick<Offer, "stack" | "owner">): string =>
  `stack ${stack}${owner === undefined ? "" : ` of ${owner}`}`;

interface StorageInputs extends OwnerInputs, TenantInputs {
  readonly storage: { readonly provisioner: string; readonly retain: boolean };
  readonly backup?: object | undefined;
}

/**
 * The StorageClass that a stack creates for its drills and those of its tenants, or that its owner has created. With one that retains
 * volumes, each drill would leave one behind.
 */
export function scratchClassOf(config: StorageInputs): string | undefined {
  const { storage, backup } = config;
  if (storage.provisioner !== "local-path") return offerOf(config)?.storage?.scratchClassName;
  return storage.retain && (backup !== undefined || offersPlatform(config)) ? scratchClassName : undefined;
}

interface OfferInputs extends StorageInputs, Slice<StackKeys, "namespaces.*" | "images.registry"> {
  readonly ingress: IngressKeys;
  readonly owner: string | undefined;
  readonly additions?: ManifestSources | undefined;
  readonly monitoring?: (SharedMonitoring & { readonly prometheus: Present }) | undefined;
  readonly services: IngressSources["services"];
  readonly ephemeral?: boolean | undefined;
}

/** The offer of a stack; undefined if it can have no tenants. */
export function planOffer(config: OfferInputs & HostPortSettings, stack: string): Offer | undefined {
  if (!offersPlatform(config)) return undefined;
  const { owner, ingress, namespaces, images } = config;
  return {
    stack,
    owner,
    ...(config.monitoring?.forTenants && { monitoring: config.monitoring.forTenants }),
    ...(ingress.controller === "traefik" &&
      ingress.servesTenants === true && { ingress: ingressOffer(config, namespaces.ingress) }),
    ...(config.storage.provisioner === "local-path" && { storage: { scratchClassName: scratchClassOf(config) } }),
    ...(usesClusterRegistry(images) && { registry: { namespace: namespaces.registry } }),
  };
}

/** The keys of the offer on which a tenant relies. */
export function usedParts(config: OfferInputs): string[] {
  const offer = offerOf(config);
  const routes = Object.values(config.services).flatMap(({ ingress }) => ingress ?? []);
  const hasManifestRoutes = Object.values(config.additions ?? {})
    .flatMap(objectsOf)
    .some(({ kind }) => kind === "Ingress");
  const isServed = config.ingress.className === offer?.ingress?.className && (routes.length > 0 || hasManifestRoutes);
  const isMonitored = config.monitoring?.ofOwner !== undefined && config.monitoring.prometheus.enabled;
  const uses = {
    ingress: isServed,
    "ingress.className": isServed,
    "ingress.issuer": routes.some((route) => valueAt(route, ["tls", "issuer"]) === offer?.ingress?.issuer),
    "ingress.wildcards": Object.keys(config.services).some((name) => usesWildcard(name, config)),
    storage: true,
    "storage.scratchClassName": config.backup !== undefined,
    registry: usesClusterRegistry(config.images),
    monitoring: isMonitored,
    "monitoring.metrics": isMonitored,
    "monitoring.logs": isMonitored,
  };
  return Object.entries(uses).flatMap(([key, isUsed]) =>
    isUsed && valueAt(offer, key.split(".")) !== undefined ? key : [],
  );
}
