import dns from "node:dns/promises";
import type { Config } from "../../config/parse.ts";
import { defaultsOf } from "../../config/schema/editions.ts";
import { hostPortAddresses, hostServiceAddresses } from "../../plan/ingress/index.ts";
import { list } from "../../plan/util/index.ts";

/** A hostname that does not lead to the stack's hosts. */
export interface WrongRecord {
  readonly hostname: string;
  /** What it has instead, and the fix. */
  readonly text: string;
}

/** The hostnames whose requests would not arrive at the hosts. Without an answer of DNS, a name counts as right. */
export async function wrongRecords(config: Config, hostnames: readonly string[]): Promise<WrongRecord[]> {
  const { acme, offered, trustedProxies = [] } = config.ingress;
  const wanted = offered?.publicAddresses ?? hostPortAddresses(config);
  if (wanted === undefined || !((acme ?? offered)?.checkDns ?? defaultsOf(config.edition).checksDns)) return [];
  const own = [...wanted, ...(offered?.addresses ?? hostServiceAddresses(config) ?? [])];
  // Unlike a lookup, it ignores /etc/hosts, which Let's Encrypt does not have.
  const resolver = new dns.Resolver({ timeout: 2000, tries: 2 });
  const check = async (hostname: string): Promise<WrongRecord[]> => {
    const [ipv4, ipv6 = []] = await Promise.all(
      [resolver.resolve4(hostname), resolver.resolve6(hostname)].map((query) => query.catch(noRecords)),
    );
    const record = `the DNS record: ${hostname} A ${wanted.join(", ")}`;
    if (ipv4 === undefined) return [];
    if (ipv4.length + ipv6.length === 0) return [{ hostname, text: `${hostname} has no address; create ${record}` }];
    // Let's Encrypt prefers IPv6, at which the hosts serve nothing.
    const others = [...ipv4.filter((address) => !own.includes(address)), ...ipv6];
    // A proxy may listen at other addresses than those that it connects from.
    if (others.length === 0 || trustedProxies.length > 0 || offered?.behindProxy === true) return [];
    const fix = `${ipv6.length > 0 ? "delete its AAAA record, and " : ""}set ${record}; for a proxy such as Cloudflare, set ${offered ? "the owner's " : ""}quorum:ingress.trustedProxies instead`;
    return [{ hostname, text: `${hostname} points to ${list(others)}; ${fix}` }];
  };
  return (await Promise.all(hostnames.map(check))).flat();
}

function noRecords(error: unknown): string[] | undefined {
  return ["ENOTFOUND", "ENODATA"].includes((error as NodeJS.ErrnoException).code ?? "") ? [] : undefined;
}
