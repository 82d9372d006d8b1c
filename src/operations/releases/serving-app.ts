import { basename } from "node:path";
import type { Run } from "../stack/run.ts";
import { changedWorkloads, readLive, refuseBuilds, runningOr, withoutNewBuilds } from "./running-app.ts";
import { digestsOf, hasServed, type Release, releaseName, type Sections } from "../records/release.ts";
import { appContent, wholeConfig } from "./app-content.ts";
import { restoreSections, withDigests, withOtherSections } from "../records/restore-sections.ts";
import { asRollback, keepingJobs } from "../../config/rollback-run.ts";
import { validateRestored } from "./restore-release.ts";
import { keepRunningSecrets } from "../secrets/kept-secrets.ts";
import { servingKinds } from "../../engine/kubernetes/live-fields.ts";
import { readinessOf } from "../../engine/kubernetes/readiness.ts";
import { usedClaims } from "../../plan/workloads/index.ts";
import { list, valueAt } from "../../plan/util/index.ts";
import { appChanges, hasNewSecret, otherChanges, readsSecret } from "./release-changes.ts";
import { withoutSecrets } from "../records/release-secrets.ts";
import { exceptionLines } from "./exception-lines.ts";
import { refuseOlderClaims } from "./older-claims.ts";
import { keyOfObject, type KubeObject } from "../../engine/runtime/objects.ts";
import { secretsOf } from "../records/secret-keys.ts";

/**
 * The run with the last deployed release, for a deployment that changes only secrets. Later releases are never continued, as they may be
 * bad and their migrations may not have run. Changes nothing.
 *
 * @throws if that would undo a later release which may be wanted, or if the checkout cannot reproduce the release
 */
export async function readServingApp(run: Run): Promise<Run> {
  const { stack, log } = run;
  const live = await readLive(run);
  const release = live.releases.find(hasServed);
  if (release === undefined)
    throw new Error(`no release of stack ${stack.name} was deployed; fix the stack, and run up`);
  const later = live.releases.filter(({ number }) => number > release.number);
  refuseOtherCheckout(run, release);
  // An image that differs after a later release is that release's, and not one of `dev`.
  const ofLater = later.flatMap((other) => Object.values(digestsOf(other)));
  const running = Object.entries(runningOr({}, live)).filter(([, digest]) => !ofLater.includes(digest));
  const digests = { ...digestsOf(release), ...Object.fromEntries(running) };
  const restore = (sections: Sections, app = wholeConfig(release)): Sections =>
    restoreSections(withOtherSections(sections, release.config), app, later);
  const pin = (sections: Sections): Sections => withoutNewBuilds(withDigests(restore(sections), digests));
  const restored = stack.with({
    allowsTags: false,
    rewrite: (sections) => keepingJobs(pin(sections)),
  });
  const config = validateRestored(restored, release, "available");
  refuseBuilds(config);
  const kept = await keepRunningSecrets({ ...run, stack: restored });
  const changed = await changedWorkloads(kept, live);
  const serving = live.workloads.filter((workload) => {
    const { name, labels } = workload.metadata;
    if (!servingKinds.has(workload.kind) || !changed.includes(name)) return false;
    // A pod that has got a claim may have written to it.
    return (
      readinessOf(workload).ready ||
      usedClaims([workload]).length > 0 ||
      later.some((other) => valueAt(other.config, ["quorum:services", labels?.["app"] ?? name, "rollback"]) === false)
    );
  });
  // A rollback would keep the value with which the release fails, so a new one is the only way back.
  const isRepair = live.workloads.some((workload) => mayFailBySecret(workload, live.releases, later[0], kept));
  for (const other of later) {
    const isInEffect =
      other.result === "partial" || (!isRepair && (other.result === "failed" ? serving : changed).length > 0);
    const undone = [...(isInEffect ? appChanges(release, other) : []), ...otherChanges(release.config, other.config)];
    if (undone.length > 0)
      throw new Error(
        `release ${other.number} is ${other.result}, and its changes may be in effect (${list(undone)}), so no pod was replaced. First undo it with npx quorum rollback ${release.number} --stack ${stack.name}, or complete it with npx quorum up`,
      );
  }
  // Only a rollback may unmount a claim that a later release has added.
  const rollsBack = isRepair && later.some((other) => appChanges(release, other).length > 0);
  if (rollsBack) refuseOlderClaims(release, restore(stack.sections()), later);
  const deployed = rollsBack
    ? await keepRunningSecrets({ ...run, stack: restored.with({ rewrite: (sections) => asRollback(pin(sections)) }) })
    : kept;
  log(`the app stays at ${releaseName(release)}`);
  if (Object.keys({ ...config.manifests, ...config.charts }).length > 0)
    log("manifests and charts are deployed as this checkout has them");
  if (changed.length > 0) log(`warning: this also returns the pods of ${list(changed)} to that release`);
  const sections = stack.sections();
  const content = { config: restore(withoutSecrets(sections), release.config), app: appContent(restore(sections)) };
  for (const line of exceptionLines(release, content.config, later)) log(line);
  return { ...deployed, restores: { ...release, ...content } };
}

/** @param latest the last release, unless that has served */
function mayFailBySecret(
  workload: KubeObject,
  releases: readonly Release[],
  latest: Release | undefined,
  { stack, secretVersions }: Run,
): boolean {
  if (!servingKinds.has(workload.kind)) return false;
  const isDown = !readinessOf(workload).ready;
  if (hasNewSecret(workload, releases, secretVersions)) return isDown || latest?.result === "failed";
  // The values that Pulumi encrypts have no versions, so any release that has changed the workload may have brought a new one.
  return (
    isDown &&
    readsSecret(workload) &&
    Object.hasOwn(latest?.unproven ?? {}, keyOfObject(workload)) &&
    secretsOf(stack).some(({ form }) => form === "encrypted")
  );
}

/** A release has neither the files of manifests and charts, nor access to hosts. The namespaces decide where a value is stored. */
function refuseOtherCheckout({ stack }: Run, release: Release): void {
  const hasHosts = stack.config().controlPlane.mode === "kubeadm";
  const keys = otherChanges(release.config, withoutSecrets(stack.sections())).filter(
    (key) => /^(manifests|charts|namespaces)\b/.test(key) || (hasHosts && /^controlPlane\.(?!ssh\.)/.test(key)),
  );
  if (keys.length > 0)
    throw new Error(
      `${basename(stack.options.source.file)} differs from ${releaseName(release)} in ${list(keys)}, so no pod was replaced; use a checkout of that release`,
    );
}
