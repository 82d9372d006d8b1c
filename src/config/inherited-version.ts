import { parseImage } from "../plan/images/index.ts";
import type { Mapping } from "../plan/objects/index.ts";
import { compareText, isMapping, list, listOf, mapOf, withoutEmptyFields } from "../plan/util/index.ts";

/** A version of a service, as the stack file has it. */
interface Version {
  readonly name: string;
  readonly image: string;
  /** Its weight, which a canary does not have. */
  readonly weight: number;
  readonly isCanary: boolean;
  /** The settings of the service, with those of the version. */
  readonly settings: Mapping;
}

/** The settings that `like` inherits from. */
interface Base {
  readonly settings: Mapping;
  readonly warnings: readonly string[];
}

/**
 * The settings of the service in `like`, with those of one of its versions: a job with `before` follows the newest version, and
 * a job with a schedule follows a version that serves requests.
 *
 * @param heir the service or job with `like`, as in the stack file
 */
export function inheritedVersion(key: string, heir: Mapping, service: Mapping): Base {
  const versions = versionsOf(service);
  const unchanged = { settings: service, warnings: [] };
  if (versions.length === 0) return unchanged;
  const like = `${key}.like is "${String(heir["like"])}"`;
  const image = heir["image"];
  if (listOf(heir["before"]).length > 0) {
    const candidates = versions.filter((version) => image === undefined || version.image === image);
    return migratedVersion(key, heir, candidates) ?? unchanged;
  }
  const serving = versions.filter(({ weight }) => weight > 0).sort(byWeight);
  const [main] = serving;
  const hasOwnImage = image !== undefined || heir["versions"] !== undefined;
  if (hasOwnImage || main === undefined || serving.some((version) => version.image === service["image"]))
    return unchanged;
  if (heir["schedule"] !== undefined) return { settings: main.settings, warnings: [] };
  // Following the version would restart a service, or repeat a job that is meant to run once.
  const warning = `${like}, so it runs ${String(service["image"])}, but the requests go to ${main.name} with ${main.image}; set ${key}.image, or the image of that service`;
  return { settings: service, warnings: [warning] };
}

function migratedVersion(key: string, job: Mapping, versions: readonly Version[]): Base | undefined {
  const newest = newestOf(versions);
  const [version] = highest(newest, ({ name }) => numbersOf(name)).sort(byWeight);
  if (version === undefined) return undefined;
  const { name, image, settings } = version;
  const like = `${key}.like is "${String(job["like"])}"`;
  const canary = versions.find(({ isCanary }) => isCanary);
  if (canary !== undefined && !newest.includes(canary)) {
    const warning = `${like}, whose canary ${canary.name} has a lower tag than ${name}, so the job stays with ${image}; if ${canary.name} has a migration, set ${key}.image to ${canary.image}`;
    return { settings, warnings: [warning] };
  }
  // Numbered names are enough to order versions of one image, whose migrations are the same.
  const isOrdered = highest(newest, (each) => numbersOf(each.name)).length === 1;
  const differing = newest.some((each) => each.image !== image) ? ["image"] : isOrdered ? [] : differences(newest, job);
  if (differing.length === 0) return { settings, warnings: [] };
  const names = list(newest.map((each) => each.name).sort(compareText));
  const keys = list(differing.map((each) => `${key}.${each}`));
  const warning = `${like}, but neither a canary nor the tags of the images say which of ${names} is the newest version, so the job runs as ${name}; set ${keys} as in the newest version`;
  return { settings, warnings: [warning] };
}

/** The variables, files and sources that differ between versions, and that a job does not set itself. */
function differences(versions: readonly Version[], job: Mapping): string[] {
  const differs = (read: (settings: Mapping) => unknown) =>
    new Set(versions.map(({ settings }) => JSON.stringify(read(settings)))).size > 1;
  const variables = new Set(versions.flatMap(({ settings }) => Object.keys(mapOf(settings["env"]))));
  return [
    ...[...variables]
      .filter((name) => !(name in mapOf(job["env"])) && differs((settings) => mapOf(settings["env"])[name]))
      .map((name) => `env.${name}`),
    ...["config", "envFrom"].filter((name) => !(name in job) && differs((settings) => settings[name])),
  ];
}

/**
 * Warnings for jobs that run before a service with the image of an older version than its newest.
 *
 * @param jobs after `like`
 * @param services after `like`
 */
export function staleMigrationWarnings(jobs: Mapping, services: Mapping): string[] {
  return Object.entries(jobs).flatMap(([name, job]) =>
    listOf(mapOf(job)["before"]).flatMap((service) => {
      const { image } = mapOf(job);
      const settings = mapOf(services[String(service)]);
      const versions = versionsOf(settings);
      const [newest, ...others] = new Set(newestOf(versions).map((version) => version.image));
      const isOfService = image === settings["image"] || versions.some((version) => version.image === image);
      // An image that was set for a canary with a lower tag is meant.
      const isOfCanary = versions.some((version) => version.isCanary && version.image === image);
      if (newest === undefined || others.length > 0 || newest === image || !isOfService || isOfCanary) return [];
      return `quorum:jobs.${name} runs ${String(image)}, but the newest version of ${String(service)} has ${newest}, and would start without its migration; set quorum:jobs.${name}.image to that`;
    }),
  );
}

function versionsOf(service: Mapping): Version[] {
  const all = Object.entries(mapOf(service["versions"]));
  return all.map(([name, given]) => {
    const own = mapOf(given);
    const merged = ["env", "config", "volumes", "labels", "annotations"].map(
      (key) => [key, isMapping(own[key]) ? { ...mapOf(service[key]), ...own[key] } : undefined] as const,
    );
    const replaced = ["image", "envFrom", "user", "writable", "placement"].map((key) => [key, own[key]] as const);
    const settings = { ...service, ...withoutEmptyFields(Object.fromEntries([...merged, ...replaced])) };
    const weight = typeof own["weight"] === "number" ? own["weight"] : all.length === 1 ? 100 : 0;
    const isCanary = mapOf(service["canary"])["to"] === name;
    return { name, image: String(settings["image"]), weight, isCanary, settings };
  });
}

/** The versions that may be the newest, by the tags of their images and then by the canary. */
function newestOf(versions: readonly Version[]): Version[] {
  const names = versions.map(({ image }) => parseImage(image));
  const isOneRepository = new Set(names.map((name) => `${name?.registry}/${name?.repository}`)).size === 1;
  const byTag = highest(versions, ({ image }) => (isOneRepository ? numbersOf(parseImage(image)?.tag) : undefined));
  const canary = byTag.filter(({ isCanary }) => isCanary);
  return canary.length > 0 ? canary : byTag;
}

/** The numbers of a version such as `v2` or `1.4.0`. Seven digits or more can be the hash of a commit, which has no order. */
function numbersOf(text = ""): string | undefined {
  return /^(?!\d{7,}$)v?(\d+(?:\.\d+)*)$/.exec(text)?.[1];
}

/** The versions with the highest numbers; all of them, if one has none. */
function highest(versions: readonly Version[], numbers: (version: Version) => string | undefined): Version[] {
  const all = versions.map(numbers);
  if (all.includes(undefined)) return [...versions];
  const last = all.sort((a = "", b = "") => a.localeCompare(b, "en", { numeric: true })).at(-1);
  return versions.filter((version) => numbers(version) === last);
}

/** Ties go by name, as the Pulumi CLI does not keep the order of a mapping's keys. */
function byWeight(one: Version, other: Version): number {
  return other.weight - one.weight || compareText(one.name, other.name);
}
