import { balancerImages } from "./balancer/index.ts";
import type { BalancerSettings } from "./layout/index.ts";
import { type ImageCatalog, imageReference } from "../images/index.ts";

interface HostImageSettings {
  readonly balancer?: BalancerSettings | undefined;
  readonly network?: { readonly plugin?: string | undefined } | undefined;
}

/** Images of data/images.yaml that host steps start besides kubeadm's. */
export function hostStepImages({ balancer, network }: HostImageSettings): string[] {
  return [...balancerImages(balancer), ...(network?.plugin === "flannel" ? ["flannel"] : [])];
}

/** Their references, by name. */
export function hostStepReferences(
  settings: HostImageSettings,
  { catalog, mirror }: { readonly catalog: ImageCatalog; readonly mirror?: string | undefined },
): Record<string, string> {
  return Object.fromEntries(hostStepImages(settings).map((name) => [name, imageReference(catalog, name, mirror)]));
}
