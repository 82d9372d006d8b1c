/** IPv4 arithmetic for pod and service subnets. */
export interface Subnet {
  /** First address, as an unsigned 32-bit number. */
  readonly base: number;
  /** Bits of the network part, 0 to 32. */
  readonly prefix: number;
}

/** The address as an unsigned 32-bit number, or undefined if it is not a dotted IPv4 address. */
export function parseAddress(text: string): number | undefined {
  const parts = text.split(".");
  if (parts.length !== 4 || !parts.every((part) => /^(0|[1-9]\d{0,2})$/.test(part) && Number(part) <= 255)) {
    return undefined;
  }
  return parts.reduce((sum, part) => sum * 256 + Number(part), 0);
}

/** The subnet of a CIDR whose address is its first one, or undefined. */
export function parseSubnet(text: string): Subnet | undefined {
  const [address, bits, ...rest] = text.split("/");
  const base = parseAddress(address ?? "");
  if (base === undefined || rest.length > 0 || bits === undefined || !/^(\d|[12]\d|3[0-2])$/.test(bits))
    return undefined;
  const prefix = Number(bits);
  return base % size({ base, prefix }) === 0 ? { base, prefix } : undefined;
}

export function formatAddress(address: number): string {
  return [24, 16, 8, 0].map((shift) => Math.floor(address / 2 ** shift) % 256).join(".");
}

export function formatSubnet(subnet: Subnet): string {
  return `${formatAddress(subnet.base)}/${subnet.prefix}`;
}

/** How many addresses a subnet has. */
export function size(subnet: Subnet): number {
  return 2 ** (32 - subnet.prefix);
}

export function contains(subnet: Subnet, address: number): boolean {
  return address >= subnet.base && address < subnet.base + size(subnet);
}

/** The ranges of RFC 1918, and that of RFC 6598, which carriers and VPNs use. */
const privateSubnets = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10"].flatMap(
  (text) => parseSubnet(text) ?? [],
);

export function isPrivateAddress(text: string): boolean {
  const address = parseAddress(text);
  return address !== undefined && privateSubnets.some((subnet) => contains(subnet, address));
}

export function overlap(a: Subnet, b: Subnet): boolean {
  return contains(a, b.base) || contains(b, a.base);
}

/** The part at an index when a subnet is split into parts of the given prefix length. */
export function part(subnet: Subnet, prefix: number, index: number): Subnet {
  return { base: subnet.base + index * 2 ** (32 - prefix), prefix };
}

/** A subnet minus other subnets, in as few ranges as possible. */
export function without(subnet: Subnet, others: readonly Subnet[]): Subnet[] {
  const taken = others.filter((other) => overlap(subnet, other));
  if (taken.length === 0) return [subnet];
  if (taken.some(({ prefix }) => prefix <= subnet.prefix)) return [];
  return [0, 1].flatMap((half) => without(part(subnet, subnet.prefix + 1, half), taken));
}

export interface AddressRange {
  readonly first: number;
  readonly last: number;
}

/** An address, `FIRST-LAST` or a CIDR; undefined if the text is none of them. */
export function parseRange(text: string): AddressRange | undefined {
  const subnet = parseSubnet(text);
  if (subnet !== undefined) return { first: subnet.base, last: subnet.base + size(subnet) - 1 };
  const [from = "", to = from, ...rest] = text.split("-");
  const [first, last] = [parseAddress(from.trim()), parseAddress(to.trim())];
  return first === undefined || last === undefined || first > last || rest.length > 0 ? undefined : { first, last };
}
