import { count, list } from "../../plan/util/index.ts";
import type { ProgramMessage } from "../../program/supervisor.ts";
import { ExitError } from "../../system/errors.ts";
import type { Deployer, WriteOptions, Written } from "../engine.ts";
import { liveEntry } from "../inventory/adopt.ts";
import { refusedExitCode } from "../inventory/data-guards.ts";
import { keepClaims } from "../inventory/keep-claims.ts";
import { isOurs } from "../inventory/stack-home.ts";
import { repeatJob } from "../planner/failed-jobs.ts";
import { describe, identityOf, type KubeObject } from "../runtime/objects.ts";
import type { Session } from "../session/session.ts";
import { type PulumiPlan, compareForPulumi, findWorkloads, planPulumiRun, type PulumiRun } from "./pulumi-plan.ts";
import { reportChecks, supervise } from "./supervise.ts";
import type { RunFindings } from "../../program/run-findings.ts";
import { findingsFor, findingsInState, nameOf, withJobsOf } from "./annotate-run.ts";
import { findUnrepeated, suspendOutdated } from "./repeat-migrations.ts";
import { findUnwritten } from "./unwritten-objects.ts";
import { describeDrift, driftedObjects } from "./state-objects.ts";
import { adoptionLine, deleteAbandonedRuns, describeUnrecorded, mayAdopt } from "./unrecorded-objects.ts";
import { defaultsOfValues } from "../../config/schema/editions.ts";
import type { ObjectChange } from "../planner/changes.ts";

/** The program of a plain `pulumi up` or `preview`, which waits for its checks before it declares an object. */
export interface RunningProgram extends PulumiRun {
  /** Lets it continue. */
  readonly proceed: (findings: RunFindings) => void;
  /** Asks it to give Pulumi no further resource, and to report the run as failed. */
  readonly stop: () => void;
  readonly messages: AsyncIterable<ProgramMessage>;
}

/** A stack that has moved to another cluster lacks all its objects. */
const namedObjects = 10;

/** Plans the run of a program, and lets it continue. Its write is Pulumi's, which ends as in quorum's own `up` of the Pulumi CLI. */
export function runningDeployer(session: Session, program: RunningProgram): Deployer<PulumiPlan> {
  return {
    plan: async () => withTransfers(await planPulumiRun(session, program)),
    compare: async (plan) => withTransfers(await compareForPulumi(session, plan, program)),
    show: async (plan) => {
      await reportChecks(session, plan);
      program.proceed(reportFindings(session, program, plan));
      return undefined;
    },
    write: (plan, options) => superviseProgram(session, program, plan, options),
  };
}

/** Says how the cluster differs from Pulumi's state, and what this run does about it. @param isUnproven whether the last run has not ended well */
function reportFindings(
  session: Session,
  { state, isUp }: PulumiRun,
  plan: PulumiPlan,
  isUnproven = false,
): RunFindings {
  const { log, config } = session;
  const { cluster, unrecorded = [] } = plan;
  warnAboutReruns(session, plan);
  if (cluster === undefined) return isUp ? {} : findingsInState(state);
  const isAllStale = isUnproven || cluster.inventory !== undefined;
  const reverts = isAllStale || defaultsOfValues(config.values).revertsUnderPulumi;
  const drifted = state === undefined ? [] : driftedObjects(state, cluster.plan);
  const fix = `npx quorum up --stack ${config.stack}`;
  for (const each of drifted.slice(0, namedObjects))
    log(
      reverts && each.change.live !== undefined
        ? `warning: ${describeDrift(each)}; pulumi up reverts that`
        : `warning: ${describeDrift(each)}, and pulumi up does not restore it; run ${fix}`,
    );
  if (drifted.length > namedObjects)
    log(
      `warning: ${count(drifted.length - namedObjects, "more object")} changed outside Pulumi; to restore all, run ${fix}`,
    );
  const adopts = state !== undefined && unrecorded.length > 0 && mayAdopt(state, plan);
  if (adopts) log(adoptionLine(unrecorded));
  else if (unrecorded.length > 0 && cluster.inventory === undefined)
    log(
      `warning: Pulumi's state lacks ${describeUnrecorded(unrecorded)}, which pulumi up cannot create again; if you are logged in to the stack's backend, run ${fix}`,
    );
  const isStale = (change: ObjectChange): boolean =>
    isAllStale || (reverts && drifted.some((each) => each.change === change));
  return withJobsOf(state, { ...findingsFor(cluster.plan.changes, isUp, isStale), adopts });
}

async function superviseProgram(
  session: Session,
  program: RunningProgram,
  checked: PulumiPlan,
  options: WriteOptions,
): Promise<Written> {
  const { cluster, unrecorded = [] } = checked;
  const findings = reportFindings(session, program, checked, Object.keys(options.history?.unproven ?? {}).length > 0);
  if (cluster !== undefined) await repeatPlatformJobs(session, cluster);
  let end: ProgramMessage = {};
  const supervised = { ...session, lacksTimeoutOption: true };
  const ended = await supervise(supervised, checked, options, async (report, stuck) => {
    stuck?.addEventListener("abort", program.stop);
    const repeated = cluster && (await suspendOutdated(cluster, program.state, session.timeoutSeconds));
    program.proceed(withJobsOf(program.state, findings, repeated));
    const failure = "pulumi up has failed";
    const jobs: string[] = [];
    for await (const message of program.messages) {
      if (message.job !== undefined) jobs.push(message.job);
      end = { ...end, ...message };
      if (message.failed === true) return { failure };
      if (message.images !== undefined) await report(message.images);
      if (message.declared === undefined) continue;
      await keepRemovedClaims(session, checked, new Set(message.declared));
      return { failure: undefined };
    }
    return { failure, mayBeCancelled: true, jobs };
  });
  if (cluster === undefined) return { outputs: {}, ...ended };
  const { images = [], declared, skipped = [] } = end;
  const { revertsUnderPulumi } = defaultsOfValues(session.config.values);
  const { missing, unchanged } = await findUnwritten(cluster.kubectl, cluster.plan.changes, images, revertsUnderPulumi);
  const gaps = [
    ...[...new Set([...skipped, ...(await findUnrepeated(cluster))])].map(
      (name) => `the migration ${name} has not run`,
    ),
    ...missing.map((object) => `${describe(identityOf(object))} is missing`),
    ...unchanged.map((object) => `${describe(identityOf(object))} is not as the stack file has it`),
  ];
  const shown =
    gaps.length > namedObjects + 1
      ? [...gaps.slice(0, namedObjects), `${gaps.length - namedObjects} more objects differ`]
      : gaps;
  if (gaps.length > 0)
    session.log(
      `warning: after this run, ${list(shown)}, because of --target or a change that Pulumi's state lacks; to deploy all, run npx quorum up --stack ${session.config.stack}`,
    );
  else await deleteAbandonedRuns(cluster.kubectl, unrecorded, new Set(declared), session.timeoutSeconds);
  return { outputs: {}, isPartial: gaps.length > 0, ...ended };
}

/** A program cannot tell whether `--target` includes the new workload, so it must not stop the old one. */
function withTransfers(plan: PulumiPlan): PulumiPlan {
  const { replaced = [] } = plan.cluster?.plan ?? {};
  if (replaced.length === 0) return plan;
  const failure = new ExitError(
    `another workload gets the volume of ${list(replaced.map(identityOf).map(describe))}, which must stop first, so no object was changed; deploy this change with npx quorum up`,
    refusedExitCode,
  );
  return { ...plan, cluster: undefined, failure };
}

/**
 * A program cannot remove a failed Job from Pulumi's state.
 * Whether it gets a new name is only known once its image is built.
 */
function warnAboutReruns({ log }: Session, { cluster }: PulumiPlan): void {
  for (const name of (cluster?.plan.reruns ?? []).flatMap((rerun) => (rerun.replacedData ? [] : (rerun.name ?? []))))
    log(
      `warning: the settings of the failed job ${name} have changed, but pulumi up only runs it again if what it executes has changed; otherwise, use npx quorum job run ${name}`,
    );
}

/** The new Job has the name of the failed one, so Pulumi's state stays right, and its provider waits for it. */
async function repeatPlatformJobs(
  { log, timeoutSeconds }: Session,
  { kubectl, plan }: NonNullable<PulumiPlan["cluster"]>,
): Promise<void> {
  for (const failed of (plan.reruns ?? []).flatMap(({ name, earlier }) =>
    name === undefined ? (earlier ?? []) : [],
  )) {
    log(`${describe(identityOf(failed))} has failed, and runs again`);
    await repeatJob(kubectl, failed, timeoutSeconds);
  }
}

async function keepRemovedClaims(
  session: Session,
  { cluster, objects }: PulumiPlan,
  declared: ReadonlySet<string>,
): Promise<void> {
  if (cluster === undefined) return;
  const { kubectl, home } = cluster;
  const isRemoved = (object: KubeObject) => isOurs(object.metadata.labels, home) && !declared.has(nameOf(object));
  const sets = (await findWorkloads(cluster, objects)).filter(
    (object) => object.kind === "StatefulSet" && isRemoved(object),
  );
  if (sets.length === 0) return;
  const namespaces = await kubectl.get(
    sets.map(({ metadata }) => ({ apiVersion: "v1", kind: "Namespace", name: metadata.namespace ?? "" })),
  );
  await keepClaims([...sets, ...namespaces.filter(isRemoved)].map(liveEntry), { ...session, kubectl });
}
