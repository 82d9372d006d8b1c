import { pageImage } from "../../plan/catalog/index.ts";
import { mapOf, mapValues, present } from "../../plan/util/index.ts";
import { withSecretsOf } from "./release-secrets.ts";
import { appSections, type Release, type Sections } from "./release.ts";

/**
 * The sections of a stack file with the app of an earlier release. Claims stay as they are, as a rollback must neither delete nor
 * shrink a volume. So do services and jobs that were added with one, unless their release failed: they may be why.
 *
 * @param running the last deployed release and those after it, the latest first
 */
export function restoreSections(
  file: Sections,
  release: Sections,
  running: readonly Pick<Release, "config" | "result">[],
): Sections {
  const withData = (section: string) =>
    running.reduceRight(
      (all, { config, result }) => keepClaims(all, mapOf(config[section]), result === "deployed"),
      mapOf(release[section]),
    );
  const app = Object.fromEntries(
    appSections.map((key) => [key, key === "quorum:patches" ? release[key] : withData(key)]),
  );
  const buildsOf = (sections: Sections) => mapOf(mapOf(sections["quorum:images"])["builds"]);
  // Only the names of builds matter, as nothing is built.
  const earlier = Object.assign({}, ...[release, ...running.map(({ config }) => config)].map(buildsOf)) as Sections;
  const missing = mapValues(earlier, (build) => ({ context: mapOf(build)["context"] }));
  const images = { ...mapOf(file["quorum:images"]), builds: { ...missing, ...buildsOf(file) } };
  return present({ ...file, "quorum:patches": undefined, ...withSecretsOf(file, app), "quorum:images": images });
}

/**
 * The sections of an older stack file, with all but the app as a later release has them, so that a rollback undoes nothing else. Access to
 * the cluster is personal, and stays.
 */
export function withOtherSections(file: Sections, release: Sections): Sections {
  const isKept = (key: string) =>
    appSections.includes(key) || key === "quorum:controlPlane" || !key.startsWith("quorum:");
  const those = (sections: Sections, kept: boolean) =>
    Object.fromEntries(Object.entries(sections).filter(([key]) => isKept(key) === kept));
  return { ...those(file, true), ...withSecretsOf(file, those(release, false)) };
}

/** Pins builds to digests, by name. */
export function withDigests(sections: Sections, digests: Readonly<Record<string, string>>): Sections {
  const images = mapOf(sections["quorum:images"]);
  const builds = {
    ...(Object.hasOwn(digests, pageImage) && { [pageImage]: { context: "." } }),
    ...mapOf(images["builds"]),
  };
  const pinned = mapValues(builds, (build, name) =>
    present({ ...mapOf(build), digest: digests[name] ?? mapOf(build)["digest"] }),
  );
  return { ...sections, "quorum:images": { ...images, builds: pinned } };
}

type Volumes = readonly (readonly [name: string, volume: unknown])[];

const volumesOf = (workload: unknown): Volumes => Object.entries(mapOf(mapOf(workload)["volumes"]));
const claimsOf = (workload: unknown): Volumes =>
  volumesOf(workload).filter(([, volume]) => mapOf(volume)["storageGiB"] !== undefined);

function keepClaims(earlier: Sections, later: Sections, keepsAdded: boolean): Sections {
  const withClaims = Object.entries(later).filter(
    ([name, workload]) => claimsOf(workload).length > 0 && (keepsAdded || Object.hasOwn(earlier, name)),
  );
  const kept = withClaims.map(([name, workload]): [string, unknown] => {
    if (!Object.hasOwn(earlier, name)) return [name, workload];
    const claims = claimsOf(workload);
    const paths = claims.map(([, volume]) => mapOf(volume)["mountPath"]);
    const others = volumesOf(earlier[name]).filter(([, volume]) => !paths.includes(mapOf(volume)["mountPath"]));
    // Kept in their order, which is that of the pod's volumes.
    const names = volumesOf(earlier[name]).filter(([key]) => [...others, ...claims].some(([other]) => other === key));
    return [name, { ...mapOf(earlier[name]), volumes: Object.fromEntries([...names, ...claims]) }];
  });
  return { ...earlier, ...Object.fromEntries(kept) };
}
