import type { ProgramArguments } from "../../config/program-report.ts";
import type { CliChoice } from "../../engine/choose-engine.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { programFile } from "../../program/project/entry-point.ts";
import { rememberSecrets } from "../../system/secret-values.ts";
import type { Run } from "./run.ts";

const answers = new Map<string, Promise<ProgramArguments | undefined>>();

/**
 * What the checkout's program passes to `deploy()`. Pulumi is asked once for each command.
 *
 * @param mayCreate whether a new stack is created in its backend, where its program can read other stacks
 */
export function programArguments(
  { stack, options }: Run,
  choice: CliChoice,
  mayCreate = false,
): Promise<ProgramArguments | undefined> {
  const ask = async (): Promise<ProgramArguments | undefined> => {
    const { askArguments } = await import("../../engine/pulumi-cli/ask-program.ts");
    const { source } = stack.options;
    const found = await askArguments({
      ...{ program: choice.pulumi, backend: choice.backend, isNew: choice.isNew, readOnly: !mayCreate, workspace },
      stack: {
        stack: stack.name,
        configFile: options.configFile,
        source: { ...source, values: source.written ?? source.values, program: undefined },
      },
      fullName: options.fullStack,
      log: () => undefined,
    });
    rememberSecrets(Object.values(found?.record?.secrets ?? {}));
    return found;
  };
  const answer = answers.get(stack.name) ?? ask();
  answers.set(stack.name, answer);
  return answer;
}

/** Runs in place of a program whose arguments Pulumi has reported. Any other program is loaded. */
export async function declareFrom(found: ProgramArguments | undefined): Promise<unknown> {
  if (found === undefined)
    return (await import("../../engine/runtime/load-program.ts")).loadProgram(programFile(workspace));
  return (await import("../../program/deploy-outline.ts")).deployOutline(found);
}
