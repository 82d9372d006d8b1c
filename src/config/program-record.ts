import { isMapping, mapValues } from "../plan/util/index.ts";
import { asEphemeral } from "./ephemeral.ts";
import { mergeLayers } from "./extends.ts";
import { sectionPrefix } from "./stack-keys.ts";

export type Sections = Readonly<Record<string, unknown>>;

/** The `config` of `deploy()` as plain values. Pulumi's state keeps it for the commands that do not run the program. */
export interface ProgramRecord {
  /** As a stack file has them, with `{ secure: "in the program" }` for each secret. */
  readonly sections: Sections;
  /** The secrets, by paths such as `quorum:backup.password`. Reading them may need the stack's passphrase. */
  readonly secrets: Readonly<Record<string, string>>;
}

/** The type of the resource whose inputs are the record. */
export const recordType = "quorum:stack:ProgramConfig";
export const recordFormat = 1;

/** What `{ secure: … }` has for a secret of the program. */
export const inProgram = "in the program";

/** The secret with the content of a kubeconfig. The sections name `givenKubeconfig` in its place. */
export const kubeconfigKey = `${sectionPrefix}:controlPlane.kubeconfig`;
export const givenKubeconfig = (stack: string): string => `.quorum/${stack}.program.kubeconfig`;

/** Set for the Pulumi CLI by a command of quorum that has merged this record into the stack's values. */
export const recordVariable = "QUORUM_PROGRAM_CONFIG";

/**
 * A stack's sections with those of its program merged over them.
 *
 * @param defaultOf the section of Pulumi.yaml, for one that the stack lacks
 */
export function mergeProgram(
  own: Sections,
  program: Sections,
  stack: string,
  defaultOf: (key: string) => unknown = () => undefined,
): Sections {
  const merged = mapValues(program, (section, key) =>
    isMapping(section) ? mergeLayers([{ [key]: own[key] ?? defaultOf(key) }, { [key]: section }])[key] : section,
  );
  const kept = Object.entries({ ...own, ...merged }).filter(([key]) => program[key] !== null);
  return asEphemeral(Object.fromEntries(kept), stack);
}
