import type { ProjectFiles, Report } from "../app.ts";
import { type ComposeFile, isTypedMap, pairsOf, stringsOf, type Typed, type TypedMap } from "./compose-file.ts";
import { publicImage } from "../images/builds.ts";
import { envFilesOf } from "./compose-environment.ts";
import {
  isDatabaseVariable,
  isInitialPassword,
  isOwnSecret,
  isPrivate,
  isSecret,
  lacksUser,
  markOf,
} from "../secrets/secret-names.ts";
import { loadProject, type Project } from "./compose-parts.ts";
import { envText } from "./env-examples.ts";
import { type EnvFile, invalidLine, readEnvFile } from "./env-file.ts";
import { listIn, projectVariables } from "./project-variables.ts";
import { hasStandIn, standInsOf, withStandIns } from "./shell-secrets.ts";
import { type Reference, referencesIn, valueOf, type Variables, withVariables } from "./variables.ts";

/** A project with its variables substituted. */
export interface FilledContent extends Pick<Project, "content" | "written" | "sources"> {
  readonly variables: Variables;
  /** The files of these variables and of `include`. */
  readonly envFiles: readonly EnvFile[];
  readonly profiles: readonly string[];
  /** Names of variables without a value; secret ones are replaced with a marker. */
  readonly unset: readonly string[];
  /** Placeholders of the variables for which a secret is generated. */
  readonly generated: Variables;
  /** Secret values that the project takes from variables, with the names of these. */
  readonly secrets: ReadonlyMap<string, string>;
}

/** Whether these profiles enable a service; a service without profiles is always enabled. */
export function isRequested(keys: Typed | undefined, profiles: readonly string[]): boolean {
  const own = isTypedMap(keys) ? stringsOf(keys["profiles"]) : [];
  return own.length === 0 || profiles.includes("*") || own.some((profile) => profiles.includes(profile));
}

interface Inputs {
  readonly shell: Variables;
  /** Answers to prompts, which override all others. */
  readonly given: Variables;
  /** If empty, those of COMPOSE_PROFILES. */
  readonly profiles: readonly string[];
  readonly report: Report;
}

export function filledContent(compose: ComposeFile, files: ProjectFiles, inputs: Inputs): FilledContent {
  const { shell, given, report } = inputs;
  const { variables, ...own } = projectVariables(files, { ...withStandIns(shell), ...given }, compose.envFiles);
  const profiles = inputs.profiles.length > 0 ? inputs.profiles : listIn(variables["COMPOSE_PROFILES"]);
  const project = loadProject(compose, files, variables);
  const { written, sources } = project;
  const envFiles = new Map([...own.envFiles, ...project.envFiles]);
  for (const [path, { invalidLines }] of envFiles) for (const line of invalidLines) report([], invalidLine(path, line));
  const enabled = Object.entries(written["services"] as TypedMap).filter(([name]) =>
    isRequested((project.content["services"] as TypedMap)[name], profiles),
  );
  const used = { ...written, services: Object.fromEntries(enabled) };
  const ofFiles = [...envFiles.values()].flatMap(({ references }) => [...references.values()].flat());
  const inContent = referencesIn(used, variables);
  for (const { name, path } of inContent)
    if (name === "")
      report(path, "${ starts no variable in {}, so it stays; write $$ for a dollar sign", path.join("."));
  const references = [
    ...ofFiles.map((reference) => ({ ...reference, path: [] })),
    ...inContent.filter(({ name, value }) => value !== undefined || project.unset.has(name)),
  ];
  const unset = references.filter(({ value }) => value === undefined);
  // An empty value does not count as a password.
  const empty = referencesIn(used, Object.fromEntries(Object.entries(variables).filter(([, value]) => value !== "")));
  const open = [...unset, ...empty.filter(({ name, value }) => value === undefined && variables[name] === "")];
  const marks = Object.fromEntries(open.flatMap(({ name }) => (isOwnSecret(name) ? [[name, markOf(name)]] : [])));
  const needed = neededBy(withVariables(used.services, { ...variables, ...marks }) as TypedMap, files, marks);
  const isCreated = (name: string) =>
    unset.some((item) => item.name === name && item.isRequired) || needed.some((text) => text.includes(markOf(name)));
  const generated = Object.fromEntries(Object.entries(marks).filter(([name]) => isCreated(name)));
  for (const { name, path } of unset)
    if (name in generated) report(path, "no value is set for {}, so a secret is generated", name);
    else report(path, "no value is set for {}, so it is empty; set it in the stack file", name);
  const taken = [...references, ...passedOn(used, variables)];
  for (const { name, path } of taken)
    if (name !== "PWD" && valueOf(shell, name) !== undefined) report(path, fromShell, name);
  return {
    content:
      Object.keys(generated).length === 0
        ? project.content
        : loadProject(compose, files, { ...variables, ...generated }).content,
    written,
    sources,
    variables,
    envFiles: [...envFiles.values()],
    profiles,
    generated,
    unset: [...new Set(unset.map(({ name }) => name))],
    secrets: new Map([
      ...taken.flatMap(({ name, value = "" }): [string, string][] =>
        value !== "" &&
        value === valueOf(variables, name) &&
        (isSecret(name, value) || (isPrivate(name, value) && !hasStandIn(value)))
          ? [[value, name]]
          : [],
      ),
      ...Object.values(variables).flatMap(standInsOf),
    ]),
  };
}

const fromShell = "the shell sets {}, which is used as in Compose; unset it there if that is not intended";

/** The variables that services and builds take by naming them without a value. */
function passedOn({ services }: TypedMap, variables: Variables): (Reference & { readonly path: string[] })[] {
  return Object.entries(services as TypedMap).flatMap(([service, keys]) => {
    const { environment, build } = isTypedMap(keys) ? keys : ({} as TypedMap);
    return [...pairsOf(environment), ...pairsOf(isTypedMap(build) ? build["args"] : undefined)]
      .filter(([, value]) => value === null)
      .map(([name]) => ({ name, value: valueOf(variables, name), isRequired: false, path: ["services", service] }));
  });
}

/** Strings with the passwords that databases and caches do not start without. */
function neededBy(services: TypedMap, files: ProjectFiles, marks: Readonly<Record<string, string>>): string[] {
  return Object.values(services).flatMap((keys) => {
    if (!isTypedMap(keys)) return [];
    const inFiles = envFilesOf(keys["env_file"]).flatMap(({ path }) =>
      Object.entries(readEnvFile(envText(path, files) ?? "").values),
    );
    const empty = inFiles.flatMap(([name, value]): [string, string | null][] =>
      value === "" && isInitialPassword(name) ? [[name, marks[name] ?? null]] : [],
    );
    const values = Object.fromEntries([...inFiles, ...pairsOf(keys["environment"])]);
    const ofDatabase = [...empty, ...pairsOf(keys["environment"])].flatMap(([name, value]) =>
      isDatabaseVariable(name, publicImage(keys, files)) && !lacksUser(name, values) ? (value ?? []) : [],
    );
    return [
      ...ofDatabase,
      ...stringsOf(keys["command"]).filter((word, index, words) =>
        /requirepass/.test(`${words[index - 1] ?? ""} ${word}`),
      ),
    ];
  });
}
