import type { Config } from "../../config/parse.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import type { StackOnHosts } from "../../plan/control-plane/index.ts";
import { hostnamesOf, redirectedHostnames, servicesOnHosts, stackIngresses } from "../../plan/ingress/index.ts";
import { classlessClaims } from "../../plan/platform/index.ts";
import { statusOf } from "../../engine/kubernetes/live-fields.ts";
import { nodeVolumes } from "../../engine/kubernetes/local-volumes.ts";

/** @param kubectl of the running cluster, which knows the host of each volume */
export async function stackOnHosts(config: Config, kubectl?: Pick<Kubectl, "list">): Promise<StackOnHosts> {
  const { hostPorts, httpPort, httpsPort } = config.ingress.expose;
  const planned =
    config.storage.provisioner === "local-path" ? classlessClaims(config).flatMap(({ claims }) => claims) : [];
  // Without an answer, the plan says that the hosts are not known.
  const live = kubectl ? await kubectl.list("persistentvolumes", {}, { timeoutSeconds: 5 }).catch(() => []) : [];
  const placed = nodeVolumes(live.filter((volume) => statusOf(volume).phase === "Bound"));
  const hosts = new Map(placed.map(({ namespace, claim, node }) => [`${namespace}/${claim}`, node]));
  const servicePorts = servicesOnHosts(config.services).flatMap(({ name, ports, sourceRanges = ["anywhere"] }) =>
    ports.map(({ port, protocol }) => ({
      port: String(port),
      protocol,
      on: "all nodes",
      from: sourceRanges.join(", "),
      what: `service ${name}`,
    })),
  );
  const redirected = Object.keys(config.services).flatMap((name) => redirectedHostnames(name, config));
  return {
    ingressPorts: hostPorts === true ? [httpPort, httpsPort] : [],
    ...(servicePorts.length > 0 && { servicePorts }),
    hostnames: [...new Set([...Object.values(stackIngresses(config)).flatMap(hostnamesOf), ...redirected])].sort(),
    volumes: [...new Set([...planned, ...hosts.keys()])].sort().map((claim) => ({ claim, host: hosts.get(claim) })),
  };
}
