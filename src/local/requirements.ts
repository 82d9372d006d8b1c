import { exposuresOf, otherExposures } from "../config/exposures.ts";
import type { Config } from "../config/parse.ts";
import { requiredImages } from "../plan/features/index.ts";
import { parts } from "../plan/catalog/index.ts";
import type { LocalRequirements } from "./cluster.ts";
import { registryPort } from "./local-registry.ts";

/**
 * A stack's requirements on this machine.
 * @throws if the stack's hosts are not local, or it exposes the port of the registry
 */
export function localRequirements(config: Config, stack: string): LocalRequirements {
  const { controlPlane } = config;
  if (controlPlane.mode !== "kubeadm" || !controlPlane.local) {
    throw new Error(
      `quorum:controlPlane.local of stack ${stack} is not true, so it has no hosts on this machine; use a stack that has, such as --stack dev`,
    );
  }
  const others = Object.values(otherExposures({ ...config, local: true }));
  const ports = [...exposuresOf(config), ...others].map(({ port }) => port);
  if (ports.includes(registryPort))
    throw new Error(
      `stack ${stack} exposes port ${registryPort}, but on this machine that is the registry's; set expose.port to another, such as ${registryPort + 1}, and for other services servicePort: ${registryPort}`,
    );
  return {
    stack,
    hosts: Object.entries(controlPlane.hosts).map(([name, { address }]) => ({ name, address })),
    serviceSubnet: controlPlane.network.serviceSubnet,
    // Whether Grafana's image is available is only known after a request, so the image of its replacement must already exist.
    images: [
      ...new Set([...requiredImages(config), ...(config.monitoring.grafana.enabled ? parts.dashboards.images : [])]),
    ],
    ports,
  };
}
