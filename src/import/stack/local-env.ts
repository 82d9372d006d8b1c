import { resolve } from "node:path";
import { attempt, list } from "../../plan/util/index.ts";
import { isEnvFile } from "../../program/env-in-context.ts";
import { pathFrom } from "../../system/files.ts";
import { suitsProduction } from "../../system/plain-settings.ts";
import { envFilesOf } from "../compose/compose-environment.ts";
import type { FilledContent } from "../compose/content.ts";
import { readEnvFile } from "../compose/env-file.ts";
import { isNamedFor } from "../compose/env-file-names.ts";
import { mountsOf } from "../compose/mounts.ts";
import { isPlain, isSecretName, isValueAt, withheldValue } from "../compose/private-values.ts";
import { listIn } from "../compose/project-variables.ts";
import { referencesIn, type Variables } from "../compose/variables.ts";
import type { ComposeSource } from "../sources/sources.ts";
import { servicesOf, translateCompose, type Translation, type UserInput } from "../translate/translate.ts";

/** An app that takes only names from the env files of this machine. */
export interface WithoutLocalEnv {
  readonly source: ComposeSource;
  readonly shell: Variables;
  /** Says which files give values, and which do not. */
  readonly notes: readonly string[];
  /** Marks the secrets of the source's translation whose values come from those files. */
  readonly withhold: (app: Translation, input: UserInput) => Translation;
}

/**
 * Keeps the values of development out of a stack for other users. They are those that Git does not have, in env files that neither the
 * command line nor their own name assigns to the stack. The import still reads them, as their addresses determine `calls`.
 *
 * @param root directory of the stack file
 */
export function withoutLocalEnv(source: ComposeSource, input: UserInput, root: string): WithoutLocalEnv {
  const { files } = source;
  const { stack = "", shell = {}, plain = [] } = input;
  const { project, services } = servicesOf(source, input);
  const absolute = (path: string): string => resolve(files.directory, path);
  const given = [...(source.envFiles ?? []), ...listIn(shell["COMPOSE_ENV_FILES"])].map(absolute);
  const ofServices = services.flatMap(({ keys }) => [
    ...envFilesOf(keys["env_file"]).map(({ path }) => path),
    ...mountsOf(keys).flatMap((mount) => (isEnvFile(mount.source ?? "") ? (mount.source ?? []) : [])),
  ]);
  const read = [...new Set([...project.envFiles.keys(), ...ofServices].map(absolute))].filter(files.text);
  const changedIn = (path: string): [name: string, value: string][] => {
    const inGit = valuesOf(files.committed(path));
    return Object.entries(valuesOf(files.text(path))).filter(([name, value]) => value !== "" && inGit[name] !== value);
  };
  const local = read.filter(
    (path) =>
      !given.includes(path) && !isNamedFor(stack, pathFrom(files.directory, path)) && changedIn(path).length > 0,
  );
  const stated = given.flatMap((path) => Object.keys(valuesOf(files.text(path))));
  const isOpen = ([name, value]: [string, string]): boolean =>
    !stated.includes(name) && !suitsProduction(name, value, project.appNames) && !isLayout(name, value, project);
  // A later line overrides an earlier one, and a name alone gets the value of --env-file.
  const withLines = (lineOf: (name: string, value: string) => string, last = ""): ComposeSource => {
    const added = (path: string): string[] =>
      changedIn(path).map((entry) => (isOpen(entry) ? lineOf(...entry) : stated.includes(entry[0]) ? entry[0] : ""));
    const text = (path: string): string | undefined =>
      local.includes(absolute(path)) ? [files.text(path), ...added(absolute(path)), last].join("\n") : files.text(path);
    return { ...source, files: { ...files, text } };
  };
  const open = new Set(
    local.flatMap((path) =>
      changedIn(path)
        .filter(isOpen)
        .map(([name]) => name),
    ),
  );
  const defaulted = [...open].filter((name) => !(name in shell) && defaultOf(name, project) !== undefined);
  const declared = [...open].filter((name) => plain.includes(name) && !defaulted.includes(name));
  const shown = (paths: readonly string[]): string => list(paths.map((path) => pathFrom(root, path)));
  const taken = read.filter((path) => !local.includes(path));
  return {
    source: withLines((name, value) => {
      if (defaulted.includes(name)) return `${name}=${quoted(defaultOf(name, project) ?? "")}`;
      // Such values would be written to the stack file, or would decide on its probes.
      const isRevealed = !project.isPrivate(name, value) || value.includes("*");
      return isRevealed && !declared.includes(name) ? `${name}=${withheldValue(name)}` : "";
    }),
    shell: { ...Object.fromEntries(defaulted.map((name) => [name, ""])), ...shell },
    notes: [
      taken.length > 0 && `stack ${stack} gets the values of ${shown(taken)}`,
      local.length > 0 &&
        `read only names and plain settings from ${shown(local)}, whose values may be for development; --env-file FILE gives the import those of stack ${stack}`,
      defaulted.length > 0 && `the Compose file's defaults apply to ${list(defaulted)}`,
    ].filter((note) => note !== false),
    withhold: (app, answered) => {
      if (local.length === 0) return app;
      // A secret comes from these files if it changes with them.
      const other = attempt(() =>
        translateCompose(
          withLines((name) => `${name}=${withheldValue(name, "other")}`, "#"),
          answered,
        ),
      );
      const withheld = Object.keys(app.secrets).filter((key) => other?.secrets[key] !== app.secrets[key]);
      const text = `the secrets get no values from ${shown(local)}; move plain settings from secrets.env to env, and set the others with: npx quorum secret set --env-file FILE --stack ${stack}`;
      const toReview = `${shown(local)} may be for development, so check the values that it gave to ${list(declared)}`;
      const texts = [...(withheld.length === 0 ? [] : [text]), ...(declared.length === 0 ? [] : [toReview])];
      return { ...app, withheld, todos: [...app.todos, ...texts.map((todo) => ({ service: undefined, text: todo }))] };
    },
  };
}

/** Says which secrets the user has yet to set. @param withheld their keys, with the values of this machine */
export function missingValues(stack: string, withheld: readonly (readonly [key: string, value: string])[]): string[] {
  if (withheld.length === 0) return [];
  const namesOf = (some: typeof withheld): string[] => [
    ...new Set(some.map(([key]) => key.replace(/^.*\.(?=\w+$)/, ""))),
  ];
  const equal = [...Map.groupBy(withheld, ([, value]) => value).values()].map((some) =>
    namesOf(some).filter(isSecretName),
  );
  return [
    `up needs values for ${list(namesOf(withheld))}; set them with: npx quorum secret set NAME --stack ${stack}, or with --env-file FILE in place of NAME`,
    ...equal.flatMap((names) => (names.length > 1 ? `${list(names)} are equal here, and may have to stay so` : [])),
  ];
}

/** References are not expanded, so that a value which consists of them is not empty. */
const valuesOf = (text = ""): Variables => readEnvFile(text.replaceAll("$", "%")).values;

/** Whether a value says how the services fit together, as a port, an image's version or the name of a service does. */
function isLayout(name: string, value: string, { written, variables, content }: FilledContent): boolean {
  if (!isPlain(name, value, Object.keys(content["services"] ?? {}))) return false;
  if (!isPlain(name, value, []) || (/(^|[_.]|PG)PORT(_NUMBER)?$/i.test(name) && /^\d+$/.test(value))) return true;
  return referencesIn({ services: written["services"] ?? null }, variables).some(
    (reference) => reference.name === name && !isValueAt(reference.path),
  );
}

/** The first default of a variable, if the Compose file has one wherever it uses it. That of a secret is a placeholder, and does not count. */
function defaultOf(name: string, { written, variables }: FilledContent): string | undefined {
  const uses = referencesIn(written, { ...variables, [name]: "" }).filter((reference) => reference.name === name);
  const isSecret = [name, ...uses.map(({ path }) => String(path.at(-1)))].some(isSecretName);
  return !isSecret && uses.every(({ value }) => Boolean(value)) ? uses[0]?.value : undefined;
}

/** A value as an env file needs it, so that nothing in it is expanded. */
const quoted = (value: string): string => `"${value.replace(/["\\$]/g, "\\$&")}"`;
