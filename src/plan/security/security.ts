import type { Slice, StackKeys } from "../../config/schema/slice.ts";
import type { AccessGroups } from "./access-roles.ts";
import { alwaysExempt } from "./admission.ts";
import { createdNamespaces, instanceImages, postgresClusters } from "../manifests/index.ts";
import { solverRepository } from "../connections/index.ts";
import {
  controlPlaneImages,
  hasDigest,
  type ImageCatalog,
  imageReference,
  isTrusted,
  repositoryOf,
} from "../images/index.ts";
import type { EtcdJobControlPlane } from "../control-plane/etcd-jobs/index.ts";
import type { MeshMode } from "../catalog/index.ts";
import { type NamespaceInputs, planNamespaces, type PlannedNamespace } from "./namespaces.ts";
import type { ManifestSources, NamespaceRole } from "../calls/index.ts";
import { deliveryNamespaces, type DeliverySettings } from "../delivery/index.ts";
import { type ContainerRange, containerRange, type Quota, type QuotaInputs, quotaOf } from "./quota.ts";
import { offersPlatform } from "../platform/index.ts";

/** Settings that determine which images admission allows. */
export interface AdmissionSettings {
  readonly platform: "owned" | "shared";
  readonly additions?: ManifestSources | undefined;
  readonly images: NamespaceInputs["images"] &
    Slice<StackKeys["images"], "mirror?" | "trusted"> & { readonly catalog: ImageCatalog };
  readonly mesh?: (MeshMode & { readonly proxyImages?: readonly string[] | undefined }) | undefined;
}

/** Settings of a configuration for its security. */
export interface SecuritySettings
  extends
    AdmissionSettings,
    QuotaInputs,
    Omit<NamespaceInputs, "platform" | "services" | "monitoring" | "mesh" | "images"> {
  readonly images: AdmissionSettings["images"] & { readonly registry: string; readonly trustsNamed?: boolean };
  readonly edition?: number;
  readonly mesh?: (AdmissionSettings["mesh"] & QuotaInputs["mesh"]) | undefined;
  readonly ingress: NonNullable<NamespaceInputs["ingress"]>;
  readonly delivery?: DeliverySettings | undefined;
  readonly security: QuotaInputs["security"] &
    Slice<StackKeys["security"], "admissionScope?" | "exemptNamespaces" | "access" | "signatures?.publicKey">;
  readonly controlPlane: EtcdJobControlPlane &
    (
      | { readonly mode: "existing"; readonly nodes?: number | undefined }
      | { readonly mode: "kubeadm"; readonly hosts: Readonly<Record<string, unknown>> }
    );
}

/** The parts of a stack's security baseline. */
export interface SecurityPlan {
  readonly namespaces: readonly PlannedNamespace[];
  readonly quotas: Readonly<Partial<Record<NamespaceRole, Quota>>>;
  readonly range: ContainerRange;
  readonly access: AccessGroups;
  readonly hasPostgresClusters?: boolean;
  /** Undefined if another stack owns the cluster. */
  readonly admission:
    | (PlannedAdmission & {
        readonly scope?: "stack";
        readonly exemptsTenants?: boolean;
        readonly exemptNamespaces: readonly string[];
        readonly addedNamespaces: readonly string[];
      })
    | undefined;
  readonly signatures:
    { readonly publicKey: string; readonly repository: string; readonly trusted: readonly string[] } | undefined;
}

/** The images that pods of the cluster can run. */
interface PlannedAdmission {
  readonly trusted: readonly string[];
  readonly withoutDigest: readonly string[];
  readonly anyTag: readonly string[];
}

/** Nodes of a cluster of unknown size, for the quota of DaemonSets. */
const unknownNodes = 50;

/**
 * The security settings of a stack. The configuration is already checked.
 *
 * @param namespaceRoles namespaces that have pods of the stack, or may get some
 * @param repository registry and path of the first-party images
 * @param challenged whether cert-manager may start pods in them for HTTP-01 challenges
 */
export function planSecurity(
  settings: SecuritySettings,
  namespaceRoles: readonly NamespaceRole[],
  repository: string,
  challenged = false,
): SecurityPlan {
  const { controlPlane, security } = settings;
  const anyTag = challenged ? [solverRepository] : [];
  const nodes =
    controlPlane.mode === "kubeadm"
      ? Object.keys(controlPlane.hosts).length
      : Math.max(unknownNodes, controlPlane.nodes ?? 0);
  const admission = planAdmission(settings, anyTag);
  return {
    namespaces: planNamespaces(settings, namespaceRoles),
    quotas: Object.fromEntries(
      namespaceRoles.map((namespaceRole) => [namespaceRole, quotaOf(namespaceRole, settings, nodes)]),
    ),
    range: containerRange(settings),
    access: security.access,
    ...(postgresClusters(settings.additions).length > 0 && { hasPostgresClusters: true }),
    admission: admission && {
      ...admission,
      ...(security.admissionScope === "stack" && { scope: "stack" as const }),
      ...(exemptsTenants(settings) && { exemptsTenants: true }),
      exemptNamespaces: exemptNamespaces(settings, namespaceRoles),
      addedNamespaces: createdNamespaces(settings.additions ?? {}).sort(),
    },
    signatures: security.signatures && {
      publicKey: security.signatures.publicKey,
      repository,
      trusted: [...trustedRepositories(settings), ...anyTag],
    },
  };
}

/** The default list has only the owner's images. A list or a scope that the owner has written applies to tenants too. */
export const exemptsTenants = (settings: SecuritySettings): boolean =>
  offersPlatform(settings) && settings.security.admissionScope === undefined && settings.images.trustsNamed === true;

/** Whether admission allows an image that the stack did not choose itself in the apps' pods. */
export function admits(settings: AdmissionSettings, image: string): boolean {
  const admission = planAdmission(settings);
  if (admission === undefined) return true;
  const pinned = settings.images.digests === "allowed" || hasDigest(image) || admission.withoutDigest.includes(image);
  return pinned && isTrusted(image, admission.trusted);
}

function planAdmission(settings: AdmissionSettings, anyTag: readonly string[] = []): PlannedAdmission | undefined {
  const { images, platform } = settings;
  if (platform === "shared") return undefined;
  const injected = [...givenProxies(settings), ...instanceImages(settings.additions)].filter(
    (reference) => !hasDigest(reference),
  );
  return {
    trusted: [...new Set([...trustedRepositories(settings), ...anyTag])],
    anyTag,
    withoutDigest: [...new Set([...referencesWithoutDigest(images), ...injected])].sort(),
  };
}

/**
 * Returns a test for which images admission would reject in other namespaces; undefined if it does not apply to them.
 */
export function remoteDenials(
  settings: SecuritySettings,
  namespaceRoles: readonly NamespaceRole[],
): ((namespace: string, image: string) => boolean) | undefined {
  const admission = planAdmission(settings);
  if (admission === undefined || settings.security.admissionScope === "stack") return undefined;
  const own = namespaceRoles.map((namespaceRole) => settings.namespaces[namespaceRole]);
  const exempt = [...alwaysExempt, ...exemptNamespaces(settings, namespaceRoles), ...own];
  return (namespace, image) => !exempt.includes(namespace) && !isTrusted(image, admission.trusted);
}

/**
 * An existing ingress controller is exempt, as it runs its own images, unless it is in a namespace of the stack, where
 * everything is checked. The same applies to the tool that delivers the stack.
 */
function exemptNamespaces(settings: SecuritySettings, namespaceRoles: readonly NamespaceRole[]): string[] {
  const { delivery, ingress, namespaces, security } = settings;
  const { controllerNamespace } = ingress;
  const foreign = !namespaceRoles.some((namespaceRole) => namespaces[namespaceRole] === controllerNamespace);
  const controllers = controllerNamespace !== undefined && foreign ? [controllerNamespace] : [];
  return [...new Set([...security.exemptNamespaces, ...controllers, ...deliveryNamespaces(delivery)])];
}

function trustedRepositories(settings: AdmissionSettings): string[] {
  return [...new Set([...settings.images.trusted, ...givenProxies(settings).map(repositoryOf)])];
}

/** Images that an existing Istio injects into the stack's pods: it determines registry and version. */
function givenProxies({ mesh }: AdmissionSettings): readonly string[] {
  return mesh?.mode === "existing" ? (mesh.proxyImages ?? []) : [];
}

/**
 * Third-party images whose digest is unknown: data/images.yaml has none, or a mirror may have its own build. They can
 * run with their pinned tag if digests are required, and are the only exceptions.
 */
function referencesWithoutDigest({ catalog, mirror }: AdmissionSettings["images"]): string[] {
  const ours: readonly string[] = controlPlaneImages;
  return Object.keys(catalog)
    .filter((name) => !ours.includes(name))
    .map((name) => imageReference(catalog, name, mirror))
    .filter((reference) => !hasDigest(reference));
}
