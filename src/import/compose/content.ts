import { basename } from "node:path/posix";
import { mapValues } from "../../plan/util/index.ts";
import { isKnownSetting } from "../../system/plain-settings.ts";
import type { ProjectFiles } from "../project/project-files.ts";
import type { Report } from "../project/todos.ts";
import { type ComposeFile, isTypedMap, stringsOf, type TypedMap } from "./compose-file.ts";
import { type Fill, loadProject } from "./compose-parts.ts";
import { type EnvFile, invalidLine, readEnvFile } from "./env-file.ts";
import { isForPages, isPlain, isSecretName, markPrivate, suitsPages, withOwnMarks } from "./private-values.ts";
import { listIn, projectVariables } from "./project-variables.ts";
import { isRequested } from "./services.ts";
import { variableAdvice } from "./variable-advice.ts";
import { referencesIn, valueOf, type Variables, withVariables } from "./variables.ts";

/** A project with its variables substituted. */
export interface FilledContent {
  readonly content: TypedMap;
  /** The same before variables got their values. */
  readonly written: TypedMap;
  /** The same with marks around each value that Git does not have. */
  readonly marked: TypedMap;
  readonly variables: Variables;
  /** Those that Git has, with the values that it has. */
  readonly committed: Variables;
  /** The files of these variables and of `include`, by their paths. */
  readonly envFiles: ReadonlyMap<string, EnvFile>;
  /** Names of the services that the profiles enable. */
  readonly enabled: readonly string[];
  /** Variables that have no value in a file that refers to them. */
  readonly unset: ReadonlySet<string>;
  /** Placeholders of the variables for which a password is generated. */
  readonly generated: Variables;
  /** The names of the app and of its services. */
  readonly appNames: readonly string[];
  /** Whether a variable has a value that must stay out of committed files. @param beside the other variables of its file */
  readonly isPrivate: (name: string, value: string, beside?: Variables) => boolean;
}

export interface ContentInputs {
  /** With the answers to prompts. */
  readonly shell: Variables;
  /** If empty, those of COMPOSE_PROFILES. */
  readonly profiles: readonly string[];
  readonly generated?: Variables;
  /** Variables that the user has declared to be plain settings. */
  readonly plain?: readonly string[];
}

export function filledContent(compose: ComposeFile, files: ProjectFiles, inputs: ContentInputs): FilledContent {
  const { shell, generated = {}, plain = [] } = inputs;
  const { variables, ...own } = projectVariables(files, { ...shell, ...generated }, compose.envFiles);
  const profiles = inputs.profiles.length > 0 ? inputs.profiles : listIn(variables["COMPOSE_PROFILES"]);
  const load = (fill: Fill) => loadProject(compose, files, variables, fill);
  const [unset, required] = [new Set<string>(), new Set<string>()];
  const { content, ...included } = load((part, scope) =>
    withVariables(part, scope, ({ name, value, isRequired }) => {
      if (value === undefined) unset.add(name);
      if (value === undefined && isRequired) required.add(name);
    }),
  );
  const services = content["services"] as TypedMap;
  const envFiles = new Map([...own.envFiles, ...included.envFiles]);

  // A variable is public if a clone would get the same value, without this shell.
  const inClone = { ...files, text: files.committed };
  const committed = projectVariables(inClone, generated, [...own.envFiles.keys()]).variables;
  const ofIncluded = [...included.envFiles.keys()].map(
    (path) => readEnvFile(files.committed(path) ?? "", { outer: committed }).values,
  );
  const publicTexts = new Set<string | undefined>();
  const written = load((part, _scope, { file }) => {
    publicTexts.add(files.isTracked(file) === undefined ? files.text(file) : files.committed(file));
    return part;
  });
  const isDefault = (name: string, value: string): boolean =>
    !isSecretName(name) &&
    [...publicTexts].some((text) => [":-", "-"].some((sign) => text?.includes(`\${${name}${sign}${value}}`)));
  const appNames = [
    ...stringsOf(variables["COMPOSE_PROJECT_NAME"] ?? content["name"]),
    basename(files.directory),
    ...Object.keys(services),
  ];
  const manifest = files.text("package.json");
  const isSetting = (name: string, value: string, beside: Variables = {}): boolean =>
    plain.includes(name) ||
    isPlain(name, value, Object.keys(services)) ||
    isKnownSetting(name, value, appNames) ||
    (isForPages(name, manifest) && suitsPages(name, value, { ...variables, ...beside }));
  const isPrivate = (name: string, value: string, beside?: Variables): boolean =>
    !isSetting(name, value, beside) &&
    !isDefault(name, value) &&
    ![committed, ...ofIncluded].some((values) => valueOf(values, name) === value);
  const marked = load((part, scope, { file }) => {
    const inGit = files.isTracked(file) === undefined ? undefined : (files.committed(file) ?? "");
    const isCommitted = inGit === undefined || inGit === files.text(file)?.trim();
    const isPublic = (name: string, text: string) => isSetting(name, text) || inGit?.includes(text) === true;
    return withVariables(isCommitted ? part : withOwnMarks(part, isPublic), {
      // A value that Compose requires becomes a secret, which `up` then asks for.
      ...Object.fromEntries([...required].map((name) => [name, markPrivate(name, "")])),
      ...mapValues(scope, (value, name) => (isPrivate(name, value) ? markPrivate(name, value) : value)),
    });
  });
  return {
    content,
    written: written.content,
    marked: marked.content,
    variables,
    committed,
    envFiles,
    enabled: Object.keys(services).filter((name) => isRequested(services[name], profiles)),
    unset,
    generated,
    appNames,
    isPrivate,
  };
}

/** The keys of a service in one of a project's forms. */
export const keysIn = ({ services }: TypedMap, name: string): TypedMap =>
  isTypedMap(services) && isTypedMap(services[name]) ? services[name] : {};

/**
 * Reports the variables that these services lack.
 *
 * @param adviceFor how to set a variable that is required, if more is known about it
 * @returns their names
 */
export function reportVariables(
  names: readonly string[],
  project: FilledContent,
  report: Report,
  adviceFor: (name: string) => string | undefined = () => undefined,
): string[] {
  const { written, variables, envFiles, unset } = project;
  for (const [path, { invalidLines }] of envFiles)
    for (const line of invalidLines) report(undefined, invalidLine(path, line));
  const used = { ...written, services: Object.fromEntries(names.map((name) => [name, keysIn(written, name)])) };
  const inContent = referencesIn(used, variables);
  const serviceAt = ([section, name]: readonly (string | number)[]) =>
    section === "services" ? String(name) : undefined;
  for (const { name, path } of inContent)
    if (name === "")
      report(serviceAt(path), "${ starts no variable in {}, so it stays; write $$ for a dollar sign", path.join("."));
  const missing = [
    ...[...envFiles.values()]
      .flatMap(({ references }) => [...references.values()].flat())
      .map((reference) => ({ ...reference, path: [] })),
    ...inContent.filter(({ name }) => unset.has(name)),
  ].filter(({ value }) => value === undefined);
  for (const { name, path, isRequired } of missing)
    report(
      serviceAt(path),
      isRequired
        ? `the app requires {}, but no value is set; ${adviceFor(name) ?? "set each secret that has it with: npx quorum secret set"}`
        : `no value is set for {}, so it is empty, as in Compose; ${variableAdvice(name, "in its place")}`,
      name,
    );
  return [...new Set(missing.map(({ name }) => name))];
}
