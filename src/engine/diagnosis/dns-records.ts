import dns from "node:dns/promises";
import type { OfferedIngress } from "../../plan/ingress/index.ts";
import { list } from "../../plan/util/index.ts";

/** Where the hostnames of a stack must lead. */
export interface DnsTarget extends Pick<OfferedIngress, "publicAddresses" | "addresses" | "behindProxy" | "checkDns"> {
  /** Whether another stack runs the ingress controller. */
  readonly isOfOwner: boolean;
}

/** A hostname that does not lead to the stack's hosts. */
export interface WrongRecord {
  readonly hostname: string;
  /** What it has instead, and the fix. */
  readonly text: string;
  /** Whether it has an address of the hosts besides the wrong ones. */
  readonly isMixed: boolean;
}

/** The hostnames whose requests would not arrive at the hosts. Without an answer of DNS, a name counts as right. */
export async function wrongRecords(target: DnsTarget, hostnames: readonly string[]): Promise<WrongRecord[]> {
  const { publicAddresses: wanted, addresses = [], behindProxy = false, checkDns = true, isOfOwner } = target;
  if (wanted === undefined || !checkDns) return [];
  const own = [...wanted, ...addresses];
  // Unlike a lookup, it ignores /etc/hosts, which Let's Encrypt does not have.
  const resolver = new dns.Resolver({ timeout: 2000, tries: 2 });
  const check = async (hostname: string): Promise<WrongRecord[]> => {
    const [ipv4, ipv6 = []] = await Promise.all(
      [resolver.resolve4(hostname), resolver.resolve6(hostname)].map((query) => query.catch(noRecords)),
    );
    const record = `the DNS record: ${hostname} A ${wanted.join(", ")}`;
    if (ipv4 === undefined) return [];
    const isMixed = ipv4.some((address) => own.includes(address));
    if (ipv4.length + ipv6.length === 0)
      return [{ hostname, text: `${hostname} has no address; create ${record}`, isMixed }];
    // Let's Encrypt prefers IPv6, at which the hosts serve nothing.
    const others = [...ipv4.filter((address) => !own.includes(address)), ...ipv6];
    // A proxy may listen at other addresses than those that it connects from.
    if (others.length === 0 || behindProxy) return [];
    const fix = `${ipv6.length > 0 ? "delete its AAAA record, and " : ""}set ${record}; for a proxy such as Cloudflare, set ${isOfOwner ? "the owner's " : ""}quorum:ingress.trustedProxies instead`;
    return [{ hostname, text: `${hostname} points to ${list(others)}; ${fix}`, isMixed }];
  };
  return (await Promise.all(hostnames.map(check))).flat();
}

function noRecords(error: unknown): string[] | undefined {
  return ["ENOTFOUND", "ENODATA"].includes((error as NodeJS.ErrnoException).code ?? "") ? [] : undefined;
}
