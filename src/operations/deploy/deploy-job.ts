import { DeliveredError } from "../../engine/inventory/delivered.ts";
import { stackAccess } from "../../engine/kubernetes/cluster-access.ts";
import { isForbidden, type Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { servingKinds } from "../../engine/kubernetes/live-fields.ts";
import type { ChangePlan } from "../../engine/planner/changes.ts";
import { isUnnamed, settingChanges } from "../../engine/planner/failed-jobs.ts";
import { planPulumiRun } from "../../engine/pulumi-cli/pulumi-plan.ts";
import { identityOf, keyOf, type KubeObject } from "../../engine/runtime/objects.ts";
import { changedSteps, evaluate, type Session } from "../../engine/session/session.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import type { Target } from "../../engine/targets.ts";
import { toolTitles } from "../../plan/delivery/index.ts";
import { Interrupted } from "../../system/errors.ts";
import { deployStack } from "./deploy-stack.ts";
import { engineOf, openSession } from "../stack/open-engine.ts";
import { readReleases } from "../records/release-store.ts";
import { digestsOf } from "../records/release.ts";
import { withDigests } from "../records/restore-sections.ts";
import { digestsIn, imageLocation } from "../records/running-release.ts";
import type { Run } from "../stack/run.ts";
import { chooseSecrets } from "../secrets/checkout-secrets.ts";
import { jobLabel } from "../../plan/jobs/index.ts";
import { longestRunSeconds } from "../jobs/follow-run.ts";
import { skipUnchangedHosts } from "./unchanged-hosts.ts";

/**
 * Deploys a failed one-off job alone, if the stack file now has other settings for it, which runs it again. Its images stay.
 *
 * @returns false if nothing has changed, or if that cannot be known
 * @throws if the job fails again
 */
export async function deployChangedJob(
  given: Run,
  kubectl: Kubectl,
  name: string,
  failed: KubeObject,
  showProgress: () => Disposable | undefined,
): Promise<boolean> {
  const run = await withDeployedImages(given, kubectl, failed);
  const plan = await planSettings(run);
  if (typeof plan === "string") {
    run.log(`warning: job ${name} runs with the settings that it failed with, as ${plan}`);
    return false;
  }
  const own = plan.changes.find(({ object }) => object.kind === "Job" && object.metadata.labels?.[jobLabel] === name);
  if (own === undefined) return false;
  const isSameJob = own.object.metadata.name === failed.metadata.name || isUnnamed(own.object);
  if (isSameJob && plan.reruns?.some((rerun) => rerun.name === name) !== true) return false;
  if (own.action !== "create")
    throw new Error(
      `job ${name} has failed with settings that the stack file no longer has, and has already run with its current ones; npx quorum up deletes the failed Job`,
    );
  await refuseHostSteps(run, name);
  // The quota grows with the job's resources.
  const quotas = plan.changes.filter(
    ({ object }) => object.kind === "ResourceQuota" && object.metadata.namespace === failed.metadata.namespace,
  );
  const urns = new Set([own, ...settingChanges(own.object, plan.changes), ...quotas].map(({ desired }) => desired.urn));
  const names: Target["names"] = (object, urn = "") => urns.has(urn) || keyOf(object) === keyOf(identityOf(failed));
  const target = { text: `Job/${name}`, names };
  const { options } = run;
  const timeoutSeconds = longestRunSeconds(own.object);
  const timeout = options.hasTimeout !== true && timeoutSeconds < Infinity && { timeoutSeconds, hasTimeout: true };
  const targeted = { ...run, options: { ...options, targets: [target], ...timeout } };
  run.log(`the settings of job ${name} have changed since it failed, so they are deployed`);
  using _progress = showProgress();
  await deployStack(targeted, { app: { from: "checkout" }, isStage: true, followedJobs: [name] });
  return true;
}

/** Pins the builds to the images of the failed Job and of the latest release, so that code in the checkout is not deployed. */
async function withDeployedImages(run: Run, kubectl: Kubectl, failed: KubeObject): Promise<Run> {
  const config = run.stack.config();
  const built = Object.entries(config.images.builds).flatMap(([name, { digest }]) =>
    digest === undefined ? name : [],
  );
  if (built.length === 0) return run;
  const [latest] = await readReleases(kubectl, { stack: run.stack.name, owner: config.owner }).catch(
    (error: unknown) => {
      if (!isForbidden(error)) throw error;
      return [];
    },
  );
  const [released, used] = [latest && digestsOf(latest), digestsIn([failed], imageLocation(config))];
  const digests = built.flatMap((name) => {
    const [digest = released?.[name]] = used.get(name) ?? [];
    return digest === undefined ? [] : [[name, digest] as const];
  });
  return { ...run, stack: run.stack.changed((sections) => withDigests(sections, Object.fromEntries(digests))) };
}

/** Everything that can be a setting of a job. A change of another workload or a volume must not be in the way. */
const settings: Target = {
  text: "the settings of jobs",
  names: ({ kind }) => !servingKinds.has(kind) && kind !== "CronJob" && kind !== "PersistentVolumeClaim",
};

/** @returns the reason if this user cannot deploy the stack */
async function planSettings(run: Run): Promise<ChangePlan | string> {
  let session: Session;
  try {
    session = await openSession(await chooseSecrets({ ...run, log: () => undefined }));
  } catch (error) {
    if (error instanceof Interrupted) throw error;
    return `not all secrets of the stack can be read here; npx quorum up deploys changed settings`;
  }
  const access = stackAccess(run.stack.onThisMachine().config(), workspace, run.stack.name);
  try {
    const silent = { ...session, targets: [settings], log: () => undefined };
    const { cluster, failure } = await planPulumiRun(silent, { access, isUp: false, mayBeDown: false });
    if (failure !== undefined) throw failure;
    return cluster?.plan ?? "this account may not deploy the stack";
  } catch (error) {
    if (!(error instanceof DeliveredError)) throw error;
    return `${toolTitles[error.tool]} delivers the stack; for changed settings, push them and delete the failed Job`;
  }
}

/** The direct engine runs the pending steps on hosts even if it deploys only some objects. */
async function refuseHostSteps(run: Run, name: string): Promise<void> {
  if (run.stack.config().controlPlane.mode !== "kubeadm" || (await engineOf(run)).engine !== "direct") return;
  const silent = await skipUnchangedHosts(await chooseSecrets({ ...run, log: () => undefined }), {
    app: { from: "checkout" },
  });
  if (changedSteps(await evaluate(await openSession(silent), "preview")).length > 0)
    throw new Error(
      `the settings of job ${name} have changed, but the hosts differ from the stack file too, or are unreachable; deploy both with npx quorum up, which runs the job again`,
    );
}
