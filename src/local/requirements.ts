import { exposuresOf, otherExposures } from "../config/exposures.ts";
import type { Config } from "../config/parse.ts";
import { requiredImages } from "../plan/features/index.ts";
import { parts } from "../plan/catalog/index.ts";
import type { LocalRequirements } from "./cluster.ts";

/**
 * A stack's requirements on this machine.
 * @throws if the stack's hosts are not local
 */
export function localRequirements(config: Config, stack: string): LocalRequirements {
  const { controlPlane } = config;
  if (controlPlane.mode !== "kubeadm" || !controlPlane.local) {
    throw new Error(
      `quorum:controlPlane.local of stack ${stack} is not true, so it has no hosts on this machine; use a stack that has, such as --stack dev`,
    );
  }
  const others = Object.values(otherExposures({ ...config, local: true }));
  return {
    stack,
    hosts: Object.entries(controlPlane.hosts).map(([name, { address }]) => ({ name, address })),
    serviceSubnet: controlPlane.network.serviceSubnet,
    // Whether Grafana's image is available is only known after a request, so the image of its replacement must already exist.
    images: [
      ...new Set([...requiredImages(config), ...(config.monitoring.grafana.enabled ? parts.dashboards.images : [])]),
    ],
    ports: [...exposuresOf(config), ...others].map(({ port }) => port),
  };
}
