import { basename } from "node:path";
import { keepingJobs } from "../../config/rollback-run.ts";
import { list, mapOf, mapValues } from "../../plan/util/index.ts";
import { withoutSecrets } from "../records/release-secrets.ts";
import { readWholeReleases } from "../records/release-store.ts";
import { digestsOf, hasServed, recentReleases, type Release, type Sections } from "../records/release.ts";
import { restoreSections, withDigests, withOtherSections } from "../records/restore-sections.ts";
import { secretsInSections } from "../records/secret-keys.ts";
import { keepRunningSecrets, withNewSecrets } from "../secrets/kept-secrets.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import type { Run } from "../stack/run.ts";
import { wholeConfig } from "./app-content.ts";
import { isSecretChange, otherChanges } from "./release-changes.ts";
import { validateRestored } from "./restore-release.ts";

/**
 * The sections of a stack file with the app of a release, for a run that renders them, but writes no image.
 *
 * @param latest has the other sections, which no automatic rollback undoes
 */
export function releasedSections(file: Sections, release: Release, latest: Release): Sections {
  const sections = restoreSections(withOtherSections(file, latest.config), wholeConfig(release), []);
  const anyDigest = mapValues(mapOf(mapOf(sections["quorum:images"])["builds"]), () => `sha256:${"f".repeat(64)}`);
  return keepingJobs(withDigests(sections, { ...anyDigest, ...digestsOf(release) }));
}

/**
 * The run with the releases that show where the app has these secrets, and with their new values. Changes nothing.
 *
 * @throws if the checkout has other namespaces, which decide where a value is stored
 */
export async function readServingApp(run: Run, values: ReadonlyMap<string, string>): Promise<Run> {
  const { stack } = run;
  const { kubectl, config } = await openStackCluster(stack);
  const recent = recentReleases(await readWholeReleases(kubectl, { stack: stack.name, owner: config.owner }));
  const [latest] = recent;
  if (latest === undefined) throw new Error(`stack ${stack.name} has no release; run npx quorum up`);
  refuseOtherNamespaces(run, latest);
  const served = recent.find(hasServed);
  const last = recent.find((release) => release === served || release.changes?.every(isSecretChange) !== true);
  const isWhole = served !== undefined && (last === served || last?.serving?.exceptions.length === 0);
  const base = served ?? latest;
  const withRelease = async (release: Release): Promise<Run> => {
    const restored = stack.with({ allowsTags: true, rewrite: (file) => releasedSections(file, release, latest) });
    validateRestored(restored, release, "available");
    return withNewSecrets(await keepRunningSecrets({ ...run, stack: restored }), values);
  };
  const partsOf = ({ config: sections }: Release): string[] => [
    ...secretsInSections(sections).flatMap(({ key }) => (values.has(key) ? key : [])),
    ...Object.entries({ ...mapOf(sections["quorum:services"]), ...mapOf(sections["quorum:jobs"]) }).flatMap(
      ([name, settings]) => (mapOf(settings)["like"] === undefined ? [] : name),
    ),
  ];
  const known = new Set(partsOf(base));
  const laterApps = [];
  // A later release only counts if it may have given the secrets to further pods.
  for (const release of isWhole ? [] : recent) {
    if (partsOf(release).every((part) => known.has(part))) continue;
    for (const part of partsOf(release)) known.add(part);
    laterApps.push((await withRelease(release)).stack);
  }
  const keptApp = { release: isWhole ? base : latest, isWhole, laterApps };
  return { ...(await withRelease(base)), restores: base, keptApp };
}

function refuseOtherNamespaces({ stack }: Run, release: Release): void {
  const keys = otherChanges(release.config, withoutSecrets(stack.sections())).filter((key) =>
    /^namespaces\b/.test(key),
  );
  if (keys.length > 0)
    throw new Error(
      `${basename(stack.options.source.file)} differs from release ${release.number} in ${list(keys)}, so no pod was replaced; use a checkout of that release`,
    );
}
