import type { Environment, Environments } from "../compose/compose-environment.ts";
import { commandOf, dependenciesOf } from "../compose/services.ts";
import type { Service } from "../images/built-image.ts";

/** Variables whose value is a host, or several. */
const hostVariable = /host|server|addr|url|uri|endpoint|node|seed/i;
const hostOption = /^(-h|--?[\w-]*host|\S*\bwait-for[\w.-]*)$/;
const isPort = (word = ""): boolean => /^\d{2,5}$/.test(word);
const separators = /([,;\s]+)/;
/** A word of a shell's script. */
const inScript = /[^\s;&|()<>"'`]+/g;

/** Whether Compose has made a hostname from those of the project and the service. */
export const isDefaultName = (host: string, service: string): boolean =>
  host.endsWith(`-${service}-1`) || host.endsWith(`_${service}_1`);

/**
 * Whether a service calls another. Compose allows all connections, quorum only declared ones, which many files only
 * show by an address, such as `postgres://db/shop` or `REDIS_HOST: cache`.
 */
export function callsOther(service: Service, other: Service, environment: Environment | undefined): boolean {
  if (service.name === other.name) return false;
  return dependenciesOf(service).includes(other.name) || namesOther(service, other, environment);
}

/** Whether a service's own environment, command or files contain another's address. */
export function namesOther(
  service: Service,
  other: Service,
  environment: Pick<Environment, "values"> | undefined,
): boolean {
  const command = commandOf(service).join(" ");
  const words = command.match(inScript) ?? [];
  return other.hosts.some(
    (host) =>
      Object.entries(environment?.values ?? {}).some(([key, value]) => names(value, host, hostVariable.test(key))) ||
      words.some((word, index) =>
        names(word, host, hostOption.test(words[index - 1] ?? "") || isPort(words[index + 1])),
      ) ||
      [command, ...(service.strings ?? [])].some((text) => names(text, host, false)),
  );
}

export function isCalled(service: Service, services: readonly Service[], environments: Environments): boolean {
  return services.some((other) => callsOther(other, service, environments.get(other.name)));
}

/** Ports in addresses of a service: `db:5432`, or `DB_HOST: db` with `DB_PORT: 5432`. */
export function addressedPorts({ hosts }: Service, services: readonly Service[], environments: Environments): number[] {
  const strings = stringsOfAll(services, environments);
  const written = hosts.flatMap((host) => {
    const address = new RegExp(`(?<![\\w.-])${escaped(host)}:(\\d{2,5})(?!\\d)`, "g");
    return strings.flatMap((text) => [...text.matchAll(address)].map(([, port]) => port));
  });
  const otherValues = [...environments.values()].flatMap(({ values }) =>
    Object.entries(values).flatMap(([key, value]) => {
      const name = key.replace(/(host(name)?|server|addr(ess)?)$/i, "port").toLowerCase();
      const port = Object.entries(values).find(([other]) => other !== key && other.toLowerCase() === name)?.[1];
      return hosts.includes(value) && /^\d{2,5}$/.test(port ?? "") ? [port] : [];
    }),
  );
  return [...new Set([...written, ...otherValues].map(Number))];
}

/** The implied port of a URL without one, such as `http://web/`. */
export function impliedPort(
  { hosts }: Service,
  services: readonly Service[],
  environments: Environments,
): number | undefined {
  const address = new RegExp(`(https?)://(?:${hosts.map(escaped).join("|")})(?=[/?,;"'\\s]|$)`);
  const [scheme] = stringsOfAll(services, environments).flatMap((text) => address.exec(text)?.[1] ?? []);
  return scheme === undefined ? undefined : scheme === "https" ? 443 : 80;
}

/** All strings in which services can refer to each other. */
export const stringsOfAll = (services: readonly Service[], environments: Environments) => [
  ...services.flatMap(({ name }) => Object.values(environments.get(name)?.values ?? {})).map(withoutRanges),
  ...services.flatMap((service) => [...commandOf(service).map(withoutRanges), ...(service.strings ?? [])]),
];

/** Replaces Compose hostnames in a variable's value with the stack's names. */
export function withLabels(text: string, variable: string, services: readonly Service[]): string {
  return renamed(text, hostVariable.test(variable), services);
}

/**
 * Replaces Compose hostnames with the stack's names, in a command's arguments and in a shell's script among them. The service's own name before
 * a port may be its program.
 */
export function wordsWithLabels(words: readonly string[], own: Service, services: readonly Service[]): string[] {
  const all = words.flatMap((text) => text.match(inScript) ?? []);
  let index = -1;
  return words.map((text) =>
    renamed(text, false, services).replace(inScript, (word) => {
      index++;
      const isAddress = isPort(all[index + 1]) && !own.hosts.includes(word);
      return renamed(word, isAddress || hostOption.test(all[index - 1] ?? ""), services);
    }),
  );
}

/** Hostnames in a file that do not resolve in the stack, each with the stack's own. */
export function lostHosts(text: string, services: readonly Service[]): [string, string][] {
  return otherNames(services).filter(
    ([host, label]) => host.toLowerCase() !== label && names(text, host, false) && !isUpstream(text, host),
  );
}

/** Whether a name in nginx's configuration is only that of a group of servers. */
const isUpstream = (text: string, name: string): boolean =>
  new RegExp(`\\bupstream\\s+${escaped(name)}\\s*\\{`).test(text) &&
  !new RegExp(`\\bserver\\s+${escaped(name)}[:;\\s]`).test(text);

export const hasAddress = (text: string, host: string): boolean => addressesOf(host).test(text);

function renamed(text: string, isHost: boolean, services: readonly Service[]): string {
  return otherNames(services).reduce((result, [host, label]) => {
    const addressed = result.replace(addressesOf(host), label);
    if (!isHost) return addressed;
    return addressed
      .split(separators)
      .map((part) => (part === host ? label : part))
      .join("");
  }, text);
}

const otherNames = (services: readonly Service[]) =>
  services.flatMap(({ hosts, label }) =>
    hosts.filter((host) => host !== label).map((host): [string, string] => [host, label]),
  );

function names(written: string, host: string, isHost: boolean): boolean {
  const text = withoutRanges(written);
  return hasAddress(text, host) || (isHost && text.split(separators).includes(host));
}

const rangeIn = /\{(\d+)\.{2,3}(\d+)\}/;
const maxInRange = 64;

/** Expands ranges like `http://minio{1...4}/data`, which MinIO and shells use for several hosts. */
function withoutRanges(text: string): string {
  if (!rangeIn.test(text)) return text;
  return text.replace(/[^\s,"']+/g, (word) => {
    const [range = "", from, to] = rangeIn.exec(word) ?? [];
    const length = Math.min(Number(to) - Number(from) + 1, maxInRange);
    if (range === "" || !(length > 0)) return word;
    const all = Array.from({ length }, (_, index) => word.replace(range, String(Number(from) + index)));
    return withoutRanges(all.join(" "));
  });
}

/** `db:5432`, `nc db`, `-hdb`, `//db/shop`, `app@db`, and in connection strings `host=db` or `Server=db`. */
const addressesOf = (host: string) =>
  new RegExp(
    `(?<![\\w.-])${escaped(host)}(?=:\\d)|(?<=//|@|(?:^|\\s)-h|\\b(?:nc|netcat|wait-for) (?:-\\w+ (?:\\d+ )?)*|\\b(?:[Hh]ost|[Ss]erver|Data Source|ip)=)${escaped(host)}(?=[/?,;"'\\s]|$)`,
    "g",
  );

export const escaped = (name: string) => name.replace(/[.*+?^${}()|[\]\\]/g, "\\$&");
