import { pageImage } from "../../plan/catalog/index.ts";
import { mapOf, mapValues, present } from "../../plan/util/index.ts";
import { withSecretsOf } from "./release-secrets.ts";
import { appSections, type Sections } from "./release.ts";
import { keepData, type LaterRelease } from "./keep-data.ts";
import { type ChartObject, isFor } from "../../plan/objects/index.ts";

/**
 * The sections of a stack file with the app of an earlier release, except for what `keepData` takes from later ones.
 *
 * @param running the last deployed release and those after it, the latest first
 */
export function restoreSections(file: Sections, release: Sections, running: readonly LaterRelease[]): Sections {
  const withData = (section: string): Sections =>
    running.reduceRight((all, later) => keepData(all, later, section), mapOf(release[section]));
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

/**
 * Keeps the file's patches of Secrets of manifests and charts. Those objects are not rolled back, and would lose their values.
 *
 * @param objects those of the checkout's manifests and charts
 */
export function withSecretPatches(restored: Sections, file: Sections, objects: readonly ChartObject[]): Sections {
  const secrets = objects.filter(({ kind }) => kind === "Secret");
  const kept = Object.entries(mapOf(file["quorum:patches"])).filter(
    ([pattern]) =>
      pattern.startsWith("Secret ") &&
      secrets.some(({ kind, metadata }) =>
        isFor(pattern, { kind, name: metadata.name, namespace: metadata.namespace }),
      ),
  );
  if (kept.length === 0) return restored;
  return { ...restored, "quorum:patches": { ...Object.fromEntries(kept), ...mapOf(restored["quorum:patches"]) } };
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
