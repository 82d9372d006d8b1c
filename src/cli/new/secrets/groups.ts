import type { ServiceEnvironment } from "./plan-secrets.ts";
import type { SecretClassifier, SecretSources } from "./secret-classifier.ts";
import { isDatabaseVariable, isMark, isOfConnection } from "./secret-names.ts";
import { wordEnd } from "./spans.ts";

/** A variable, or the commands of a service, with a secret value in it. */
interface Holder {
  readonly service: string;
  readonly name: string;
  readonly text: string;
  /** `server` sets a database's password, and `client` may be used to connect. The others are secrets of the app itself. */
  readonly role: "server" | "client" | "login" | "key";
  /** Its own name, and those of the variables of Compose that it has the value from. */
  readonly variables: readonly string[];
  readonly isInterpolated: boolean;
  /** Words by which others refer to its service. */
  readonly names: readonly string[];
}

/** Identifies the secret that a variable or `command` of a service means by a value. */
export type GroupOf = (value: string, service: string, name: string) => string;

const ofLogin = /admin|superuser|dashboard|login|initial|first/i;

/**
 * Tells apart the secrets that have one value, such as a placeholder for a signing key, a login and a database. They are the same if they come
 * from the same variable, or are the two ends of a connection.
 */
export function secretGroups(
  all: readonly ServiceEnvironment[],
  commands: SecretSources["commands"],
  classifier: SecretClassifier,
): GroupOf {
  const known = new Map<string, ReadonlyMap<string, number>>();
  return (value, service, name) => {
    const groups = known.get(value) ?? groupsOf(isMark(value) ? [] : holdersOf(value, all, commands, classifier));
    known.set(value, groups);
    return `${groups.get(`${service} ${name}`) ?? 0} ${value}`;
  };
}

function holdersOf(
  value: string,
  all: readonly ServiceEnvironment[],
  commands: SecretSources["commands"],
  classifier: SecretClassifier,
): Holder[] {
  const commandOf = (name: string) =>
    commands.flatMap(({ service, text }) => (service === name ? [text] : [])).join(wordEnd);
  return all.flatMap((item) =>
    Object.entries({ ...item.values, command: commandOf(item.service) }).flatMap(([name, text]) => {
      const isOwn = text === value && classifier.isSecret(name, value);
      if (!isOwn && classifier.occurrencesOf(value, { name, text }).places.length === 0) return [];
      const origins = (item.origins?.get(name) ?? []).flatMap((origin) =>
        origin.value === value ? [origin.name] : [],
      );
      const isServer =
        name === "command"
          ? classifier.requestedBy(item.service).includes(value)
          : isDatabaseVariable(name, item.image);
      const product = /([a-z]+)[^/]*$/.exec(item.image ?? "")?.[1];
      return {
        service: item.service,
        name,
        text,
        role: isServer ? "server" : isOwn ? roleOf(name, item, all) : "client",
        variables: [...(isOwn ? [name] : []), ...origins],
        isInterpolated: origins.length > 0,
        names: [item.service, ...(isServer && product !== undefined ? [product] : [])],
      };
    }),
  );
}

function roleOf(
  name: string,
  { service, values }: ServiceEnvironment,
  all: readonly ServiceEnvironment[],
): Holder["role"] {
  const isForOther = all.some(
    (other) => other.service !== service && hasWord(name, other.service) && !(name in other.values),
  );
  const hasAccessKey = /secret_?key$/i.test(name) && name.replace(/secret(?=_?key$)/i, "ACCESS") in values;
  if (isOfConnection(name) || isForOther || hasAccessKey) return "client";
  if (!/pass|pw/i.test(name)) return "key";
  return ofLogin.test(name) ? "login" : "client";
}

const wordsIn = (text: string): string => `_${text.toLowerCase().replace(/[^a-z0-9]+/g, "_")}_`;
const hasWord = (text: string, word: string): boolean => wordsIn(text).includes(wordsIn(word));

/** A number for each holder, which is equal for those of one secret. */
function groupsOf(holders: readonly Holder[]): Map<string, number> {
  const group = new Map(holders.map((holder, index) => [holder, index]));
  const join = (one: Holder, others: readonly Holder[]) => {
    const joined = new Set(others.map((other) => group.get(other)));
    for (const [holder, index] of group) if (joined.has(index)) group.set(holder, group.get(one) ?? 0);
  };
  for (const one of holders)
    join(
      one,
      holders.filter((other) => other.variables.some((name) => one.variables.includes(name))),
    );
  const withVariable = (one: Holder) => holders.filter((other) => group.get(other) === group.get(one));
  const ends = holders.map((one) => [one, otherEnds(one, withVariable(one), holders)] as const);
  for (const [one, others] of ends) join(one, others);
  return new Map([...group].map(([{ service, name }, index]) => [`${service} ${name}`, index]));
}

/**
 * Those that must stay equal to a holder, although no variable says so.
 *
 * @param same the holders that a variable joins it with
 */
function otherEnds(one: Holder, same: readonly Holder[], holders: readonly Holder[]): Holder[] {
  const elsewhere = holders.filter(({ service }) => service !== one.service);
  if (one.role === "key") {
    const isOnly = ({ service }: Holder) =>
      holders.filter((item) => item.service === service && item.role === "key").length === 1;
    const isPair = (other: Holder) =>
      hasWord(other.name, one.name) || (isOnly(one) && isOnly(other) && !one.isInterpolated && !other.isInterpolated);
    return elsewhere.filter((other) => other.role === "key" && isPair(other));
  }
  if (one.role !== "client" || same.some(({ role }) => role === "server")) return [];
  // A string that has the value from a variable means that variable's secret.
  if (
    one.isInterpolated &&
    !one.variables.includes(one.name) &&
    same.some((item) => item.variables.includes(item.name))
  )
    return [];
  const servers = holders.filter(({ role }) => role === "server");
  const isNamed = ({ names }: Holder) => names.some((name) => hasWord(one.name, name) || one.text.includes(`@${name}`));
  const clients = holders.filter(({ role }) => role === "client");
  const candidates = [servers.filter(isNamed), elsewhere.filter(isNamed), servers, [...elsewhere, ...clients]];
  const found = candidates.find((some) => some.length > 0) ?? [];
  // In a command or an address, it can only be one of the service's own secrets.
  return found.every(({ variables }) => variables.length === 0) && servers.length === 0 ? [...holders] : found;
}
