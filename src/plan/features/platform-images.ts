import { bringsPolicyEnforcer, harborImagePlaces, policyEnforcer } from "../platform/index.ts";
import { platformParts, type PlatformRow } from "../catalog/index.ts";
import type { ImageNeeds } from "./required-images.ts";

/** Istio's own: istiod, the proxies, and the agents on the nodes. */
export const istioImages = ["istiod", "istio-proxy", "istio-cni"] as const;

/** Images of Harbor's chart, as its values name them. */
export const harborImages: readonly string[] = Object.keys(harborImagePlaces);

type Needs = Omit<ImageNeeds, "monitoring">;

const imagesOf =
  ({ there, images }: PlatformRow) =>
  (config: Needs) =>
    there(config) ? images : [];

/**
 * Optional platform components, by their names in the output `skipped`, with the images that each needs: none if the
 * stack does not have the component. Those of the monitoring are in src/plan/catalog/monitoring-parts.ts.
 */
export const platformImages = {
  "local-path-provisioner": ({ storage }) =>
    storage.provisioner === "local-path" ? ["local-path-provisioner", "busybox"] : [],
  mesh: ({ mesh }) => (mesh?.mode === "install" ? istioImages : []),
  kiali: imagesOf(platformParts.kiali),
  "ingress-controller": imagesOf(platformParts.traefik),
  "volume backups": ({ backup }) => (backup === undefined ? [] : ["restic"]),
  "registry (distribution)": imagesOf(platformParts.registry),
  "registry (harbor)": ({ registry }) => (registry?.kind === "harbor" ? harborImages : []),
  "enforcement of NetworkPolicies": ({ controlPlane }) => (bringsPolicyEnforcer(controlPlane) ? [policyEnforcer] : []),
  headlamp: imagesOf(platformParts.headlamp),
} as const satisfies Readonly<Record<string, (config: Needs) => readonly string[]>>;
