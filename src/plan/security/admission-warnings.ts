import { isTrusted } from "../images/index.ts";
import type { Slice, StackKeys } from "../../config/schema/slice.ts";
import { issuersOf } from "../ingress/index.ts";

/** Settings that make a stack rely on third-party workloads whose images admission may reject. */
export interface AdmissionReliance extends Slice<
  StackKeys,
  "platform" | "images.trusted" | "security.admissionScope?" | "security.exemptNamespaces" | "charts?.*.namespace?"
> {
  readonly controlPlane:
    { readonly mode: "existing" } | { readonly mode: "kubeadm"; readonly network: { readonly plugin: string } };
  readonly services: unknown;
  readonly monitoring: unknown;
  readonly registry?: unknown;
}

const exemptKey = "quorum:security.exemptNamespaces";
const certManager = { image: "quay.io/jetstack/cert-manager-controller", namespace: "cert-manager" };
/** Namespaces of network plugins that do not run in kube-system, according to their own manifests. */
const pluginNamespaces = ["calico-system", "tigera-operator", "kube-flannel"];

/** Lists third-party workloads that could not restart, because admission rejects their images. */
export function admissionWarnings(settings: AdmissionReliance): string[] {
  const { controlPlane, images, monitoring, platform, registry, security, services } = settings;
  if (platform === "shared" || security.admissionScope === "stack") return [];
  const exempt = (namespaces: readonly string[]) =>
    namespaces.some((namespace) => security.exemptNamespaces.includes(namespace));
  const issuer = issuersOf({ services, monitoring, registry })[0]?.key;
  const warnings: string[] = [];
  if (
    issuer !== undefined &&
    settings.charts?.[certManager.namespace] === undefined &&
    !exempt([certManager.namespace]) &&
    !isTrusted(`${certManager.image}:v1`, images.trusted)
  )
    warnings.push(
      `${issuer} needs cert-manager, but the admission policies will reject its images when its pods restart; add its namespace to ${exemptKey}, usually ${certManager.namespace}, or quay.io/jetstack to quorum:images.trusted`,
    );
  // kube-system is exempt: a chart there is taken for the plugin.
  const ownPlugin = Object.values(settings.charts ?? {}).some(({ namespace }) => namespace === "kube-system");
  if (
    controlPlane.mode === "kubeadm" &&
    controlPlane.network.plugin === "none" &&
    !exempt(pluginNamespaces) &&
    !ownPlugin
  )
    warnings.push(
      `quorum:controlPlane.network.plugin is none, and the admission policies reject the images of a CNI plugin outside kube-system; add its namespaces to ${exemptKey}, for Calico calico-system and tigera-operator, for Flannel kube-flannel`,
    );
  return warnings;
}
