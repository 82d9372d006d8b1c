import { unshared } from "../../../system/kube-api/shared-reads.ts";
import { requireDeployAccess } from "../../access/deploy-access.ts";
import { checkPublished } from "../../images/check-published.ts";
import { chooseRebuilds } from "../../images/choose-rebuilds.ts";
import { pinTags } from "../../images/pin-tags.ts";
import { checkCheckout } from "../../releases/check-checkout.ts";
import { guardEphemeral } from "../../releases/ephemeral-guard.ts";
import { omitKnownAdvice } from "../../releases/known-advice.ts";
import { chooseSecrets } from "../../secrets/checkout-secrets.ts";
import { recoverSecrets } from "../../secrets/recover-secrets.ts";
import { chooseCluster } from "../../stack/choose-cluster.ts";
import { openEngine, usesPulumi } from "../../stack/open-engine.ts";
import { findFormerName, moveClusterRecord } from "../../stack/renamed-stack.ts";
import { refuseTakenNamespaces } from "../../stack/taken-namespaces.ts";
import { protectTenants, requireOffer } from "../../tenants/guard-tenants.ts";
import { refuseSharedBackups } from "../../tenants/shared-backups.ts";
import { refuseLockout, regainApiAccess } from "../api-access.ts";
import { checkHandover, checkHosts, printHostDifferences, verifySignatures } from "../check-stack.ts";
import { type Deployment, type DeployRun, isNewApp, type LoadedRun, type Step } from "../deployment.ts";
import { ensureOwner, fillLocalRegistry, selectEngine } from "../open-stack.ts";
import { readAhead } from "../read-ahead.ts";
import { resolveApp } from "../resolve-app.ts";
import { inSequence, sideBySide } from "../run-steps.ts";
import type { StackLock } from "../stack-lock.ts";
import { refuseOvertaken } from "../stack-records.ts";
import { skipUnchangedHosts } from "../unchanged-hosts.ts";

/**
 * Selects what is deployed, and refuses what can be known without the program: that is quicker, and names the cause before its effects.
 * A rollback, a new secret or the repair of a host is not refused for what only concerns a new app.
 *
 * @param lock undefined in a preview
 * @param earlier the first attempt of a run that was overtaken
 */
export async function load(
  given: DeployRun,
  deployment: Deployment,
  lock?: StackLock,
  earlier?: LoadedRun,
): Promise<LoadedRun> {
  const { app } = deployment;
  const ofNewApp = (...steps: readonly Step[]): readonly Step[] => (isNewApp(app) ? steps : []);
  const opened = earlier?.opened ?? (await open(given, deployment));
  const records = await lock?.awaitTurn(opened);
  if (lock?.atStart !== undefined && records !== undefined)
    refuseOvertaken(opened.stack.name, app, {
      before: lock.atStart.releases,
      now: records.releases,
      hasWaited: lock.hasWaited,
    });
  let run = await inSequence(opened, deployment, [
    guardEphemeral,
    resolveApp,
    requireOffer,
    ...ofNewApp(checkCheckout),
    fillLocalRegistry,
  ]);
  await sideBySide(run, deployment, [refuseTakenNamespaces, checkHandover]);
  run = await inSequence(run, deployment, [
    ...ofNewApp(chooseRebuilds, chooseSecrets, recoverSecrets),
    // Images that already run need no signature, and their registry may have been on the host that is lost.
    ...(isNewApp(app) || app.from === "release" ? [verifySignatures] : []),
    skipUnchangedHosts,
    refuseLockout,
    checkHosts,
    printHostDifferences,
  ]);
  await sideBySide(run, deployment, [protectTenants, ...ofNewApp(refuseSharedBackups, checkPublished)]);
  if (earlier === undefined) await deployment.beforePlan?.(run);
  const loaded = { ...run, opened, deployer: await (deployment.openEngine ?? openEngine)(run) };
  // Pulumi's plan corrects its state, and its build is part of its write, so that engine needs the Lease from here on.
  if (lock === undefined || records === undefined || lock.isHeld || !usesPulumi(run)) return loaded;
  return (await unshared(() => lock.take(run, false))) ? loaded : load(given, deployment, lock, loaded);
}

/** The steps that do not depend on the stack's records, and so run only once. */
async function open(given: DeployRun, deployment: Deployment): Promise<DeployRun> {
  const { app } = deployment;
  // `start` passes the result of its last stage.
  const run = await inSequence({ ...given, storedReleases: undefined }, deployment, [
    ...(isNewApp(app) ? [pinTags] : []),
    chooseCluster,
    readAhead,
  ]);
  return inSequence(run, deployment, [
    requireDeployAccess,
    // A stack without an owner has no release.
    ...(app.from === "release" ? [] : [ensureOwner]),
    selectEngine,
    regainApiAccess,
    findFormerName,
    moveClusterRecord,
    omitKnownAdvice,
  ]);
}
