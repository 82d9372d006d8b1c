import type { DeliveryTool } from "../enums/index.ts";
import type { Slice, StackKeys } from "../../config/schema/slice.ts";

/** Field manager with which each tool applies objects. */
export const fieldManagers: Readonly<Record<DeliveryTool, string>> = {
  argocd: "argocd-controller",
  flux: "kustomize-controller",
  kubectl: "kubectl",
};

/** Name of each tool in a sentence. */
export const toolTitles: Readonly<Record<DeliveryTool, string>> = {
  argocd: "Argo CD",
  flux: "Flux",
  kubectl: "kubectl",
};

const defaultNamespaces: Readonly<Record<DeliveryTool, string | undefined>> = {
  argocd: "argocd",
  flux: "flux-system",
  kubectl: undefined,
};

/** Where the manifests of a stack go, and which tool applies them. */
export type DeliverySettings = Slice<StackKeys["delivery"], "tool?" | "namespace?"> & {
  readonly secrets?: { readonly kind: string; readonly namespace?: string | undefined } | undefined;
};

/** Namespace of the tool's own pods; undefined for a tool without any. */
export function toolNamespace({ tool, namespace }: DeliverySettings): string | undefined {
  return tool === undefined ? undefined : (namespace ?? defaultNamespaces[tool]);
}

/** Namespaces of operators that create Secrets from the manifests, by their charts' documentation. */
const operatorNamespaces: Readonly<Record<string, string>> = { external: "external-secrets", sealed: "kube-system" };

/**
 * Namespaces whose pods must start regardless of the stack's admission policies: if the policies rejected them, no correction could be
 * delivered.
 */
export function deliveryNamespaces(settings: DeliverySettings | undefined): string[] {
  if (settings?.tool === undefined) return [];
  const { kind, namespace } = settings.secrets ?? {};
  const operator = namespace ?? operatorNamespaces[kind ?? ""];
  // kube-system is always exempt.
  return [toolNamespace(settings), operator].filter((item) => item !== undefined && item !== "kube-system") as string[];
}
