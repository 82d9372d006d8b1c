import { type Call, calleeOf } from "../../plan/calls/index.ts";
import { mapOf, mapValues, present } from "../../plan/util/index.ts";
import type { Release, Sections } from "./release.ts";
import { sharedClaimOf, type WorkloadKind } from "../../plan/services/index.ts";
import { dataKindOf } from "../../config/shared-claims.ts";
import { knownImages } from "../../config/read-known-images.ts";

/** A release whose objects the cluster may have. */
export interface LaterRelease extends Pick<Release, "config" | "result"> {
  /** The services whose pods show that they have not started as this release has them. @default any may have */
  readonly unstarted?: readonly string[];
}

/** A volume with a claim, as the stack file has it. */
export interface WrittenClaim {
  /** The name of the claim; for a StatefulSet, that of its first pod. */
  readonly name: string;
  readonly service: string;
  readonly volume: string;
  readonly settings: Sections;
  readonly isTemplate: boolean;
}

/** The keys of a volume that describe its claim, in each spelling. The others say how it is mounted. */
export const claimKeys = [
  "storageGiB",
  "className",
  "storageClassName",
  "accessMode",
  "accessModes",
  "retain",
  "backup",
];

export const servicesIn = (sections: Sections): Sections => mapOf(sections["quorum:services"]);

/** The claims of services, which are given by their names. */
export function writtenClaims(services: Sections): WrittenClaim[] {
  return Object.entries(services).flatMap(([service, item]) =>
    Object.entries(mapOf(mapOf(item)["volumes"])).flatMap(([volume, written]) => {
      const settings = mapOf(written);
      if (settings["storageGiB"] === undefined) return [];
      const shared = sharedClaimOf(service, mapOf(item)["kind"] as WorkloadKind | undefined, volume, settings);
      return { name: shared ?? `${volume}-${service}-0`, service, volume, settings, isTemplate: shared === undefined };
    }),
  );
}

/** Whether a service with a claim runs a database, by its image or by the method of its backup. */
export function isDatabase(service: unknown): boolean {
  const isKnown = dataKindOf({ image: String(mapOf(service)["image"]) }, knownImages()) === "database";
  return writtenClaims({ service }).some(
    ({ settings: { backup } }) => isKnown || /^(postgres|mysql|mariadb|mongodb)$/.test(String(backup)),
  );
}

/**
 * Whether the current data of a service are where a release has put them. The volumes of a release that did not complete may be its
 * mistake, so it counts only for a database that it has started.
 */
export function hasCurrentData({ config, result, unstarted = [] }: LaterRelease, service: string): boolean {
  if (result === "deployed") return true;
  return !unstarted.includes(service) && (result === "partial" || isDatabase(servicesIn(config)[service]));
}

/**
 * The services or jobs of an earlier release, with what their data need of a later one. A claim that was only added is left out: the
 * engines delete none in a rollback.
 */
export function keepData(earlier: Sections, release: LaterRelease, section: string): Sections {
  const later = mapOf(release.config[section]);
  const [before, now] = [writtenClaims(earlier), writtenClaims(later)];
  // A renamed service is recognized by its claim.
  const laterName = (service: string): string =>
    now.find(
      ({ name }) =>
        !Object.hasOwn(later, service) && before.some((old) => old.service === service && old.name === name),
    )?.service ?? service;
  const isDeployed = release.result === "deployed";
  const restored = mapValues(earlier, (item, name) => {
    const service = withClaimSettings(name, mapOf(item), now, isDeployed);
    const successor = laterName(name);
    if (!hasCurrentData(release, successor)) return service;
    return followData(
      name,
      service,
      mapOf(later[successor]),
      now.filter((claim) => claim.service === successor),
      isDeployed,
    );
  });
  const successors = Object.keys(earlier).map(laterName);
  const added = now.filter(({ service }) => isDeployed && !successors.includes(service));
  const kept = Object.fromEntries(added.map(({ service }) => [service, mapOf(later[service])]));
  const removed = Object.keys(later).filter((name) => !Object.hasOwn({ ...restored, ...kept }, name));
  return { ...restored, ...mapValues(kept, (service) => withoutCalls(service, removed)) };
}

/** A call of a service that the rollback removes would make the whole app invalid. */
function withoutCalls(service: Sections, removed: readonly string[]): Sections {
  const { calls } = service;
  if (!Array.isArray(calls)) return service;
  return { ...service, calls: (calls as Call[]).filter((call) => !removed.includes(calleeOf(call))) };
}

/** A claim can neither shrink nor change its class. */
function withClaimSettings(
  name: string,
  service: Sections,
  now: readonly WrittenClaim[],
  isDeployed: boolean,
): Sections {
  // The repository of a backup may have come with the release that has failed.
  const keys = claimKeys.filter((key) => isDeployed || key !== "backup");
  const kept = writtenClaims({ [name]: service }).map(({ name: claim, volume, settings }) => {
    const current = now.find((other) => other.name === claim)?.settings ?? settings;
    return [volume, present({ ...settings, ...Object.fromEntries(keys.map((key) => [key, current[key]])) })] as const;
  });
  return kept.length === 0
    ? service
    : { ...service, volumes: { ...mapOf(service["volumes"]), ...Object.fromEntries(kept) } };
}

/** The service with the claims that have replaced its volumes. A database also keeps its image, and the paths at which that has its data. */
function followData(
  name: string,
  service: Sections,
  later: Sections,
  claims: readonly WrittenClaim[],
  isDeployed: boolean,
): Sections {
  if (claims.length === 0) return service;
  const own = writtenClaims({ [name]: service });
  const keepsPaths = isDatabase(later) && (isDeployed || later["image"] !== service["image"]);
  const added = claims.filter((claim) => !own.some((old) => old.name === claim.name));
  // Kept in their order, which is that of the pod's volumes.
  const volumes = Object.entries(mapOf(service["volumes"])).map(([volume, written]): [string, Sections] => {
    const settings = mapOf(written);
    const same = claims.find((claim) => own.some((old) => old.volume === volume && old.name === claim.name));
    const current =
      same ??
      added.find((claim) => claim.settings["mountPath"] === settings["mountPath"]) ??
      added.find((claim) => claim.volume === volume);
    if (current === undefined) return [volume, settings];
    const { mountPath } = keepsPaths ? current.settings : settings;
    if (same !== undefined) return [volume, { ...settings, mountPath }];
    return [current.volume, present({ ...current.settings, mountPath, readOnly: settings["readOnly"] })];
  });
  // The claim templates of a StatefulSet are immutable.
  for (const { volume, settings, isTemplate } of added)
    if (
      (keepsPaths || (isTemplate && service["kind"] === "StatefulSet")) &&
      !volumes.some(([other]) => other === volume)
    )
      volumes.push([volume, settings]);
  return {
    ...service,
    ...(isDatabase(later) && { image: later["image"] }),
    ...(volumes.length > 0 && { volumes: Object.fromEntries(volumes) }),
  };
}
