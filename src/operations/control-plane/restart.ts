import { basename } from "node:path";
import {
  machinesOf,
  needsRestartScript,
  type Restart,
  restartOperation,
  restartProblems,
} from "../../plan/control-plane/operations/index.ts";
import { refuse } from "../../plan/util/index.ts";
import { printLine } from "../../system/output.ts";
import { readTextFile } from "../../config/text-file.ts";
import { lastLines } from "../../system/process.ts";
import { presentCluster } from "../hosts/query-cluster.ts";
import { executeOperation, type OperationContext } from "./operation-context.ts";
import { addressOf, runOn } from "../hosts/run-operation.ts";
import { Ssh } from "../../engine/hosts/ssh.ts";

type RestartContext = OperationContext<{
  readonly run?: string | undefined;
  readonly needed?: boolean | undefined;
}>;

/** `control-plane restart`: restarts hosts one at a time, drained, for maintenance. */
export async function restart(context: RestartContext, args: readonly string[]): Promise<void> {
  const { plan, settings, options } = context;
  const file = options.run;
  const script = file === undefined ? undefined : { name: basename(file), text: readScript(file) };
  const named = args.length > 0 ? args : machinesOf(plan).map(({ name }) => name);
  const all: Restart = { plan, found: await presentCluster(settings, plan), hosts: named, script };
  refuse("the restart", restartProblems(all));
  const hosts = options.needed === true ? await hostsToRestart(context, named) : named;
  if (hosts.length === 0) {
    printLine("no host reports that it needs a restart");
    return;
  }
  if (await executeOperation(restartOperation({ ...all, hosts }), context))
    printLine(`${hosts.length} of ${hosts.length} hosts restarted`);
}

function readScript(file: string): string {
  const text = readTextFile(file);
  if (!text.startsWith("#!"))
    throw new Error(`--run is "${file}", but its first line must name its interpreter, such as #!/bin/sh`);
  return text;
}

async function hostsToRestart({ settings }: RestartContext, names: readonly string[]): Promise<string[]> {
  using ssh = new Ssh(settings.workspace);
  const responses = await Promise.all(
    names.map(async (name) => {
      const { code, stdout, stderr } = await runOn(ssh, addressOf(settings.controlPlane, name), needsRestartScript);
      if (code !== 0)
        throw new Error(
          `whether ${name} needs a restart is unknown (${lastLines(stderr, 1)[0] ?? `exit code ${code}`}); fix that, or name the hosts to restart without --needed`,
        );
      return stdout.trim() === "yes" ? [name] : [];
    }),
  );
  return responses.flat();
}
