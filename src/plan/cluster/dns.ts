import type { DnsPods } from "../calls/index.ts";
import type { LivePod, LiveService } from "./answers.ts";
import type { DnsServers } from "./record.ts";

/** Value of the label k8s-app by which every policy of a stack allows DNS servers in kube-system. */
const defaultApp = "kube-dns";
const dnsPort = 53;
/** Google's Cloud DNS: not on the node, unlike all other addresses in its range. */
const cloudDns = "169.254.169.254";

const isLinkLocal = (address: string) => address.startsWith("169.254.") && address !== cloudDns;

/**
 * DNS servers of pods in addition to the default DNS pods.
 *
 * @param addresses of the kubelets' `clusterDNS`
 * @param services Services with one of these addresses
 * @param caches pods of the node-local DNS cache
 */
export function dnsServers(
  addresses: readonly string[],
  services: readonly LiveService[],
  caches: readonly LivePod[],
): DnsServers {
  const [onHosts, own] = [caches.filter(isOnHost), caches.filter((cache) => !isOnHost(cache))];
  const hasService = (address: string) => services.some(({ spec }) => spec.clusterIP === address);
  // A cache on the host network intercepts queries to the Service's address before they are translated to a pod's.
  const unserved = addresses.filter((address) => onHosts.length > 0 || !hasService(address));
  return {
    pods: unique([...services.flatMap(podsOfService), ...own.map(podsOfCache)].filter((pods) => !isDefault(pods))),
    addresses: [...new Set(unserved)].sort(),
    onNode: own.length === 0 && unserved.some(isLinkLocal),
  };
}

const isOnHost = ({ spec }: LivePod) => spec.hostNetwork === true;

/** The pods behind the DNS port of a Service, which may also have a metrics port. */
function podsOfService({
  metadata: { namespace = "" },
  spec: { selector: labels = {}, ports = [] },
}: LiveService): DnsPods[] {
  if (Object.keys(labels).length === 0) return [];
  const targets = ports
    .filter(({ port }) => port === dnsPort)
    // A string is a named port of the pods: every server that uses one listens on 53.
    .map(({ targetPort }) => (typeof targetPort === "number" ? targetPort : dnsPort));
  return [...new Set(targets)].map((port) => ({ namespace, labels, port }));
}

function podsOfCache({ metadata }: LivePod): DnsPods {
  const { "k8s-app": app = "" } = metadata.labels ?? {};
  return { namespace: metadata.namespace ?? "", labels: { "k8s-app": app }, port: dnsPort };
}

function isDefault({ namespace, labels, port }: DnsPods): boolean {
  return namespace === "kube-system" && labels["k8s-app"] === defaultApp && port === dnsPort;
}

function unique(all: readonly DnsPods[]): DnsPods[] {
  return [...new Map(all.map((item) => [JSON.stringify(item), item])).values()];
}
