import type { ProgramRecord } from "../../config/program-record.ts";
import type { ProgramArguments } from "../../config/program-report.ts";
import { chooseEngine, type CliChoice } from "../../engine/choose-engine.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { refuseUnsetSecrets } from "../../engine/stack-file/read-stack.ts";
import { attempt, list, present, withoutKeys } from "../../plan/util/index.ts";
import { backendAddress } from "../../program/project/backend.ts";
import { hasOwnCode } from "../../program/project/entry-point.ts";
import { findPulumi } from "../../program/project/find-pulumi.ts";
import { runProcess } from "../../system/process.ts";
import { withoutTasks } from "../../system/progress.ts";
import { canPrompt } from "../../system/prompt.ts";
import { engineOf } from "../stack/open-engine.ts";
import { programArguments } from "../stack/program-arguments.ts";
import type { Flags, Run } from "../stack/run.ts";
import type { DeployArguments } from "./deployment.ts";

/* A stack is read with the `config` that its program last deployed. The commands that deploy the checkout need the one that it has now. */

type Command = "up" | "preview";
type CommandRun = Run<DeployArguments & Flags<"json" | "expect-no-changes">>;

/** @returns undefined unless the user's Pulumi backend has the stack of a program with code of the user's, or is to get it */
async function askCheckout(
  run: Run,
  mayCreate: boolean,
): Promise<{ choice: CliChoice; found: Partial<ProgramArguments> } | undefined> {
  const { stack, options } = run;
  if (!hasOwnCode(workspace) || findPulumi() === undefined || backendAddress(workspace) === undefined) return undefined;
  const { program, project } = stack.options.source;
  const config = attempt(() => stack.config({ allowsTags: true }));
  // Without the program's values, it may be unknown which cluster has the record of the engine.
  const choice = await (config !== undefined && program === undefined
    ? engineOf({ ...run, stack: stack.with({ allowsTags: true }) })
    : chooseEngine({
        ...{
          requested: options.engine,
          workspace,
          project: project.name,
          stack: stack.name,
          fullName: options.fullStack,
        },
        readRecord: () => Promise.resolve({ engine: undefined, isNew: true }),
      }));
  if (choice.engine !== "cli" || choice.backend !== "user") return undefined;
  // On a Mac, a stack of local hosts gets its cluster later, and that may show the direct engine.
  const isLocal = config?.controlPlane.mode === "kubeadm" && config.controlPlane.local;
  const found: Partial<ProgramArguments> = (await programArguments(run, choice, mayCreate && !isLocal)) ?? {};
  if (found.mistake !== undefined) throw new Error(found.mistake);
  return { choice, found };
}

const withRecord = <Given extends Run>(run: Given, program: ProgramRecord | undefined): Given =>
  program === run.stack.options.source.program
    ? run
    : { ...run, stack: run.stack.with({ program: program ?? null }).reload() };

/**
 * Runs a command with the checkout's `config`. If a value of that is only known during the deployment, Pulumi's own command runs instead.
 *
 * @returns the exit code
 */
export async function withCheckoutConfig<Given extends CommandRun>(
  run: Given,
  command: Command,
  work: (run: Given) => Promise<void>,
): Promise<number> {
  const { choice, found } = (await askCheckout(run, command === "up")) ?? {};
  if (found?.moved !== undefined) throw new Error(found.moved);
  if (choice !== undefined && found?.unknown !== undefined)
    return leaveToPulumi(run, command, choice, found.unknown.line);
  await work(withRecord(run, found?.record));
  return 0;
}

async function leaveToPulumi(
  { stack, options, log }: CommandRun,
  command: Command,
  { pulumi, isNew }: CliChoice,
  reason: string,
): Promise<number> {
  const { targets: target, context, configFile, fullStack = stack.name, json = false, rebuild } = options;
  const others = {
    target,
    context,
    rebuild,
    "config-file": configFile,
    "images-from": options["images-from"],
    json: (json && command === "up") || undefined,
  };
  const unusable = Object.keys(present(others)).map((name) => `--${name}`);
  if (unusable.length > 0)
    throw new Error(`${reason}, which does not take quorum's ${list(unusable)}; deploy once without that`);
  if (command === "preview" && isNew)
    throw new Error(
      `${reason}, and your backend has no stack ${fullStack} to preview; run pulumi stack init ${fullStack}`,
    );
  refuseUnsetSecrets(workspace, stack.options);
  log(`${reason}, so pulumi ${command} runs now, with its limits (docs/reference/engines.md#pulumis-own-commands)`);
  const flags = {
    "--yes": command === "up" && (options.yes === true || !canPrompt()),
    "--json": json,
    "--expect-no-changes": options["expect-no-changes"] === true,
  };
  const args = [
    command,
    "--stack",
    fullStack,
    ...Object.entries(flags).flatMap(([flag, isSet]) => (isSet ? flag : [])),
  ];
  const { code } = await withoutTasks(() => runProcess(pulumi, args, { cwd: workspace.root, inherit: true }));
  return code === 0 ? 0 : 1;
}

/** The run for an operation on hosts: with the checkout's `config.controlPlane`, and with all other values as they are deployed. */
export async function withCheckoutHosts<Given extends Run>(run: Given): Promise<Given> {
  const deployed = run.stack.options.source.program;
  const { record, unknown } = (deployed && (await askCheckout(run, false)))?.found ?? {};
  if (deployed === undefined || record === undefined) return run;
  if (unknown?.isOfCluster === true) {
    run.log(`warning: ${unknown.line}, so this operation uses the hosts of the last deployment`);
    return run;
  }
  const combine = <Value>(
    before: Readonly<Record<string, Value>>,
    now: Readonly<Record<string, Value>>,
  ): Record<string, Value> => {
    const isOfHosts = (key: string): boolean => key.startsWith("quorum:controlPlane");
    const removed = Object.keys(before).filter((key) => isOfHosts(key) && !(key in now));
    return {
      ...withoutKeys(before, ...removed),
      ...Object.fromEntries(Object.entries(now).filter(([key]) => isOfHosts(key))),
    };
  };
  return withRecord(run, {
    sections: combine(deployed.sections, record.sections),
    secrets: combine(deployed.secrets, record.secrets),
  });
}
