import { endpointProblems } from "../../plan/control-plane/index.ts";
import { refuse } from "../../plan/util/index.ts";
import { endpointOperation, previousEndpoint, renewOperation } from "../../plan/control-plane/operations/index.ts";
import { readWords } from "../options/options.ts";
import { presentCluster } from "../../operations/hosts/query-cluster.ts";
import { printLine } from "../../system/output.ts";
import {
  executeOperation,
  type OperationContext,
  operationContext,
} from "../../operations/control-plane/operation-context.ts";
import { checkRunningApp, deployRunningApp } from "../../operations/control-plane/keep-app.ts";
import { refuseOtherStacks } from "../../operations/hosts/other-stacks.ts";
import { recover } from "../../operations/control-plane/recover.ts";
import { replace } from "../../operations/control-plane/replace.ts";
import { resize } from "../../operations/control-plane/resize.ts";
import { restart } from "../../operations/control-plane/restart.ts";
import { fillLocalRegistry } from "../../operations/deploy/open-stack.ts";
import { upgrade } from "../../operations/control-plane/upgrade.ts";
import { showProgress } from "../progress/show-progress.ts";
import { createRun } from "../create-run.ts";
import { withCheckoutHosts } from "../../operations/deploy/checkout-config.ts";
import { freeDisk } from "../../operations/control-plane/free-disk.ts";

const operations = {
  endpoint: changeEndpoint,
  "free-disk": freeDisk,
  renew,
  replace,
  resize,
  restart,
  recover,
  upgrade: (context: OperationContext, [version = ""]: readonly string[]) => upgrade(context, version),
};

/** Host operations that `up` must not perform automatically. Each prints its steps first; `--show` stops there. */
export async function controlPlane(argv: string[]): Promise<number> {
  const { subcommand, words, options } = readWords("control-plane", argv);
  using _progress = showProgress(options);
  const operation = operations[subcommand as keyof typeof operations];
  const context = operationContext(await withCheckoutHosts(createRun(options, printLine, printLine)));
  const { settings, stack } = context;
  if (!options.show) await refuseOtherStacks(settings.controlPlane, { name: stack.name, owner: stack.config().owner });
  await operation(context, words);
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
