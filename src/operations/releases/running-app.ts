import { basename } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { stackLabel } from "../../../components/platform/stack-labels.ts";
import { keepingJobs } from "../../config/rollback-run.ts";
import type { Config } from "../../config/parse.ts";
import { serviceNamespaces } from "../../engine/diagnosis/cause.ts";
import { readDelivery } from "../../engine/inventory/delivered.ts";
import { isOurs, plainHome } from "../../engine/inventory/stack-home.ts";
import { type Kubectl, ApiError, LiveObjects } from "../../engine/kubernetes/kubectl.ts";
import { servingKinds } from "../../engine/kubernetes/live-fields.ts";
import { identityOf, type KubeObject } from "../../engine/runtime/objects.ts";
import { hasUnknown } from "../../engine/runtime/registration.ts";
import { renderObjects } from "../../engine/session/render-program.ts";
import { podsOf } from "../../plan/calls/index.ts";
import { toolTitles } from "../../plan/delivery/index.ts";
import { jobLabel } from "../../plan/jobs/index.ts";
import { list, mapOf, mapValues, withoutKeys } from "../../plan/util/index.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import { engineOf, openSession } from "../stack/open-engine.ts";
import type { Run } from "../stack/run.ts";
import { keepRunningSecrets } from "../secrets/kept-secrets.ts";
import { appContent, wholeConfig } from "./app-content.ts";
import { appChanges, otherChanges } from "./release-changes.ts";
import { withoutSecrets } from "../records/release-secrets.ts";
import { readWholeReleases } from "../records/release-store.ts";
import { digestsOf, type Release, releaseName, type Sections } from "../records/release.ts";
import { validateRestored } from "./restore-release.ts";
import { restoreSections, withDigests } from "../records/restore-sections.ts";
import { digestsIn, imageLocation } from "../records/running-release.ts";
import type { LaterRelease } from "../records/keep-data.ts";
import { withUnstarted } from "./unstarted-services.ts";

/** A run that deploys the app as the cluster has it. */
export interface RunningApp {
  readonly run: Run;
  /** The workloads whose pods change nevertheless, such as by a file that a release of format 1 does not have. */
  readonly changed: readonly string[];
}

/** The stack's workloads in its cluster, and the digests of its builds that they use. */
export interface Live {
  readonly kubectl: Kubectl;
  readonly workloads: readonly KubeObject[];
  /** The latest first. */
  readonly releases: readonly (Release & LaterRelease)[];
  readonly digests: ReturnType<typeof digestsIn>;
}

const workloadKinds = [
  ...[...servingKinds].map((kind) => ({ apiVersion: "apps/v1", kind })),
  ...["CronJob", "Job"].map((kind) => ({ apiVersion: "batch/v1", kind })),
];

/**
 * Takes services, jobs and images from the cluster instead of the checkout, and says what stays. Such a run builds nothing, and starts no
 * one-off Job. Changes nothing.
 *
 * @throws if the app that runs does not fit the stack file, or if an image would have to be built
 */
export async function readRunningApp(run: Run): Promise<RunningApp> {
  const { stack, log } = run;
  const { config, kubectl } = await openStackCluster(stack);
  const [live, tool] = await Promise.all([readLive(run), readDelivery(kubectl, stack.name, config.namespaces.apps)]);
  const { releases } = live;
  const file = basename(stack.options.source.file);
  if (tool !== undefined) {
    log(`${toolTitles[tool]} delivers the app, so only the hosts change`);
    // The engine writes no object, so any digest will do to keep it from building.
    const digests = mapValues(config.images.builds, () => `sha256:${"f".repeat(64)}`);
    return { run: await keepRunningSecrets(rewritten(run, (sections) => withDigests(sections, digests))), changed: [] };
  }
  const { release, ...app } =
    releases.length === 0 ? await fromFile(run, live) : await fromReleases(run, releases, live);
  // Before a host changes, this throws with the secrets that neither the cluster nor this machine has.
  app.run.stack.config({ secrets: (await engineOf(run)).engine === "direct" ? "required" : "available" });
  const [latest] = releases;
  if (latest === undefined || release === undefined) {
    log(`stack ${stack.name} has no release, so its services and jobs come from ${file}, with the images that run`);
  } else {
    const unsure = latest.result === "deployed" ? "" : ` (release ${latest.number} is recorded as ${latest.result})`;
    log(`the app stays at ${releaseName(release)}${unsure}`);
    const sections = withoutSecrets(stack.sections());
    const others = otherChanges(latest.config, sections).filter((key) => !key.startsWith("controlPlane"));
    if (others.length > 0) log(`warning: this also deploys what ${file} changes in ${list(others)}`);
  }
  if (Object.keys({ ...config.manifests, ...config.charts }).length > 0)
    log("manifests and charts are deployed as this checkout has them");
  if (app.changed.length > 0)
    log(
      `warning: this changes the pods of ${list(app.changed)}, as the checkout has other settings or files for them than the cluster`,
    );
  return app;
}

export async function readLive({ stack }: Run): Promise<Live> {
  const { config, kubectl } = await openStackCluster(stack);
  const [releases, labelled] = await Promise.all([
    readWholeReleases(kubectl, { stack: stack.name, owner: config.owner }).then((all) =>
      withUnstarted({ config, kubectl }, all),
    ),
    kubectl.listByLabel(workloadKinds, `${stackLabel}=${stack.name}`),
  ]);
  const workloads = labelled.filter(({ metadata }) => isOurs(metadata.labels, plainHome(stack.name, config.owner)));
  return { kubectl, workloads, releases, digests: digestsIn(workloads, imageLocation(config)) };
}

type Candidate = RunningApp & { readonly release?: Release };

async function fromFile(run: Run, live: Live): Promise<Candidate> {
  const pinned = await keepRunningSecrets(rewritten(run, (sections) => withDigests(sections, runningOr({}, live))));
  refuseBuilds(pinned.stack.config());
  return { run: pinned, changed: await changedWorkloads(pinned, live) };
}

/**
 * A release that was not completed may have changed all workloads, or none. Of the last deployed release and those after it, the one
 * that differs least from the cluster counts as running; of equal ones, the earliest.
 */
async function fromReleases(run: Run, releases: readonly Release[], live: Live): Promise<Candidate> {
  const deployed = releases.findIndex(({ result }) => result === "deployed");
  const possible = deployed === -1 ? releases : releases.slice(0, deployed + 1);
  const candidates: Candidate[] = [];
  for (const [index, release] of possible.entries()) {
    const restored = await keepRunningSecrets(withRelease(run, release, possible.slice(0, index), live));
    candidates.unshift({ run: restored, release, changed: await changedWorkloads(restored, live) });
  }
  return candidates.reduce((best, next) => (next.changed.length < best.changed.length ? next : best));
}

/** @param later the releases after this one, whose volumes stay */
function withRelease(run: Run, release: Release, later: readonly LaterRelease[], live: Live): Run {
  const digests = runningOr(digestsOf(release), live);
  const restore = (sections: Sections) => restoreSections(sections, wholeConfig(release), later);
  const restored = rewritten(run, (sections) => withoutNewBuilds(withDigests(restore(sections), digests)));
  refuseBuilds(validateRestored(restored.stack, release, "available"));
  const sections = run.stack.sections();
  const file = { config: withoutSecrets(sections), app: appContent(sections) };
  const { commit, checkout, rollbackTo } = release;
  // `drift` compares the cluster with the recorded commit, which must then have today's hosts.
  if (rollbackTo === undefined && appChanges(release, { ...release, ...file }).length === 0) return restored;
  const config = restoreSections(file.config, release.config, later);
  return { ...restored, restores: { commit, checkout, rollbackTo, config, app: appContent(restore(sections)) } };
}

const rewritten = (run: Run, rewrite: (sections: Sections) => Sections): Run => ({
  ...run,
  stack: run.stack.with({ rewrite: (sections) => keepingJobs(rewrite(sections)) }),
});

/** The released digests, except where all workloads use one other image of a build, as after `dev`. */
export function runningOr(released: Readonly<Record<string, string>>, { digests }: Live): Record<string, string> {
  const running = [...digests].flatMap(([name, [digest, ...others]]) =>
    digest === undefined || others.length > 0 ? [] : [[name, digest] as const],
  );
  return { ...released, ...Object.fromEntries(running) };
}

/** A build that is still without a digest was added to the stack file after the release. */
export function withoutNewBuilds(sections: Sections): Sections {
  const images = mapOf(sections["quorum:images"]);
  const builds = mapOf(images["builds"]);
  const added = Object.keys(builds).filter((name) => mapOf(builds[name])["digest"] === undefined);
  return { ...sections, "quorum:images": { ...images, builds: withoutKeys(builds, ...added) } };
}

export function refuseBuilds({ images }: Config): void {
  const [name] = Object.entries(images.builds).find(([, { digest }]) => digest === undefined) ?? [];
  if (name === undefined) return;
  throw new Error(
    `the cluster does not show which image ${name} to keep, and this command builds nothing; set quorum:images.builds.${name}.digest, or use the stack file that was deployed`,
  );
}

/** The app's workloads that a run would create, delete, or give another pod template. */
export async function changedWorkloads(run: Run, { kubectl, workloads, releases }: Live): Promise<string[]> {
  const config = run.stack.config();
  const namespaces = new Set([config.namespaces.apps, ...serviceNamespaces(config).values()]);
  const isApp = ({ kind, metadata: { namespace = "", labels = {} } }: KubeObject) =>
    namespaces.has(namespace) && (servingKinds.has(kind) || (kind === "CronJob" && jobLabel in labels));
  const rendered = await renderObjects({ ...(await openSession(run, "available")), log: () => undefined });
  const desired = rendered.flatMap(({ object, byUser }) => (byUser ? [] : object)).filter(isApp);
  const [before, after] = [new LiveObjects(workloads), new LiveObjects(rendered.map(({ object }) => object))];
  const compared = desired.filter((object) => before.find(identityOf(object)) !== undefined && !hasUnknown(object));
  // The API server adds its defaults. If it refuses a change, the objects are compared without them, and so differ.
  const outcomes = await kubectl.apply(compared, { dryRun: true }).catch((error: unknown) => {
    if (error instanceof ApiError) return compared;
    throw error;
  });
  // A workload that no release has may be the user's own, and stay.
  const released = releases.flatMap(({ config: sections }) =>
    Object.keys({ ...mapOf(sections["quorum:services"]), ...mapOf(sections["quorum:jobs"]) }),
  );
  const isReleased = ({ metadata: { labels = {} } }: KubeObject): boolean =>
    released.length === 0 || released.includes(labels[jobLabel] ?? labels["app"] ?? "");
  const changed = [
    ...desired.filter((object) => before.find(identityOf(object)) === undefined),
    ...workloads.filter(
      (object) => isApp(object) && isReleased(object) && after.find(identityOf(object)) === undefined,
    ),
    ...outcomes.filter(
      (object) => !isDeepStrictEqual(podsOf(object), podsOf(before.find(identityOf(object)) ?? object)),
    ),
  ];
  return [...new Set(changed.map(({ metadata }) => metadata.name))].sort();
}
