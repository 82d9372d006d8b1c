import { environmentOf } from "../compose/compose-environment.ts";
import { pairsOf, stringsOf } from "../compose/compose-file.ts";
import { type FilledContent, keysIn } from "../compose/content.ts";
import { referencesIn, type Variables } from "../compose/variables.ts";
import { publicImage } from "../images/builds.ts";
import type { Service } from "../images/built-image.ts";
import { isForPrograms } from "../images/known-images.ts";
import { publicImageFacts } from "../images/public-images.ts";
import { escaped } from "../network/detected-calls.ts";
import type { ProjectFiles } from "../project/project-files.ts";

/** Separates the arguments of a command that is searched as one string. */
export const wordEnd = "\u0002";

/** A string of a service that may have a password. */
export interface Use {
  readonly service: string;
  /** The variable whose whole value it is; else empty. */
  readonly name: string;
  readonly text: string;
  /** Whether no reference can be put into it, as into a mounted file or a value that Git does not have. */
  readonly isFixed: boolean;
}

/** The password of a known database of the stack. */
export interface Password {
  readonly value: string;
  readonly database: Service;
  /** The variable that sets it; empty for `--requirepass`. */
  readonly variable: string;
}

/** Stands for a password that has no value yet, so that each use of its variable is found. */
const markOf = (variable: string): string => `\u0001${variable}\u0001`;
export const isMark = (value: string): boolean => /^\u0001\w+\u0001$/.test(value);

const afterOption = String.raw`(?<=--requirepass[\s=${wordEnd}]+["']?)`;
const requirePass = new RegExp(String.raw`${afterOption}[^\s"'$${wordEnd}-][^\s"'${wordEnd}]*`, "g");
const requirePassVariable = new RegExp(String.raw`${afterOption}\$\{?(\w+)`, "g");
/** Variables with which a database starts without a password. */
const mayBeEmpty = /allow_empty|random_root|host_auth_method/i;
const ofConnection =
  /(^|[_.])(db|pg|mq)|db([_.]|$)|database|datasource|jdbc|sql|postgres|maria|mongo|redis|valkey|cache|amqp|rabbit|broker|elastic|clickhouse|oracle/i;
/** Variables that often have the same value as a placeholder such as `postgres`. */
const ofName =
  /(user(name)?|name|db|database|schema|host|server|type|driver|adapter|dialect|engine|connection|client)$/i;

/** Marks for the variables without a value from which a known database takes a password. */
export function unsetPasswords(names: readonly string[], project: FilledContent, files: ProjectFiles): Variables {
  const found = names.flatMap((name) => {
    const [keys, written] = [keysIn(project.content, name), keysIn(project.written, name)];
    const image = publicImage(keys, files);
    if (!isForPrograms(image)) return [];
    const { values } = environmentOf({ name, keys }, project, { files, report: () => undefined });
    const { passwords = [] } = publicImageFacts(image);
    const ofVariables = passwords.flatMap((variable) => {
      // MongoDB starts with both its user and its password, or with neither.
      if (values[variable] !== "" || values[variable.replace(/PASSWORD$/, "USERNAME")] === "") return [];
      const references = referencesIn(new Map(pairsOf(written["environment"])).get(variable) ?? "", project.variables);
      if (Object.keys(values).some((other) => mayBeEmpty.test(other))) return [];
      const isNeeded = variable === passwords[0] || variable.includes("ROOT");
      const [open] = references.filter(({ value }) => value === undefined || isNeeded);
      return open?.name ?? (isNeeded ? variable : []);
    });
    const command = stringsOf(written["command"]).join(" ");
    const ofCommand = [...command.matchAll(requirePassVariable)].map(([, variable = ""]) => variable);
    return [...ofVariables, ...ofCommand.filter((variable) => project.unset.has(variable))];
  });
  return Object.fromEntries(found.map((name) => [name, markOf(name)]));
}

/**
 * The passwords that are generated in the cluster: those of known databases that are committed or have no value. One is kept if a
 * client may have it where no reference can replace it.
 *
 * @param withData databases that have data, which depend on the passwords that they were created with
 * @param called services that others call
 */
export function generatedPasswords(
  services: readonly Service[],
  uses: readonly Use[],
  { files, withData, called }: { files: ProjectFiles; withData: ReadonlySet<string>; called: ReadonlySet<string> },
): Password[] {
  const all = services.flatMap((database) => {
    const image = publicImage(database.keys, files);
    const { passwords = [] } = publicImageFacts(image);
    const own = isForPrograms(image)
      ? uses.filter(({ service, isFixed }) => service === database.name && !isFixed)
      : [];
    return own.flatMap(({ name, text }): Password[] => {
      if (passwords.includes(name)) return text === "" ? [] : [{ value: text, database, variable: name }];
      return (name === "" ? (text.match(requirePass) ?? []) : []).map((value) => ({ value, database, variable: "" }));
    });
  });
  const hasClient = (password: Password) =>
    uses.some(
      ({ service, name, text, isFixed }) =>
        service !== password.database.name && !isFixed && withPassword(text, name, password, () => "\0") !== text,
    );
  const isKept = (password: Password): boolean => {
    const { database, value } = password;
    const same = all.filter((other) => other.value === value);
    // If no client is configured with a password of the database, their images contain it.
    const isInImage = called.has(database.name) && !all.some((item) => item.database === database && hasClient(item));
    return !isMark(value) && (withData.has(database.name) || isInImage || uses.some((use) => isInDoubt(use, same)));
  };
  const kept = new Set(all.filter(isKept).map(({ value }) => value));
  return all.filter(({ value }) => !kept.has(value));
}

/**
 * Replaces a password where a string certainly means it: as the value of a variable for a connection, or in the database's address.
 *
 * @param name the variable whose whole value the string is
 */
export function withPassword(text: string, name: string, password: Password, put: () => string): string {
  const { value, database, variable } = password;
  if (isMark(value)) return text.replaceAll(value, put);
  if (text === value)
    return name === variable || (ofConnection.test(name) && /pass|pwd|auth/i.test(name)) ? put() : text;
  const spelled = spellingsOf(value);
  const isAddress = database.hosts.some((host) => new RegExp(`(?<![\\w.-])${escaped(host)}(?![\\w.-]|://)`).test(text));
  const places = [
    String.raw`${afterOption}${spelled}(?![^\s"'${wordEnd}])`,
    ...(isAddress
      ? [`(?<=:)${spelled}(?=@)`, String.raw`(?<=(?:[Pp]assword|[Pp]wd)=)${spelled}(?![^\s;&,${wordEnd}])`]
      : []),
  ];
  return text.replace(new RegExp(places.join("|"), "g"), put);
}

/** Whether a string may mean a password at a place that is not replaced. @param same the passwords with that value */
function isInDoubt({ name, text, isFixed }: Use, same: readonly Password[]): boolean {
  const [{ value } = { value: "" }] = same;
  if (text === value && ofName.test(name)) return false;
  const rest = isFixed
    ? text
    : same.reduce((result, password) => withPassword(result, name, password, () => "\0"), text);
  // A scheme, a host, the start of a longer word, or another part of an address is no password.
  const loose = new RegExp(String.raw`(?<!//|@)${spellingsOf(value)}(?![a-z]|://|\.\w)`);
  return rest.split(/[\s\u0002]/).some((word) => !word.includes("\0") && loose.test(word));
}

const spellingsOf = (value: string): string => `(?:${escaped(value)}|${escaped(encodeURIComponent(value))})`;
