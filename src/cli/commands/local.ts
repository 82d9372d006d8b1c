import { existsSync } from "node:fs";
import { join } from "node:path";
import { loadStack } from "../../engine/stack-file/load-stack.ts";
import { readWords } from "../options/options.ts";
import {
  ensureLocal,
  removeStackHosts,
  resetLocal,
  startLoadBalancer,
  status,
  stopLocal,
} from "../../local/cluster.ts";
import { existingHosts, ownerOf } from "../../local/hosts.ts";
import { releaseLine } from "../../local/local-kubernetes.ts";
import { localRequirements } from "../../local/requirements.ts";
import { allowCompiling } from "../../local/toolchain/index.ts";
import { list } from "../../plan/util/index.ts";
import { stateDir } from "../../system/paths.ts";

/** `npx quorum local`: manages the local hosts and their supporting services. */
export async function main(argv: string[]): Promise<number> {
  const { subcommand, options } = readWords("local", argv);
  const { stack, stackOrigin, json } = options;
  if (stackOrigin === undefined && subcommand === "reset") refuseOtherStacks(stack);
  switch (subcommand) {
    case "start": {
      allowCompiling();
      const needs = localRequirements(loadStack(stack), stack);
      await ensureLocal(needs, console.log);
      console.log(releaseLine());
      const kubeconfig = join(stateDir, `${stack}.kubeconfig`);
      if (existsSync(kubeconfig))
        await startLoadBalancer(
          { stack, kubeconfig, addresses: needs.hosts.map(({ address }) => address) },
          console.log,
        );
      console.log("hosts are ready; deploy the stack with npx quorum up");
      return 0;
    }
    case "stop":
      await stopLocal();
      console.log("stopped; disks and images are kept for npx quorum local start");
      return 0;
    case "remove": {
      const removed = await removeStackHosts(stack);
      console.log(
        removed.length === 0
          ? `stack ${stack} has no hosts on this machine`
          : `removed: ${removed.map(({ name }) => name).join(", ")} of stack ${stack}; hosts of other stacks are kept`,
      );
      return 0;
    }
    case "reset":
      await resetLocal(stack);
      console.log("removed: hosts, networks, disks and daemons of this project; the build cache is kept");
      return 0;
    default:
      return printStatus(json);
  }
}

/** `reset` acts on all hosts. @throws if that is more than `--stack` asks for */
function refuseOtherStacks(stack: string): void {
  const owners = existingHosts().flatMap((name) => ownerOf(name)?.stack ?? []);
  const others = [...new Set(owners)].filter((owner) => owner !== stack);
  if (others.length > 0)
    throw new Error(
      `--stack is "${stack}", but local reset acts on the hosts of ${list(others)} too; delete only this stack's hosts with npx quorum local remove --stack ${stack}, or omit --stack to delete theirs too, with all volumes`,
    );
}

/** Exit code 1 if a component has crashed. */
async function printStatus(json: boolean): Promise<number> {
  const found = await status();
  if (json) console.log(JSON.stringify(found, undefined, 2));
  else {
    for (const part of found) {
      const release = part.kubernetes === undefined ? "" : `  Kubernetes ${part.kubernetes}`;
      const columns = [part.name.padEnd(16), part.state.padEnd(8), String(part.pid ?? "-").padEnd(8), part.log];
      console.log(`${columns.join(" ")}${release}`);
      if (part.lastWords !== undefined) console.log(part.lastWords.replaceAll(/^/gm, "    | "));
    }
  }
  return found.some(({ state }) => state === "died") ? 1 : 0;
}
