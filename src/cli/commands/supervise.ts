import { createInterface } from "node:readline";
import { kubeconfigPath, stackAccess } from "../../engine/kubernetes/cluster-access.ts";
import { runningDeployer, type RunningProgram } from "../../engine/pulumi-cli/running-program.ts";
import { readStackState, UnreadState } from "../../program/project/stack-state.ts";
import { isOffline } from "../../config/offline.ts";
import { findingsInState } from "../../engine/pulumi-cli/annotate-run.ts";
import type { Session } from "../../engine/session/session.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { RunningStack } from "../../engine/stack-file/running-stack.ts";
import { parseJson } from "../../plan/util/index.ts";
import type { ProgramMessage, SupervisorMessage, SupervisorRequest } from "../../program/supervisor.ts";
import { describeFailure, exitCodeOf, Interrupted } from "../../system/errors.ts";
import { displayTasks } from "../../system/progress.ts";
import { reserveStdout } from "../../system/terminal.ts";
import { addLineNumbers } from "../../config/stack-lines.ts";
import { deployStack, previewStack } from "../../operations/deploy/deploy-stack.ts";
import { openSession } from "../../operations/stack/open-engine.ts";
import { readOptions } from "../options/options.ts";
import type { Run } from "../../operations/stack/run.ts";
import { offNodesOf } from "../../operations/deploy/unchanged-hosts.ts";
import { interrupt } from "../../system/process.ts";
import { currentRebuilds } from "../../config/rebuilds.ts";
import { deployOutline } from "../../program/deploy-outline.ts";
import { evaluateObjects } from "../../engine/session/evaluate-objects.ts";
import { refuseOversized } from "../../operations/deploy/check-capacity.ts";
import { checkPolicyUnderPulumi } from "../../operations/deploy/check-plan.ts";
import { previewSignatures, verifySignatures } from "../../operations/deploy/check-stack.ts";
import { underPulumi } from "../../operations/deploy/deployments.ts";

const send = (message: SupervisorMessage): void => void process.stdout.write(`${JSON.stringify(message)}\n`);
const nothing = (): undefined => undefined;

/** `quorum supervise`: the child process of `Supervisor`, which checks and ends a run of Pulumi's own `up` or `preview`. */
export async function superviseCommand(argv: string[]): Promise<number> {
  const options = readOptions("supervise", argv);
  if (process.stdin.isTTY) throw new Error("only Pulumi runs this command; use: npx quorum up");
  using _stdout = reserveStdout();
  // Pulumi shows the progress.
  using _progress = displayTasks({ isTerminal: false, show: nothing, finish: nothing, close: nothing });
  const channel = openChannel();
  try {
    for (;;) {
      const request = (await channel.messages.next()).value as SupervisorRequest | undefined;
      if (request === undefined) return 0;
      const stack = new RunningStack(request.config, request.record);
      const program = () => deployOutline(request);
      const run: Run = { options: { ...options, stack: stack.name }, stack, program, log: (log) => send({ log }) };
      const { precedesHosts = false } = request;
      if (!precedesHosts && !isOffline(request.config.values))
        return await superviseRun(run, request, channel).then(() => 0);
      // All checks are repeated after the host steps, so before them only a refusal is printed.
      await checkWithoutCluster(precedesHosts ? { ...run, log: nothing } : run, request);
      send({ passed: precedesHosts ? {} : findingsInState(readState(request.config)) });
      if (!precedesHosts) return 0;
    }
  } catch (error) {
    const failure = describeFailure(addLineNumbers(error), process.env["QUORUM_DEBUG"] === "1");
    send({ error: error instanceof Interrupted ? "the deployment is unfinished; run pulumi up again" : failure });
    return exitCodeOf(error);
  } finally {
    process.stdin.destroy();
  }
}

/** The connection to the program. */
interface Channel extends Pick<RunningProgram, "proceed"> {
  readonly messages: AsyncGenerator;
}

/** This process gets no signal from Pulumi. The end of the program interrupts it, unless a rollout may have to be rolled back. */
function openChannel(): Channel {
  let isWriting = false;
  process.stdin.on("end", () => isWriting || interrupt());
  async function* read(): AsyncGenerator {
    try {
      for await (const line of createInterface({ input: process.stdin })) {
        const message = parseJson(line, "the program's message") as ProgramMessage;
        if (message.declared !== undefined) isWriting = false;
        yield message;
      }
    } finally {
      // A paused stream does not report its end.
      process.stdin.resume();
    }
  }
  return {
    messages: read(),
    proceed: (passed) => {
      isWriting = true;
      send({ passed, rebuilds: currentRebuilds() });
    },
  };
}

async function checkWithoutCluster(run: Run, { config, mode }: SupervisorRequest): Promise<void> {
  const { objects } = await evaluateObjects({ ...(await openSession(run)), config }, undefined);
  checkPolicyUnderPulumi({ ...run, plan: { objects } });
  await refuseOversized(run, objects);
  await (mode === "up" ? verifySignatures : previewSignatures)(run);
}

/** Undefined without a CLI that finds it, as for some programs of the Automation API. */
function readState({ organization, project, stack }: SupervisorRequest["config"]): string | undefined {
  try {
    return readStackState(workspace, `${organization}/${project}/${stack}`).text;
  } catch (error) {
    if (!(error instanceof UnreadState)) throw error;
    return undefined;
  }
}

async function superviseRun(run: Run, request: SupervisorRequest, { proceed, messages }: Channel): Promise<void> {
  const { mode, kubeconfig, isPartial } = request;
  const config = run.stack.config();
  const ownHosts =
    kubeconfig === undefined ? undefined : { kubeconfig: kubeconfigPath(kubeconfig, workspace, run.stack.name) };
  const program: RunningProgram = {
    access: config.controlPlane.mode === "existing" ? stackAccess(config, workspace, run.stack.name) : ownHosts,
    isUp: mode === "up",
    mayBeDown: mode === "preview",
    isPartial,
    omitsUserCode: true,
    state: readState(request.config),
    proceed,
    stop: () => send({ stop: true }),
    messages: messages as AsyncIterable<ProgramMessage>,
  };
  const session: Session = {
    ...(await openSession(run)),
    // Pulumi itself fails at a changed step of a host that is off.
    offNodes: config.controlPlane.mode === "kubeadm" ? offNodesOf(config.controlPlane, run.log) : undefined,
    config: request.config,
  };
  if (mode !== "checks" && config.owner === undefined)
    run.log(
      "warning: without quorum:owner, no release is recorded for history and rollback; run npx quorum up once, and commit Pulumi.yaml",
    );
  const deployer = runningDeployer(session, program);
  const preview = { json: false, expectsNoChange: false };
  if (mode === "up") return void (await deployStack(run, underPulumi(deployer)));
  if (mode === "preview") return void (await previewStack(run, underPulumi(deployer), preview));
  // quorum's own `up` has run all phases so far, but could not read the cluster.
  const plan = await deployer.plan();
  if (plan.failure !== undefined) throw plan.failure;
  await deployer.show(plan, preview);
}
