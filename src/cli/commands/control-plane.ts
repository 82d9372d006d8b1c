import { endpointProblems } from "../../plan/control-plane/index.ts";
import { refuse } from "../../plan/util/index.ts";
import { endpointOperation, previousEndpoint, renewOperation } from "../../plan/control-plane/operations/index.ts";
import type { OptionName } from "../options/option-table.ts";
import { readWords } from "../options/options.ts";
import { presentCluster } from "../control-plane/query-cluster.ts";
import { printLine } from "../output.ts";
import { executeOperation, type OperationContext, operationContext } from "../control-plane/operation-context.ts";
import { checkRunningApp, deployRunningApp } from "../control-plane/keep-app.ts";
import { recover } from "../control-plane/recover.ts";
import { replace } from "../control-plane/replace.ts";
import { resize } from "../control-plane/resize.ts";
import { restart } from "../control-plane/restart.ts";
import { createRun } from "../run.ts";
import { fillLocalRegistry } from "../steps.ts";
import { upgrade } from "../control-plane/upgrade.ts";

interface Action {
  readonly usage: string;
  /** Number of arguments that must follow the operation's name. */
  readonly words: number | "any";
  /** Options specific to this operation. */
  readonly options?: readonly OptionName[];
  readonly run: (context: OperationContext, words: readonly string[]) => Promise<void>;
}

const actions: Readonly<Record<string, Action>> = {
  endpoint: { usage: "endpoint", words: 0, options: ["existing", "yes"], run: changeEndpoint },
  renew: { usage: "renew", words: 0, options: ["existing", "yes"], run: renew },
  replace: { usage: "replace HOST", words: 1, options: ["allow-empty-volumes", "existing", "yes"], run: replace },
  resize: {
    usage: "resize [--dead HOST,…] [--volumes refuse|abandon]",
    words: 0,
    options: ["dead", "volumes", "allow-empty-volumes", "existing", "yes"],
    run: resize,
  },
  restart: {
    usage: "restart [HOST…] [--needed] [--run FILE]",
    words: "any",
    options: ["needed", "run"],
    run: restart,
  },
  recover: {
    usage: "recover [--from survivor|FILE] [--key FILE] [--dead HOST,…] | recover --member HOST",
    words: 0,
    options: ["from", "key", "dead", "member", "allow-empty-volumes", "existing", "yes"],
    run: recover,
  },
  upgrade: {
    usage: "upgrade VERSION",
    words: 1,
    options: ["existing", "yes"],
    run: (context, [version = ""]) => upgrade(context, version),
  },
};

/** Host operations that `up` must not perform automatically. Each prints its steps first; `--show` stops there. */
export async function controlPlane(argv: string[]): Promise<number> {
  const [operation, ...words] = readWords("control-plane", argv).words;
  const names = Object.values(actions)
    .map(({ usage }) => usage)
    .join(", ");
  if (operation === undefined) throw new Error(`control-plane needs an operation: ${names}`);
  const action = actions[operation];
  if (action === undefined)
    throw new Error(`"${operation}" is not an operation of control-plane; the operations are ${names}`);
  if (action.words !== "any" && words.length !== action.words)
    throw new Error(`usage: npx quorum control-plane ${action.usage}`);
  const common = ["stack", "config-file", "engine", "timeout", "show", "markdown"] as const;
  const allowed = [...common, ...(action.options ?? [])];
  const { options } = readWords(`control-plane ${operation}`, argv, allowed);
  await action.run(operationContext(createRun(options, printLine, printLine)), words);
  return 0;
}

async function changeEndpoint(context: OperationContext): Promise<void> {
  const { plan, settings, options, steps } = context;
  const found = await presentCluster(settings, plan);
  const previous = previousEndpoint(plan, found);
  if (previous !== undefined) refuse("the change of the endpoint", endpointProblems(steps, found, previous));
  await checkRunningApp(context);
  if (previous !== undefined) {
    // A load balancer on local hosts pulls its images before the deployment would provide them.
    if (!options.show) await fillLocalRegistry(context);
    if (!(await executeOperation(endpointOperation(steps, found, previous), context))) return;
  }
  // Also without a change: an earlier run may have ended during its deployment.
  if (!options.show) await deployRunningApp(context);
  printLine(`cluster ${plan.clusterName} has the endpoint ${plan.endpoint}`);
}

async function renew(context: OperationContext): Promise<void> {
  await checkRunningApp(context);
  if (!(await executeOperation(renewOperation(context.plan, context.steps.settings), context))) return;
  printLine("the control plane's certificates are renewed, except for its CAs; updating the stack's kubeconfig");
  await deployRunningApp(context);
}
