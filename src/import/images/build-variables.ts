import { join } from "node:path/posix";
import { usableArguments } from "../../plan/images/index.ts";
import { withoutKeys } from "../../plan/util/index.ts";
import { environmentOf } from "../compose/compose-environment.ts";
import type { TypedMap } from "../compose/compose-file.ts";
import type { FilledContent } from "../compose/content.ts";
import { readEnvFile } from "../compose/env-file.ts";
import { isNamedFor } from "../compose/env-file-names.ts";
import { isForPages, isPrivate, looksSecret, suitsPages } from "../compose/private-values.ts";
import type { ComposeService } from "../compose/services.ts";
import type { Variables } from "../compose/variables.ts";
import type { ProjectFiles } from "../project/project-files.ts";
import type { Report } from "../project/todos.ts";
import { dockerfileOf, ignoredBy, isForCode, readBuild, withBuild } from "./builds.ts";
import { argumentNamesOf } from "./dockerfile.ts";
import { namesFile } from "./named-files.ts";

interface Sources {
  readonly project: FilledContent;
  readonly files: ProjectFiles;
  /** The services that have this build. */
  readonly users: readonly ComposeService[];
  readonly stack: string;
  /** Whether the stack takes no values of development. */
  readonly servesOthers: boolean;
  readonly report: Report;
}

interface Found {
  /** Undefined if no file has one that is meant for the stack. */
  readonly value: string | undefined;
  /** Set if the value is known to be no secret, as Git has it. */
  readonly isPlain?: boolean;
}

/**
 * The keys of a service whose build also gets the variables that it needs: those that its Dockerfile declares, and those that a framework
 * writes into its pages. A secret never becomes an argument, as the image's history shows it.
 */
export function withBuildVariables({ name, keys }: ComposeService, sources: Sources): TypedMap {
  const { project, files, users, report } = sources;
  const build = readBuild(keys);
  if (build === undefined || isForCode(keys)) return keys;
  const dockerfile = dockerfileOf(keys, files);
  const declared = argumentNamesOf(dockerfile);
  const manifest = files.text(join(build.context, "package.json"));
  const isPublic = (variable: string): boolean => isForPages(variable, manifest);
  const environment = (of: (service: ComposeService) => TypedMap): [string, Found][] =>
    users.flatMap((user) => {
      const { values, parts } = environmentOf({ ...user, keys: of(user) }, project, { files, report: () => undefined });
      return Object.entries(values).map(([variable, value]): [string, Found] => [
        variable,
        { value, isPlain: parts[variable]?.some(isPrivate) !== true },
      ]);
    });
  const context = filesOfContext(keys, sources);
  const ofProject = [...project.envFiles.values()].flatMap((file) => Object.keys(file.values));
  const found = new Map<string, Found>([
    ...context.lost,
    ...ofProject.map((variable): [string, Found] => [variable, { value: project.variables[variable] }]),
    // Compose's `environment` is written for the running container: its NODE_ENV or PORT may not suit the build.
    ...environment((user) => withoutKeys(user.keys, "environment")),
    ...environment((user) => user.keys).filter(([variable]) => isPublic(variable)),
  ]);
  const known = Object.fromEntries([...found].map(([variable, { value = "" }]) => [variable, value]));
  const args: Record<string, string> = {};
  for (const [variable, { value, isPlain = false }] of found) {
    if (variable in build.args || value === "" || !(isPublic(variable) || declared.includes(variable))) continue;
    if (!declared.includes(variable) && value !== undefined && context.copied[variable] === value) continue;
    const isOpen = isPlain || (isPublic(variable) && suitsPages(variable, value ?? "", known));
    if (value !== undefined && looksSecret(variable, value)) report(name, ofSecret(isPublic(variable)), variable);
    else if (value === undefined || (!isOpen && project.isPrivate(variable, value, known)))
      report(name, withoutValue, variable);
    else args[variable] = value;
    if (isPublic(variable) && !usableArguments(dockerfile).includes(variable))
      report(
        name,
        "its Dockerfile must declare {}; add a line ARG NAME for each, before the RUN that builds",
        variable,
      );
  }
  return Object.keys(args).length === 0 ? keys : withBuild(keys, { args: { ...args, ...build.args } });
}

const addArgument = "add to its entry of quorum:images.builds: args: { NAME: VALUE }";
const withoutValue = `its build needs {}, whose value for this stack is unknown or may be a secret; for a plain setting, ${addArgument}`;
const ofSecret = (isPublic: boolean): string =>
  isPublic
    ? `its build does not get {}, which looks like a secret, as the pages would show it; if every visitor may see it, ${addArgument}`
    : "its build does not get {}, as the image's history would show that secret; if it needs it, use a build secret: docs/apps/builds.md";

/**
 * The variables of the env files that frameworks read during a build.
 *
 * @returns those that the build gets with its files, and the others: without a value, unless that is meant for this stack
 */
function filesOfContext(
  keys: TypedMap,
  { files, stack, servesOthers }: Sources,
): { readonly copied: Variables; readonly lost: readonly (readonly [string, Found])[] } {
  const { context = "." } = readBuild(keys) ?? {};
  const copied: Record<string, string> = {};
  const lost = new Map<string, Found>();
  for (const name of new Set([".env", ".env.local", ".env.production", ".env.production.local", `.env.${stack}`])) {
    const path = join(context, name);
    const { values } = readEnvFile(files.text(path) ?? "");
    const isTracked = files.isTracked(path) === true;
    // The import excludes an untracked file from the build, unless the Dockerfile names it.
    if (!ignoredBy(keys, files)(path) && (isTracked || namesFile(dockerfileOf(keys, files), name))) {
      Object.assign(copied, values);
      continue;
    }
    const isMeant = isNamedFor(stack, name) || (!name.includes("production") && (isTracked || !servesOthers));
    const inGit = readEnvFile(files.committed(path) ?? "").values;
    for (const [variable, value] of Object.entries(values))
      if (isMeant) lost.set(variable, { value, isPlain: inGit[variable] === value });
      else if (!lost.has(variable)) lost.set(variable, { value: undefined });
  }
  return { copied, lost: [...lost].filter(([variable, { value }]) => value !== undefined || !(variable in copied)) };
}
