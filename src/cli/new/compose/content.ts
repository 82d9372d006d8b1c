import type { ProjectFiles, Report } from "../app.ts";
import { type ComposeFile, isTypedMap, pairsOf, stringsOf, type Typed, type TypedMap } from "./compose-file.ts";
import { publicImage } from "../images/builds.ts";
import { isForPrograms } from "../images/image-ports.ts";
import { envFilesOf } from "./compose-environment.ts";
import { isDatabaseVariable, isInitialPassword, isOwnSecret, markOf } from "../secrets/secret-names.ts";
import { readEnvFile, type Unset, withVariables } from "./variables.ts";

/** A Compose file's content with its variables substituted. */
interface FilledContent {
  readonly content: TypedMap;
  readonly variables: Readonly<Record<string, string>>;
  /** Names of variables without a value; secret ones are replaced with a marker. */
  readonly unset: readonly string[];
  /** Placeholders of the variables for which a secret is generated. */
  readonly generated: Readonly<Record<string, string>>;
}

/** Whether these profiles enable a service; a service without profiles is always enabled. */
export function isRequested(keys: Typed | undefined, profiles: readonly string[]): boolean {
  const own = isTypedMap(keys) ? stringsOf(keys["profiles"]) : [];
  return own.length === 0 || own.some((profile) => profiles.includes(profile));
}

/** @param given values that override those of .env */
export function filledContent(
  compose: ComposeFile,
  files: ProjectFiles,
  {
    given,
    profiles,
    report,
  }: {
    readonly given: Readonly<Record<string, string>>;
    readonly profiles: readonly string[];
    readonly report: Report;
  },
): FilledContent {
  const unset: Unset = new Map();
  const inFile = readEnvFile(files.text(".env") ?? "", given, (name) =>
    unset.set(name, { path: [], isRequired: false }),
  );
  const variables = { PWD: ".", ...inFile, ...given };
  const services = Object.entries(compose.content["services"] as TypedMap).filter(([, keys]) =>
    isRequested(keys, profiles),
  );
  const used = { ...compose.content, services: Object.fromEntries(services) };
  withVariables(used, variables, unset);
  // An empty value does not count as a password.
  const withoutValue: Unset = new Map();
  withVariables(used, Object.fromEntries(Object.entries(variables).filter(([, value]) => value !== "")), withoutValue);
  const open = [...unset.keys(), ...withoutValue.keys()].filter(isOwnSecret);
  const marks = Object.fromEntries(open.map((name) => [name, markOf(name)]));
  const marked = withVariables(used, { ...variables, ...marks }, new Map()) as TypedMap;
  const needed = neededBy(marked["services"] as TypedMap, files, marks);
  const isCreated = (name: string) =>
    name in marks && (unset.get(name)?.isRequired === true || needed.some((text) => text.includes(markOf(name))));
  const generated = Object.fromEntries(Object.entries(marks).filter(([name]) => isCreated(name)));
  for (const [name, { path }] of unset)
    if (name in generated) report(path, "no value is set for {}, so a secret is generated", name);
    else report(path, "no value is set for {}, so it is empty; set it in the stack file", name);
  const content = withVariables(compose.content, { ...variables, ...generated }, new Map()) as TypedMap;
  return { content, variables, generated, unset: [...unset.keys()] };
}

/** Strings with the passwords that databases and caches do not start without. */
function neededBy(services: TypedMap, files: ProjectFiles, marks: Readonly<Record<string, string>>): string[] {
  return Object.values(services).flatMap((keys) => {
    if (!isTypedMap(keys)) return [];
    const inFiles = envFilesOf(keys["env_file"]).flatMap(({ path }) =>
      Object.entries(readEnvFile(files.text(path) ?? "")),
    );
    const empty = inFiles.flatMap(([name, value]): [string, string | null][] =>
      value === "" && isInitialPassword(name) ? [[name, marks[name] ?? null]] : [],
    );
    const ofDatabase = isForPrograms(publicImage(keys, files))
      ? [...empty, ...pairsOf(keys["environment"])].flatMap(([name, value]) =>
          isDatabaseVariable(name) ? (value ?? []) : [],
        )
      : [];
    return [
      ...ofDatabase,
      ...stringsOf(keys["command"]).filter((word, index, words) =>
        /requirepass/.test(`${words[index - 1] ?? ""} ${word}`),
      ),
    ];
  });
}
