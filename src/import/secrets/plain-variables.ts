import { list } from "../../plan/util/index.ts";
import { environmentOf } from "../compose/compose-environment.ts";
import { type FilledContent, keysIn } from "../compose/content.ts";
import { containsSecret, hasCredentials, isSecretName } from "../compose/private-values.ts";
import { listIn } from "../compose/project-variables.ts";
import { referencesIn, valueOf } from "../compose/variables.ts";
import { argumentsOf } from "../images/builds.ts";
import type { Service } from "../images/built-image.ts";
import type { ProjectFiles } from "../project/project-files.ts";

interface Variable {
  readonly name: string;
  readonly value: string;
  /** Whether the import makes it a secret, as Git does not have its value. */
  readonly isPrivate: boolean;
}

interface ChosenApp {
  readonly project: FilledContent;
  readonly services: readonly Service[];
  readonly files: ProjectFiles;
}

/**
 * The variables that may be written to the stack file although Git does not have their values: those of `--plain`, else the answer in a
 * terminal.
 *
 * @throws if `--plain` names a variable that the app does not have, or one that looks like a secret
 */
export async function choosePlain(
  app: ChosenApp,
  requested: readonly string[],
  ask: ((question: string) => Promise<string>) | undefined,
): Promise<readonly string[]> {
  const variables = variablesOf(app);
  const privateNames = new Set(variables.flatMap(({ name, isPrivate }) => (isPrivate ? name : [])));
  const candidates = [...privateNames].filter((name) => objectionTo(name, variables) === undefined);
  for (const name of requested) {
    const objection = objectionTo(name, variables);
    const others = candidates.length === 0 ? "" : `, or use some of ${list(candidates)}`;
    if (objection !== undefined)
      throw new Error(`--plain is ${withoutValue(name)}, but ${objection}; remove it${others}`);
  }
  if (requested.length > 0 || ask === undefined || candidates.length === 0) return requested;
  let question = `These variables become secrets, as Git does not have their values: ${candidates.join(" ")}\nPlain settings among them, to commit in the stack file [none]: `;
  for (;;) {
    const names = listIn((await ask(question)).replace(/\s+/g, ","));
    const wrong = names.find((name) => !candidates.includes(name));
    if (wrong === undefined || names.join() === "none") return names.filter((name) => candidates.includes(name));
    question = `${withoutValue(wrong)} is not among them. Type some of ${candidates.join(" ")}, or nothing for none: `;
  }
}

const withoutValue = (word: string): string => word.replace(/=.*/s, "=…");

/** The variables that the Compose file refers to, and those that its services and builds get. */
function variablesOf({ project, services, files }: ChosenApp): Variable[] {
  const used = services.map(({ name }) => keysIn(project.written, name));
  const referenced = [
    ...referencesIn([...used, project.written["configs"] ?? null], project.variables).map(({ name }) => name),
    ...services.flatMap(({ keys }) => Object.keys(argumentsOf(keys))),
  ].flatMap((name) => {
    const value = valueOf(project.variables, name);
    return value === undefined ? [] : { name, value, isPrivate: project.isPrivate(name, value) };
  });
  const ofServices = services.flatMap((service) => {
    const { values, parts } = environmentOf(service, project, { files, report: () => undefined });
    // A part with the name of another variable as its origin is among the references.
    const isPrivate = (name: string): boolean => parts[name]?.some(({ origin }) => origin === "") === true;
    return Object.entries(values).map(([name, value]) => ({ name, value, isPrivate: isPrivate(name) }));
  });
  return [...referenced, ...ofServices];
}

/** Why a variable cannot be a plain setting; undefined if it can. */
function objectionTo(name: string, variables: readonly Variable[]): string | undefined {
  const values = variables.flatMap((variable) => (variable.name === name ? variable.value : []));
  if (values.length === 0) return "the app has no variable with that name";
  if (isSecretName(name)) return "that is the name of a secret, which must not be committed";
  const all = variables.map((other) => [other.name, other.value] as const);
  const hasSecret = (value: string): boolean => hasCredentials(value) || containsSecret(value, all);
  return values.some(hasSecret) ? "its value contains a secret, which must not be committed" : undefined;
}
