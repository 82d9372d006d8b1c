import { list } from "../../plan/util/index.ts";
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
import type { RunAnnotations } from "../../program/run-annotations.ts";
import { annotationsFor, nameOf } from "./annotate-run.ts";
import { findUnwritten } from "./unwritten-workloads.ts";

/** The program of a plain `pulumi up` or `preview`, which waits for its checks before it declares an object. */
export interface RunningProgram extends PulumiRun {
  /** Lets it continue. */
  readonly proceed: (annotations: RunAnnotations) => void;
  /** Asks it to give Pulumi no further resource, and to report the run as failed. */
  readonly stop: () => void;
  readonly messages: AsyncIterable<ProgramMessage>;
}

/** Plans the run of a program, and lets it continue. Its write is Pulumi's, which ends as in quorum's own `up` of the Pulumi CLI. */
export function runningDeployer(session: Session, program: RunningProgram): Deployer<PulumiPlan> {
  return {
    plan: async () => withTransfers(await planPulumiRun(session, program)),
    compare: async (plan) => withTransfers(await compareForPulumi(session, plan, program)),
    show: async (plan) => {
      warnAboutReruns(session, plan);
      await reportChecks(session, plan);
      program.proceed(annotationsFor(plan.cluster?.plan.changes ?? [], false, plan.cluster?.inventory !== undefined));
      return undefined;
    },
    write: (plan, options) => superviseProgram(session, program, plan, options),
  };
}

async function superviseProgram(
  session: Session,
  program: RunningProgram,
  checked: PulumiPlan,
  options: WriteOptions,
): Promise<Written> {
  warnAboutReruns(session, checked);
  const { cluster } = checked;
  if (cluster !== undefined) await repeatPlatformJobs(session, cluster);
  let built: readonly string[] = [];
  const isStale = cluster?.inventory !== undefined || Object.keys(options.history?.unproven ?? {}).length > 0;
  const supervised = { ...session, lacksTimeoutOption: true };
  const oldConnections = await supervise(supervised, checked, options, async (report, stuck) => {
    stuck?.addEventListener("abort", program.stop);
    program.proceed(annotationsFor(cluster?.plan.changes ?? [], true, isStale));
    const failure = "pulumi up has failed";
    for await (const { images, declared, failed } of program.messages) {
      if (failed === true) return { failure };
      if (images !== undefined) await report((built = images));
      if (declared === undefined) continue;
      await keepRemovedClaims(session, checked, new Set(declared));
      return { failure: undefined };
    }
    return { failure, mayBeCancelled: true };
  });
  const unwritten = cluster === undefined ? [] : await findUnwritten(cluster.kubectl, cluster.plan.changes, built);
  if (unwritten.length > 0)
    session.log(
      `warning: the pods of ${list(unwritten.map(nameOf))} are not as the stack file has them, because of --target or a change that Pulumi's state lacks; to deploy them, run npx quorum up --stack ${session.config.stack}`,
    );
  return { outputs: {}, isPartial: unwritten.length > 0, oldConnections };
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
  for (const name of (cluster?.plan.reruns ?? []).flatMap((rerun) => rerun.name ?? []))
    log(
      `warning: the settings of the failed job ${name} have changed, but pulumi up only runs it again if what it executes has changed; otherwise, use npx quorum job run ${name}`,
    );
}

/** The new Job has the name of the failed one, so Pulumi's state stays right, and its provider waits for it. */
async function repeatPlatformJobs(
  { log, timeoutSeconds }: Session,
  { kubectl, plan }: NonNullable<PulumiPlan["cluster"]>,
): Promise<void> {
  for (const { failed } of (plan.reruns ?? []).filter(({ name }) => name === undefined)) {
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
