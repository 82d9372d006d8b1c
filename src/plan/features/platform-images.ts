import { installsPolicyEnforcer, harborImagePaths, policyEnforcer } from "../platform/index.ts";
import { hasHostService, platformParts, type PlatformRow } from "../catalog/index.ts";
import { certManagerImages } from "../ingress/index.ts";
import type { ImageInputs } from "./required-images.ts";

/** Istio's own: istiod, the proxies, and the agents on the nodes. */
export const istioImages = ["istiod", "istio-proxy", "istio-cni"] as const;

/** Images of Harbor's chart, as its values name them. */
export const harborImages: readonly string[] = Object.keys(harborImagePaths);

type Inputs = Omit<ImageInputs, "monitoring">;

const imagesOf =
  ({ enabledWhen, images }: PlatformRow) =>
  (config: Inputs) =>
    enabledWhen(config) ? images : [];

/**
 * Optional platform components, by their names in the output `skipped`, with the images that each needs: none if the
 * stack does not have the component. Those of the monitoring are in src/plan/catalog/monitoring-parts.ts.
 */
export const platformImages = {
  "local-path-provisioner": ({ storage }) =>
    storage.provisioner === "local-path" ? ["local-path-provisioner", "busybox"] : [],
  mesh: ({ mesh }) => (mesh?.mode === "install" ? istioImages : []),
  kiali: imagesOf(platformParts.kiali),
  "ingress-controller": (config) => [
    ...imagesOf(platformParts.traefik)(config),
    ...(hasHostService(config.ingress) || config.ingress.servesTenants === true ? ["node"] : []),
  ],
  "cert-manager": ({ ingress }) => (ingress.acme === undefined ? [] : certManagerImages),
  "volume backups": ({ backup }) => (backup === undefined ? [] : ["restic"]),
  "registry (distribution)": imagesOf(platformParts.registry),
  "registry (harbor)": ({ registry }) => (registry?.kind === "harbor" ? harborImages : []),
  "enforcement of NetworkPolicies": ({ controlPlane }) =>
    installsPolicyEnforcer(controlPlane) ? [policyEnforcer] : [],
  headlamp: imagesOf(platformParts.headlamp),
} as const satisfies Readonly<Record<string, (config: Inputs) => readonly string[]>>;
