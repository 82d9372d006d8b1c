import type { PreviewOptions } from "../../engine/engine.ts";
import { shareLogins } from "../../engine/hosts/shared-logins.ts";
import { shareReads } from "../../system/kube-api/shared-reads.ts";
import type { LoadedRun, Deployment, DeployRun, PreparedRun, WrittenRun } from "./deployment.ts";
import { forPreview } from "./deployments.ts";
import { phasesOf } from "./phase-timer.ts";
import { check } from "./phases/check.ts";
import { load } from "./phases/load.ts";
import { plan } from "./phases/plan.ts";
import { prepare } from "./phases/prepare.ts";
import { record } from "./phases/record.ts";
import { verify } from "./phases/verify.ts";
import { write } from "./phases/write.ts";
import { printOverrides } from "./print-overrides.ts";
import { StackLock } from "./stack-lock.ts";

/**
 * Deploys a stack. `up`, `rollback`, `secret set`, `dev`, `start`, the operations on hosts and Pulumi's own `up` all call this function.
 * A rollback differs only in `load`, which takes the app from a release instead of the checkout.
 *
 *   load     reads the files and the cluster's records, and selects the app and its secrets   changes local files
 *   plan     runs the program with unbuilt images, and compares hosts and objects             changes nothing
 *   check    capacity, policy, ownership and data, and the one prompt                         changes nothing
 *   prepare  builds and pushes images, takes the Lease, runs host steps, compares again       changes the registry and hosts
 *   write    dumps databases, applies the objects, waits, and rolls back                      changes objects
 *   record   stores the result of the release, and its secrets                                changes records
 *   verify   without the Lease: old pods, first backups, certificates, URLs, and what is due
 */
export async function deployStack(given: DeployRun, deployment: Deployment): Promise<WrittenRun> {
  await using _logins = deployment.repairsHosts === true ? undefined : shareLogins();
  await using cleanups = new AsyncDisposableStack();
  const run = { ...given, cleanups };
  await using lock = await StackLock.open(run, deployment);
  const phase = phasesOf(run, deployment, lock);
  let loaded: LoadedRun | undefined;
  let prepared: PreparedRun | undefined;
  // If another run has changed the records before this one has the Lease, all is decided once more, under the Lease.
  while (prepared === undefined) {
    using reading = shareReads();
    loaded = await phase("load", load, run, lock, loaded);
    const planned = await phase("plan", plan, loaded).catch(lock.ignoreIfOvertaken(loaded));
    if (planned === undefined) continue;
    const checked = await phase("check", check, planned);
    reading[Symbol.dispose]();
    prepared = await phase("prepare", prepare, checked, lock);
  }
  await using written = await phase("write", write, prepared);
  const recorded = await phase("record", record, written);
  await lock.release();
  const verified = await phase("verify", verify, recorded);
  if (recorded.end !== undefined) throw recorded.end;
  return verified;
}

/** The first three phases, without the Lease and the prompt. Then it prints the plan. @returns with `json`, the plan as a document */
export async function previewStack(
  run: DeployRun,
  deployment: Deployment,
  options: PreviewOptions,
): Promise<object | undefined> {
  const phase = phasesOf(run, forPreview(deployment));
  using _reading = shareReads();
  const loaded = await phase("load", load, run);
  await using _engine = { [Symbol.asyncDispose]: async () => loaded.deployer[Symbol.asyncDispose]?.() };
  const planned = await phase("plan", plan, loaded, options);
  const checked = await phase("check", check, planned);
  printOverrides(checked);
  return await checked.deployer.show(checked.plan, options);
}
