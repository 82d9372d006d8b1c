import type { Config } from "../../config/parse.ts";
import { defaultsOf } from "../../config/schema/editions.ts";
import type { DnsTarget } from "../../engine/diagnosis/dns-records.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { hostPortAddresses, hostServiceAddresses } from "../../plan/ingress/index.ts";
import { readLiveOffer } from "../tenants/guard-tenants.ts";

/** Where a stack's hostnames must lead. A tenant asks the cluster, as its record may be from before the owner's hosts have changed. */
export async function readDnsTarget(kubectl: Kubectl, config: Config): Promise<DnsTarget> {
  const { acme, offered, trustedProxies = [] } = config.ingress;
  const { checksDns } = defaultsOf(config.edition);
  const behindProxy = trustedProxies.length > 0;
  if (offered === undefined) {
    const [publicAddresses, addresses] = [hostPortAddresses(config), hostServiceAddresses(config)];
    return { publicAddresses, addresses, behindProxy, checkDns: acme?.checkDns ?? checksDns, isOfOwner: false };
  }
  const live = (await readLiveOffer(kubectl))?.ingress;
  const checkDns = (acme ?? live)?.checkDns ?? checksDns;
  return { ...live, behindProxy: behindProxy || live?.behindProxy === true, checkDns, isOfOwner: true };
}
