import { isDeepStrictEqual } from "node:util";
import type { Release, Sections } from "../records/release.ts";
import { claimKeys, isDatabase, type LaterRelease, servicesIn, writtenClaims } from "../records/keep-data.ts";
import { list, mapOf } from "../../plan/util/index.ts";

/**
 * One line for each way in which a restored app differs from its release.
 *
 * @param restored the result of `restoreSections` for these releases
 */
export function exceptionLines(release: Release, restored: Sections, running: readonly LaterRelease[]): string[] {
  const [wanted, services] = [servicesIn(release.config), servicesIn(restored)];
  const [before, after] = [writtenClaims(wanted), writtenClaims(services)];
  const ofServices = Object.entries(services).flatMap(([name, service]) => {
    if (!Object.hasOwn(wanted, name)) return `service ${name} stays, as it was added with data`;
    const [old, image] = [wanted[name], service].map((item) =>
      String(mapOf(item)["image"]).replace(/(@sha256:\w{12})\w+/, "$1"),
    );
    if (old === image || !isDatabase(service)) return [];
    return `database ${name} keeps the image ${image}, as ${old} could damage its data; to go back nevertheless, set that image and run up`;
  });
  const ofClaims = after.flatMap(({ name, service, settings }) => {
    if (!Object.hasOwn(wanted, service)) return [];
    const old = before.find((claim) => claim.name === name)?.settings;
    if (old === undefined)
      return `${service} keeps the claim ${name} at ${String(settings["mountPath"])}, as that has its current data; to go back nevertheless, revert the volume and run up`;
    const keys = [...claimKeys, "mountPath"].filter((key) => !isDeepStrictEqual(old[key], settings[key]));
    const kept = keys.map((key) => (key === "storageGiB" ? `size (${key}: ${String(settings[key])})` : key));
    return kept.length === 0 ? [] : `claim ${name} of ${service} keeps its ${list(kept)}`;
  });
  const unmounted = running
    .flatMap(({ config }) => writtenClaims(servicesIn(config)))
    .filter(({ name }) => !after.some((claim) => claim.name === name))
    .map(
      ({ name, service }) => `claim ${name} of ${service} stays with its data, but is no longer mounted or backed up`,
    );
  return [...ofServices, ...ofClaims, ...new Set(unmounted)];
}
