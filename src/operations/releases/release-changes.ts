import { isDeepStrictEqual } from "node:util";
import { type Call, calleeOf } from "../../plan/calls/index.ts";
import { pageImage } from "../../plan/catalog/index.ts";
import { isMapping, list, listOf, mapOf } from "../../plan/util/index.ts";
import { appSections, digestsOf, type Release } from "../records/release.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { referredFiles } from "../../engine/kubernetes/last-good.ts";
import { templateOf } from "../../engine/kubernetes/live-fields.ts";

type Content = Pick<Release, "config" | "app" | "images">;

/** How the app differs between two releases: `image shop`, `web may now call store`, `services.web.env.DEBUG`. */
export function appChanges(before: Content, after: Content): string[] {
  const identityOf = (release: Content, name: string) => digestsOf(release)[name] ?? release.images[name];
  const images = Object.keys(after.images).filter(
    (name) => name !== pageImage && identityOf(before, name) !== identityOf(after, name),
  );
  const [from, to] = before.app && after.app ? [before.app, after.app] : [before.config, after.config];
  return [...images.map((name) => `image ${name}`), ...changesIn(appSections, from, to)];
}

/** All differences between two releases. */
export function releaseChanges(before: Release, after: Content & Pick<Release, "secrets">): string[] {
  return [...appChanges(before, after), ...secretChanges(before, after), ...otherChanges(before.config, after.config)];
}

/** Releases store their changes as text, so this word is part of their format. */
const secretPrefix = "secret ";

export const isSecretChange = (change: string): boolean => change.startsWith(secretPrefix);

/** The stored values that were replaced between two releases: `secret STRIPE_KEY`. */
export function secretChanges(before: Pick<Release, "secrets">, after: Pick<Release, "secrets">): string[] {
  const replaced = Object.entries(after.secrets ?? {}).filter(
    ([key, version]) => (before.secrets?.[key] ?? version) !== version,
  );
  return [
    ...new Set(
      replaced.map(
        ([key]) => `${secretPrefix}${key.replace(/^(services|jobs)\.[^.]+\.(secrets\.)?(env|files)\./, "")}`,
      ),
    ),
  ];
}

/**
 * Whether a workload reads a Secret, while one of these versions is not that of the last deployed release.
 *
 * @param releases the latest first
 */
export function hasNewSecret(workload: KubeObject, releases: readonly Release[], secrets: Release["secrets"]): boolean {
  return (
    secretChanges(releases.find(({ result }) => result === "deployed") ?? {}, { secrets }).length > 0 &&
    readsSecret(workload)
  );
}

export const readsSecret = (workload: KubeObject): boolean =>
  referredFiles(templateOf(workload), undefined).some(({ kind }) => kind === "Secret");

/** The keys that differ outside the app. Builds are compared by their images instead. */
export function otherChanges(before: Release["config"], after: Release["config"]): string[] {
  const keys = Object.keys({ ...before, ...after }).filter((key) => !appSections.includes(key));
  return changesIn(keys, before, after).filter((key) => !key.startsWith("images.builds"));
}

/** Whether a stack with these sections has left the registry of a release's images. A render of that release would name images that do not exist. */
export function hasLeftRegistry(release: Content, sections: Release["config"]): boolean {
  return (
    Object.keys(digestsOf(release)).length > 0 && otherChanges(release.config, sections).includes("images.registry")
  );
}

function changesIn(sections: readonly string[], before: Release["config"], after: Release["config"]): string[] {
  // Pulumi puts quotes around a section such as `edition: 4` whenever it saves the stack file.
  const saved = (value: unknown): unknown =>
    typeof value === "number" || typeof value === "boolean" ? String(value) : value;
  return sections.flatMap((key) => differences(saved(before[key]), saved(after[key]), [key.replace(/^\w+:/, "")]));
}

/** Enough for `services.web.env.DEBUG`. */
const maxDepth = 4;

function differences(before: unknown, after: unknown, path: readonly string[]): string[] {
  if (isDeepStrictEqual(before, after)) return [];
  const [section, name, key] = path;
  const isWorkload = name !== undefined && (section === "services" || section === "jobs");
  if (isWorkload && key === undefined && (before === undefined || after === undefined))
    return [`${section === "jobs" ? "job" : "service"} ${name} ${before === undefined ? "added" : "removed"}`];
  const calls = isWorkload && key === "calls" ? callChanges(name, calleesIn(before), calleesIn(after)) : [];
  if (calls.length > 0) return calls;
  if (path.length === maxDepth || ![before, after].every((value) => value === undefined || isMapping(value)))
    return [path.join(".")];
  const [from, to] = [mapOf(before), mapOf(after)];
  return Object.keys({ ...from, ...to }).flatMap((field) => differences(from[field], to[field], [...path, field]));
}

const calleesIn = (calls: unknown): string[] => listOf(calls).map((call) => calleeOf(call as Call));

function callChanges(caller: string, before: readonly string[], after: readonly string[]): string[] {
  const [added, removed] = [
    after.filter((name) => !before.includes(name)),
    before.filter((name) => !after.includes(name)),
  ];
  return [
    ...(added.length === 0 ? [] : [`${caller} may now call ${list(added)}`]),
    ...(removed.length === 0 ? [] : [`${caller} may no longer call ${list(removed, "or")}`]),
  ];
}
