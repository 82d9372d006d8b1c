import { basename } from "node:path";
import { parseYamlDocument, type Problem, yamlValue } from "../plan/util/index.ts";
import { readTextFile } from "./text-file.ts";
import { asMap } from "./overrides.ts";
import { retypedValues } from "./retyped-values.ts";
import { stackKeyProblems } from "./stack-keys.ts";
import type { ParsedFile } from "./stack-lines.ts";

/** A stack's file as the user wrote it. */
export interface StackFile extends ParsedFile {
  readonly path: string;
  /** The content of `config:`. */
  readonly config: Readonly<Record<string, unknown>>;
  /** Values that would silently be lost or changed. */
  readonly problems: readonly Problem[];
  /** Whether values come from environments of Pulumi ESC too. */
  readonly hasEnvironment: boolean;
}

/** Ten times the file of a thousand services. */
const maxMiB = 4;

/** @param projectName the project's name in Pulumi.yaml, which Pulumi uses as the prefix of keys without one */
export function readStackFile(
  file: string,
  projectName: string,
  what = basename(file),
  text = readTextFile(file),
): StackFile {
  const size = Buffer.byteLength(text) / 2 ** 20;
  if (size > maxMiB)
    throw new Error(
      `${what} has ${(Math.ceil(size * 10) / 10).toFixed(1)} MiB, but a stack file can have at most ${maxMiB} MiB; refer to large contents with { file: PATH }, or split the stack`,
    );
  const document = parseYamlDocument(text, what);
  const value = asMap(yamlValue(document, { text, what }) ?? {}, what);
  const config = asMap(value["config"] ?? {}, `${what}: config`);
  const problems = [...stackKeyProblems(value, config, projectName), ...retypedValues(document)];
  return {
    path: file,
    name: what,
    document,
    text,
    config,
    problems,
    hasEnvironment: (value["environment"] ?? null) !== null,
  };
}
