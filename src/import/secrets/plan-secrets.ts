import { isInitialPassword } from "../../plan/platform/index.ts";
import { secretIn, shellQuote, valueAt, withoutEmptyFields } from "../../plan/util/index.ts";
import type { Environments } from "../compose/compose-environment.ts";
import { stringsOf, type Typed } from "../compose/compose-file.ts";
import { type FilledContent, keysIn } from "../compose/content.ts";
import { isPlain, isPrivate, isSecretName, type Part, partsOf } from "../compose/private-values.ts";
import { wordsOf } from "../compose/words.ts";
import { publicImage } from "../images/builds.ts";
import type { Service } from "../images/built-image.ts";
import { publicImageFacts } from "../images/public-images.ts";
import { withLabels, wordsWithLabels } from "../network/detected-calls.ts";
import { labelOf } from "../project/label-names.ts";
import type { ProjectFiles } from "../project/project-files.ts";
import type { Report } from "../project/todos.ts";
import { generatedPasswords, isMark, type Password, type Use, withPassword, wordEnd } from "./database-passwords.ts";
import { type SecretReference, withReferences, withShellVariables } from "./secret-references.ts";

/** A service's environment, split into plain values and secrets. */
export interface SplitEnvironment {
  readonly env: Record<string, string>;
  /** Variable to `<secret>/<key>`. */
  readonly generated: Record<string, string>;
  /** Values for the secrets file; empty if the user has yet to set one. */
  readonly kept: Record<string, string>;
  /** For those of `kept` that are the value of a variable of the project: its name. */
  readonly origins: Record<string, string>;
}

/** A service's settings without their secrets. */
export interface ServiceSecrets extends SplitEnvironment {
  /** The arguments of a key, with `$(NAME)` for each secret. The variables are added to the environment. */
  readonly wordsOf: (key: "entrypoint" | "command") => string[] | undefined;
  /** The test of Compose's health check, with a token for each secret. */
  readonly test: () => Typed | undefined;
  /** A command that has such tokens, with a shell that expands their variables. */
  readonly inShell: (command: readonly string[]) => readonly string[];
}

export interface SecretPlan {
  /** For quorum:security.generatedSecrets. */
  readonly generatedSecrets: Readonly<Record<string, object>>;
  readonly services: ReadonlyMap<string, ServiceSecrets>;
}

interface SecretSources {
  readonly project: FilledContent;
  readonly environments: Environments;
  readonly files: ProjectFiles;
  /** Contents of files and arguments of builds, in which nothing is changed. */
  readonly fixed: readonly string[];
  /** Services that others call. */
  readonly called: ReadonlySet<string>;
  /** Services whose data already exist. */
  readonly withData: ReadonlySet<string>;
  /** Services whose health check is not used. */
  readonly unchecked: ReadonlySet<string>;
  readonly report: Report;
}

/**
 * Decides where each value of an app goes. What Git does not have goes to the secrets file, and so does what a name or a form shows to
 * be a secret. Only the passwords of known databases are generated, and they stay equal wherever they are used.
 */
export function planSecrets(services: readonly Service[], sources: SecretSources): SecretPlan {
  const { project, environments, files, fixed, unchecked } = sources;
  const uses = services.flatMap(({ name: service }) => {
    const keys = ["entrypoint", "command", ...(unchecked.has(service) ? [] : ["test"])];
    const commands = keys.map((key) => ["", commandParts(project, service, key)] as const);
    return [...Object.entries(environments.get(service)?.parts ?? {}), ...commands].flatMap(([name, parts]) =>
      parts.map((part): Use => ({
        service,
        name: parts.length === 1 ? name : "",
        text: part.text,
        isFixed: isPrivate(part),
      })),
    );
  });
  const others = fixed.map((text): Use => ({ service: "", name: "", text, isFixed: true }));
  const passwords = generatedPasswords(services, [...uses, ...others], sources);
  const distinct = passwords.filter(
    ({ value }, index) => passwords.findIndex((item) => item.value === value) === index,
  );
  const byDatabase = Map.groupBy(distinct, ({ database }) => database);
  const sourceOf = new Map<string, string>();
  const generatedSecrets = [...byDatabase].map(([{ label, keys }, own]): [string, object] => {
    const short = own.map(({ variable }) => (/ROOT/.test(variable) ? "root-password" : "password"));
    const names = new Set(short).size === own.length ? short : own.map(({ variable }) => labelOf(variable));
    own.forEach(({ value }, index) => sourceOf.set(value, `${label}/${names[index] ?? ""}`));
    const { passwordLength: length } = publicImageFacts(publicImage(keys, files));
    return [label, withoutEmptyFields({ keys: names.join() === "password" ? undefined : names, length })];
  });
  const generated = passwords.map((password) => ({ ...password, source: sourceOf.get(password.value) ?? "" }));
  return {
    generatedSecrets: Object.fromEntries(generatedSecrets),
    services: new Map(services.map((item) => [item.name, secretsOf(item, { ...sources, services, generated })])),
  };
}

/** The arguments of `entrypoint`, `command` or the health check's `test` as one string, in its parts. */
function commandParts({ content, marked }: FilledContent, service: string, key: string): Part[] {
  const [real = "", withMarks] = [content, marked].map((form) => {
    const value = valueAt(keysIn(form, service), key === "test" ? ["healthcheck", key] : [key]) as Typed | undefined;
    return (key === "test" ? stringsOf(value) : (wordsOf(value) ?? [])).join(wordEnd);
  });
  return partsOf(real, withMarks);
}

/** The value of an option such as `--requirepass`, and the password of a URL. */
const inPublicText =
  /(?<=(?:^|[\s\u0002])--[\w.-]*(?:password|requirepass|secret|token)[=\s\u0002]["']?)[^\s"'$\u0002\u0003/-][^\s"'\u0002\u0003]*|(?<=:\/\/[^\s/:@]*:)[^\s/:@$\u0002\u0003]+(?=@)/g;
/** Stands for the secret with this number, while hostnames are replaced and a check is converted. */
const token = /\u0003(\d+)\u0003/g;

type Secret = { readonly name: string } & (
  { readonly source: string } | { readonly value: string; readonly origin?: string }
);

function secretsOf(
  service: Service,
  sources: SecretSources & { services: readonly Service[]; generated: readonly (Password & { source: string })[] },
): ServiceSecrets {
  const { project, environments, services, generated: passwords, report } = sources;
  const { values = {}, parts = {} } = environments.get(service.name) ?? {};
  const own: SplitEnvironment = { env: {}, generated: {}, kept: {}, origins: {} };
  const secrets: Secret[] = [];
  const hide = (secret: Secret): string => `\u0003${secrets.push(secret) - 1}\u0003`;
  const reportCommitted = (name: string): void =>
    report(
      service.name,
      isInitialPassword(name)
        ? "the value of {} is committed, so it is no secret; replace it, and its copies in clients, in one step: npx quorum secret set --env-file FILE"
        : "the value of {} is committed, so it is no secret; replace a placeholder with: npx quorum secret set",
      name,
    );

  /** @param name the variable with this value, or a name for the secrets of a command */
  const withTokens = (all: readonly Part[], name: string): string =>
    all
      .map(({ text, origin }) => {
        const replaced = passwords
          .filter(({ value }) => origin === undefined || isMark(value))
          .reduce((result, { source, ...password }) => {
            const put = () => hide({ name: source, source });
            return withPassword(result, all.length === 1 ? name : "", password, put);
          }, text);
        if (origin === undefined) return replaced;
        // Each argument needs a variable of its own.
        return replaced.replace(/\u0003\d+\u0003|[^\u0002\u0003]+|^$/g, (value) =>
          value.startsWith("\u0003")
            ? value
            : hide({ name: origin || name, value: withLabels(value, origin, services), origin }),
        );
      })
      .join("");
  const withoutPasswords = (text: string, name: string): string =>
    text.replace(inPublicText, (value) => hide({ name: `${name}_PASSWORD`, value }));
  /** Name of the variable with a secret; adds the variable to the service if it has none yet. */
  const variableOf = (secret: Secret): string => {
    const [target, desired] = "source" in secret ? [own.generated, secret.source] : [own.kept, secret.value];
    const wanted = secret.name.toUpperCase().replace(/[^A-Z0-9]+/g, "_");
    const present = "source" in secret ? Object.keys(target).find((name) => target[name] === desired) : undefined;
    let name = present ?? wanted;
    const isTaken = () => target[name] !== desired && [values, own.generated, own.kept].some((all) => name in all);
    for (let count = 2; isTaken(); count++) name = `${wanted}_${count}`;
    target[name] = desired;
    if ("origin" in secret && secret.origin) own.origins[name] = secret.origin;
    return name;
  };
  const referencesOf = (text: string): SecretReference[] =>
    [...text.matchAll(token)].flatMap(({ 0: found, 1: number, index }) => {
      const secret = secrets[Number(number)];
      return secret === undefined ? [] : { from: index, to: index + found.length, name: () => variableOf(secret) };
    });
  const expanded = (text: string): string => withReferences(text, referencesOf(text));

  // Variables that are secrets as a whole come first, so that the others can refer to them.
  const texts = Object.entries(values).flatMap(([name, value]) => {
    const text = withTokens(parts[name] ?? [], name);
    const whole = /^\u0003\d+\u0003$/.test(text) ? secrets.at(-1) : undefined;
    const isNamed = text === value && !isPlain(name, value, []) && isSecretName(name) && !/^\.{0,2}\//.test(value);
    const isCommitted = isNamed || (text === value && secretIn(value) !== undefined);
    if (isCommitted) reportCommitted(name);
    const secret = whole ?? (isCommitted ? { value } : undefined);
    if (secret === undefined) return [[name, withoutPasswords(text, name)] as const];
    // Java property names contain dots, which are not allowed in a secret's name.
    if (!/^[A-Za-z_]\w*$/.test(name)) return [[name, hide({ ...secret, name })] as const];
    if ("source" in secret) own.generated[name] = secret.source;
    else own.kept[name] = withLabels(value, name, services);
    if ("origin" in secret && secret.origin) own.origins[name] = secret.origin;
    return [];
  });
  for (const [name, text] of texts) own.env[name] = expanded(withLabels(text, name, services));

  return {
    ...own,
    wordsOf: (key) => {
      const written = wordsOf(service.keys[key]);
      if (written === undefined || written.length === 0) return written;
      const all = commandParts(project, service.name, key);
      const words = withoutPasswords(withTokens(all, key), key).split(wordEnd);
      return wordsWithLabels(words, service, services).map(expanded);
    },
    test: () => {
      const written = valueAt(service.keys, ["healthcheck", "test"]) as Typed | undefined;
      const all = commandParts(project, service.name, "test");
      const isScript = typeof written === "string" || stringsOf(written)[0] === "CMD-SHELL";
      const script = stringsOf(written).at(-1) ?? "";
      // The shell would not split the value of a variable as it does the script.
      if (isScript && all.some((part) => isPrivate(part) && /[\s"']/.test(part.text)))
        return `eval "${hide({ name: "HEALTH_CHECK", value: script })}"`;
      const text = withTokens(all, "HEALTH_CHECK");
      return written === undefined || typeof written === "string" ? written && text : text.split(wordEnd);
    },
    inShell: (command) => {
      if (referencesOf(command.join()).length === 0) return command;
      const [shell = "", option, text = "", ...more] = command;
      const isShell = /(^|\/)(ba|da|a)?sh$/.test(shell) && option === "-c";
      const script = isShell ? text : command.map(shellQuote).join(" ");
      const referring = withShellVariables(script, referencesOf(script));
      return isShell ? [shell, option, referring, ...more] : ["sh", "-c", referring];
    },
  };
}
