import { refuseUnfinishedRestores } from "../../engine/inventory/data-guards.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { type Options, readWords } from "../options/options.ts";
import { type LiveMember, readMembers, selectMembers } from "../../operations/pods/live-app.ts";
import { list } from "../../plan/util/index.ts";
import { openRunningStack } from "../running/open-running.ts";

/** A command for a service's container. */
export interface ServiceCommand {
  readonly kubectl: Kubectl;
  readonly options: Options;
  readonly service: LiveMember;
  readonly command: readonly string[];
}

const shell = ["sh", "-c", "command -v bash >/dev/null && exec bash || exec sh"];

/** Reads `SERVICE [-- COMMAND…]`, and the service from the cluster. @throws if it is missing, unknown or not deployed */
export async function readServiceCommand(verb: "exec" | "run", argv: readonly string[]): Promise<ServiceCommand> {
  const { words, options } = readWords(verb, argv);
  const [name, ...command] = words;
  const { outline, kubectl } = await openRunningStack(options);
  const services = outline.members.filter(({ kind }) => kind === "service").map((member) => member.name);
  if (name === undefined)
    throw new Error(
      `the service is missing; ${verb} SERVICE -- COMMAND, with ${list(services, "or") || "a service of quorum:services"}`,
    );
  const found = await readMembers(kubectl, selectMembers(outline.members, [name]));
  // The instances of CloudNativePG are pods without a workload.
  const service = found.find(({ workloads, pods }) => workloads.length > 0 || (verb === "exec" && pods.length > 0));
  if (service === undefined) throw new Error(`${name} is not deployed; run npx quorum up --stack ${options.stack}`);
  refuseUnfinishedRestores(service.workloads);
  return { kubectl, options, service, command: command.length > 0 ? command : shell };
}

/** Flags of `kubectl exec` that connect this process's input, as a terminal if it is one. */
export const inputFlags = (): string[] => (process.stdin.isTTY && process.stdout.isTTY ? ["-it"] : ["-i"]);
