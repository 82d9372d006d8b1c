import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import {
  givenKubeconfig,
  kubeconfigKey,
  mergeProgram,
  type ProgramRecord,
  type Sections,
} from "../../config/program-record.ts";
import { rememberProgramKeys } from "../../config/stack-lines.ts";
import { attempt, parseJson, valueAt } from "../../plan/util/index.ts";
import { backendAddress } from "../../program/project/backend.ts";
import { hasOwnCode } from "../../program/project/entry-point.ts";
import { findPulumi } from "../../program/project/find-pulumi.ts";
import { readStackState, UnreadState } from "../../program/project/stack-state.ts";
import { readJsonFile, type Workspace, writePrivate } from "../../system/files.ts";
import { printToStderr } from "../../system/output.ts";
import type { StackOptions, StackSource } from "./read-stack.ts";

const records = new Map<string, ProgramRecord | undefined>();

/** The `config` that the stack's program passed to `deploy()` when it was last deployed; undefined if it passed none. */
export function deployedRecord(
  workspace: Workspace,
  { stack, fullStack = stack }: Pick<StackOptions, "stack" | "fullStack">,
): ProgramRecord | undefined {
  if (!hasOwnCode(workspace)) return undefined;
  const copy = join(workspace.stateDir, `${stack}.program.json`);
  const hasLogin = findPulumi() !== undefined && attempt(() => backendAddress(workspace)) !== undefined;
  if (!hasLogin && !existsSync(copy)) return undefined;
  if (!records.has(copy)) records.set(copy, readRecord(workspace, fullStack, copy));
  return records.get(copy);
}

/** @param copy keeps the plain values, so that `status` and `logs` work while the backend is down */
function readRecord(workspace: Workspace, name: string, copy: string): ProgramRecord | undefined {
  try {
    const { record } = readStackState(workspace, name);
    if (record === undefined) rmSync(copy, { force: true });
    else writePrivate(copy, JSON.stringify(record.sections));
    return record;
  } catch (error) {
    if (!(error instanceof UnreadState)) throw error;
    const sections = readJsonFile<Sections>(copy);
    const effect =
      sections === undefined
        ? "any config of deploy() is left out"
        : "the config of deploy() is as this checkout last read it";
    printToStderr(`warning: ${effect}, as ${error.message}`);
    return (
      sections && {
        sections,
        get secrets(): never {
          throw error;
        },
      }
    );
  }
}

/** A stack's files with the values of its program. A kubeconfig among those is written to the file that they name. */
export function withProgram<Source extends StackSource>(
  workspace: Workspace,
  source: Source,
  stack: string,
  program: ProgramRecord | undefined,
): Source {
  rememberProgramKeys(program?.sections);
  if (program === undefined) return source;
  const name = givenKubeconfig(stack);
  if (valueAt(program.sections, ["quorum:controlPlane", "kubeconfig"]) === name) {
    const file = join(workspace.root, name);
    const read = (): string | undefined => program.secrets[kubeconfigKey];
    const content = existsSync(file) ? attempt(read) : read();
    if (content !== undefined) writePrivate(file, content);
  }
  const defaultOf = (key: string): unknown => attempt(() => parseJson(source.project.defaults[key] ?? "", key));
  return {
    ...source,
    program,
    written: source.values,
    values: mergeProgram(source.values, program.sections, stack, defaultOf),
  };
}
