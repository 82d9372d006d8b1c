import { isTypedMap, stringsOf, type Typed } from "./compose-file.ts";

/** A port of a container. */
export interface Port {
  readonly number: number;
  readonly protocol: "TCP" | "UDP";
  /** Port for clients outside the app. Undefined if it is only available on this machine, or not published. */
  readonly published?: number | undefined;
  /** Whether only the image declares it, although the service runs another command. */
  readonly isUncertain?: boolean;
}

/** Parses Compose's port formats: `80`, `8080:80`, `127.0.0.1:8080:80`, `8000-8010:8000-8010`, `53:53/udp`, or mappings. */
export function readPorts(ports: Typed | undefined, expose: Typed | undefined): Port[] {
  const written = Array.isArray(ports) ? (ports as Typed[]) : [];
  const all = [
    ...written.flatMap((port) => (isTypedMap(port) ? readLong(port) : stringsOf(port).flatMap(readShort))),
    ...stringsOf(expose).flatMap((port) => readShort(port).map(({ number, protocol }) => ({ number, protocol }))),
  ];
  return [...new Map(all.reverse().map((port) => [`${port.number}/${port.protocol}`, port])).values()].reverse();
}

function readShort(text: string): Port[] {
  const [, host, from, target = "", protocol] =
    /^(?:(\[[^\]]*\]|[\d.]+(?=:[^:]*:)):)?(?:([\d-]*):)?([\d-]+)(?:\/(\w+))?$/.exec(text.trim()) ?? [];
  const published = isLoopback(host) ? [] : range(from ?? "");
  return range(target).map((number, index) => port(number, protocol, published[index]));
}

function readLong({ target, published, protocol, host_ip: host }: { readonly [key: string]: Typed }): Port[] {
  const [first] = isLoopback(stringsOf(host)[0]) ? [] : range(stringsOf(published)[0] ?? "");
  return range(stringsOf(target)[0] ?? "").map((number) => port(number, stringsOf(protocol)[0], first));
}

function port(number: number, protocol: string | undefined, published: number | undefined): Port {
  const kind = protocol?.toLowerCase() === "udp" ? "UDP" : "TCP";
  return { number, protocol: kind, ...(published !== undefined && { published }) };
}

const isLoopback = (host: string | undefined) => host !== undefined && /^(127\.|\[::1\]|::1$|localhost$)/.test(host);

/** Longest range that is expanded: a Service lists each port. */
export const maxRange = 20;

export const isLongRange = (text: string): boolean =>
  [...text.matchAll(/(\d+)-(\d+)/g)].some(([, first, last]) => Number(last) - Number(first) >= maxRange);

function range(text: string): number[] {
  const [first = 0, last = first] = text.split("-").map(Number);
  if (!(first >= 1 && last >= first && last <= 65_535)) return [];
  return Array.from({ length: Math.min(last - first + 1, maxRange) }, (_, index) => first + index);
}
