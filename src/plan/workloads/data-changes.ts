import { isDeepStrictEqual } from "node:util";
import { databaseOf, type KnownImages, parseImage, postgresHome } from "../images/index.ts";
import type { ChartObject } from "../objects/index.ts";
import { list, type Problem, problemAt, valueAt } from "../util/index.ts";
import { podVolumeName } from "../services/index.ts";
import { type ClaimMount, type ClaimUser, claimUsers } from "./claim-users.ts";
import {
  claimNameOf,
  type Consent,
  consentLine,
  holdersOf,
  type Loss,
  outdatedConsent,
  workloadNameOf,
} from "./data-consent.ts";
import { mountedVolumes, passwordChanges } from "./password-changes.ts";
import { clusterNames, removedClusters } from "./removed-clusters.ts";

/** A change after which a workload would not have its data. */
export interface DataChange extends Problem {
  /** The data without which the workload starts, which a user may want. @default nothing can allow the change */
  readonly loss?: Loss;
  /** Whether the stack file allows the loss. @default false */
  readonly isAllowed?: boolean;
  /** Whether a password changes, and not a volume. @default false */
  readonly isPassword?: boolean;
}

/** What a stack's configuration adds to the comparison of its objects. */
export interface DataRules {
  /** Names of the Secrets whose values are generated. */
  readonly generatedSecrets: readonly string[];
  /** The volumes that a remaining service must not lose, as `service/volume`. Either name can be `*`. */
  readonly guardedVolumes: readonly string[];
  /** The losses that the stack file allows. */
  readonly consent: Consent;
  /** Whether an earlier release is restored, which may use the claims that the stack file gives up. */
  readonly isRollback: boolean;
}

export interface DataComparison {
  /** The stack's objects as they are, and as they would be; only workloads count. */
  readonly before: readonly ChartObject[];
  readonly after: readonly ChartObject[];
  /** Names of the services in the stack file, for the keys in messages. */
  readonly services: readonly string[];
  readonly known: KnownImages;
  /** The claims that have a volume, as `namespace/name`. @default those that `before` uses */
  readonly bound?: ReadonlySet<string> | undefined;
  /** @default no Secret is generated, no volume guarded, and no loss allowed */
  readonly rules?: DataRules | undefined;
}

/** Annotation of a workload: the major version that may open its data, after or for an upgrade in place. */
const dataVersion = "quorum.dev/data-version";
const upgradePage = "docs/apps/databases.md#upgrade-to-a-new-major-version";

const idsOf = ({ workload }: ClaimUser, mounts: readonly ClaimMount[]): string[] =>
  mounts.flatMap(({ claims }) => claims.map((name) => `${workload.metadata.namespace ?? ""}/${name}`));
const allIds = (user: ClaimUser): string[] => idsOf(user, user.mounts);
const titleOf = ({ kind, metadata }: ChartObject): string => `${kind} ${metadata.namespace ?? ""}/${metadata.name}`;

/** The claims of these workloads, as `namespace/name`. */
export const usedClaims = (objects: readonly ChartObject[]): string[] => [
  ...new Set(claimUsers(objects, {}).flatMap(allIds)),
];

/**
 * Workloads that are removed while a new one gets their claim. They must stop first: ReadWriteOnce does not keep two pods of one node
 * apart, and two servers corrupt a data directory.
 */
export function replacedWorkloads<Item extends ChartObject>(
  before: readonly Item[],
  after: readonly ChartObject[],
): Item[] {
  const [old, kept] = [new Set(before.map(titleOf)), new Set(after.map(titleOf))];
  const taken = new Set(usedClaims(after.filter((item) => !old.has(titleOf(item)))));
  return before.filter((item) => !kept.has(titleOf(item)) && usedClaims([item]).some((id) => taken.has(id)));
}

/** The changes that would leave a workload without its data, each with the way out. */
export function dataChanges({ before, after, services, known, bound, rules }: DataComparison): DataChange[] {
  const [old, next] = [claimUsers(before, known), claimUsers(after, known)];
  const full = bound ?? new Set(old.flatMap(allIds));
  const pairsOf = (from: ClaimUser): Pair[] =>
    successorsOf(from, old, next).map((to) => ({
      from,
      to,
      full,
      isService: services.includes(to.workload.metadata.name),
    }));
  const ofVolumes = old.flatMap((from) => {
    if (!allIds(from).some((id) => full.has(id))) return [];
    const found = pairsOf(from).flatMap((pair) =>
      withOthers(strandedClaims(pair), [majorChange(pair) ?? movedDirectory(pair) ?? []].flat()),
    );
    const ofServices = next.filter((to) => [to.workload.metadata.name, appOf(to)].some((is) => services.includes(is)));
    return withOthers(found, lostClaims(from, ofServices, full, rules?.guardedVolumes ?? []));
  });
  const pairs = old.flatMap(pairsOf).map((pair) => ({ ...pair, keepsData: keepsData(pair) }));
  const ofPasswords = passwordChanges(pairs, next, rules?.generatedSecrets ?? []).map(
    ({ change, variable, details }): DataChange => ({
      ...problemAt(keyOf(change, variable === undefined ? "" : `.secrets.generated.${variable}`), details),
      isPassword: true,
    }),
  );
  const { consent = {}, isRollback = false } = rules ?? {};
  const outdated = isRollback
    ? []
    : outdatedConsent(
        consent,
        [...holdersOf(old), ...clusterNames(before)],
        [...holdersOf(next), ...clusterNames(after)],
      );
  const changes = [
    ...withConsent([...ofVolumes, ...removedClusters(before, after)], consent),
    ...ofPasswords,
    ...outdated,
  ];
  return [...new Map(changes.map((change) => [`${change.key} ${change.text}`, change])).values()];
}

/** Adds the changes of other claims, which consent to the first ones must not hide. */
const withOthers = (first: readonly DataChange[], others: readonly DataChange[]): DataChange[] => [
  ...first,
  ...others.filter(({ loss }) => loss === undefined || !first.some((change) => change.loss?.from === loss.from)),
];

/** Containers that share a claim can each get another one. The claim has one entry, which names any of them. */
function withConsent(changes: readonly DataChange[], consent: Consent): DataChange[] {
  const allowed = changes.flatMap(({ loss }) =>
    loss !== undefined && consent[loss.from] === loss.to ? loss.from : [],
  );
  return changes.map((change) => {
    const { key, rule = "", loss } = change;
    return loss !== undefined && allowed.includes(loss.from)
      ? { ...problemAt(key, rule), loss, isAllowed: true }
      : change;
  });
}

/** The versions of a service have workloads with other names, but its label. */
const appOf = ({ workload: { metadata } }: ClaimUser): string =>
  [valueAt(metadata, ["labels", "app"])].find((app) => typeof app === "string") ?? metadata.name;

/**
 * The claims with data that a service has no longer, although it stays.
 *
 * @param ofServices the containers of all services after the change
 */
function lostClaims(
  from: ClaimUser,
  ofServices: readonly ClaimUser[],
  full: ReadonlySet<string>,
  guardedVolumes: readonly string[],
): DataChange[] {
  const service = appOf(from);
  const containers = ofServices.filter((to) => appOf(to) === service);
  if (containers.length === 0) return [];
  const kept = containers.flatMap(allIds);
  return from.mounts.flatMap((old) => {
    const volume = volumeNameOf(old);
    const ids = idsOf(from, [old]).filter((id) => full.has(id));
    // Another claim with data at the same path is the way back from an upgrade.
    const isReplaced = containers.some((to) =>
      to.mounts.some((mount) => mount.mountPath === old.mountPath && idsOf(to, [mount]).some((id) => full.has(id))),
    );
    const isGuarded = [`${service}/${volume}`, `${service}/*`, "*/*"].some((item) => guardedVolumes.includes(item));
    if (!isGuarded || isReplaced || ids.length === 0 || ids.some((id) => kept.includes(id))) return [];
    const loss = { from: claimNameOf(from, old), to: "none" };
    const details = {
      rule: `would start without its data at ${old.mountPath}, which are in the claim ${list(ids)}`,
      fix: `keep the volume, or if the service no longer needs them, add ${consentLine(loss)}`,
    };
    return [{ ...problemAt(`quorum:services.${service}.volumes`, details), loss }];
  });
}

/** Whether a container's data stay on the same claim, directory of a node or NFS export. */
function keepsData({ from, to, full }: Pair): boolean {
  const ids = idsOf(to, to.data?.mount ? [to.data.mount] : to.mounts);
  if (ids.some((id) => full.has(id) && allIds(from).includes(id))) return true;
  const locationsOf = (user: ClaimUser) =>
    mountedVolumes(user).flatMap((volume) => valueAt(volume, ["hostPath", "path"]) ?? valueAt(volume, ["nfs"]) ?? []);
  const before = locationsOf(from);
  return to.data?.mount === undefined && locationsOf(to).some((a) => before.some((b) => isDeepStrictEqual(a, b)));
}

/** The containers that do the work of this one afterwards. Objects do not say that one is a renamed other, so similarity decides. */
function successorsOf(from: ClaimUser, old: readonly ClaimUser[], next: readonly ClaimUser[]): ClaimUser[] {
  const same = next.filter(({ workload }) => titleOf(workload) === titleOf(from.workload));
  const titles = new Set(old.map(({ workload }) => titleOf(workload)));
  const added = next.filter(({ workload }) => !titles.has(titleOf(workload)));
  const repositoryOf = ({ image }: ClaimUser) => parseImage(image)?.repository.split("/").at(-1);
  const hasName = (to: ClaimUser) => to.workload.metadata.name === from.workload.metadata.name;
  const signs: readonly ((to: ClaimUser) => boolean)[] = [
    (to) => hasName(to) && to.container === from.container,
    (to) => allIds(to).some((id) => allIds(from).includes(id)),
    (to) => to.mounts.length > 0 && hasName(to),
    (to) => to.database?.isCertain === true && to.database.engine === from.database?.engine,
    (to) => to.mounts.some(({ mountPath }) => from.mounts.some((mount) => mount.mountPath === mountPath)),
    (to) => to.mounts.length > 0 && repositoryOf(to) !== undefined && repositoryOf(to) === repositoryOf(from),
  ];
  const candidates = same.length > 0 ? same : added;
  return signs.map((sign) => candidates.filter(sign)).find((found) => found.length > 0) ?? [];
}

interface Pair {
  readonly from: ClaimUser;
  readonly to: ClaimUser;
  readonly full: ReadonlySet<string>;
  readonly isService: boolean;
}

function keyOf({ to, isService }: Pair, field = ""): string {
  return isService ? `quorum:services.${to.workload.metadata.name}${field}` : titleOf(to.workload);
}

/** A volume's name in the stack file. */
export const volumeNameOf = ({ volume, isTemplate }: ClaimMount): string =>
  isTemplate ? volume : volume.slice(podVolumeName("").length);

function strandedClaims(pair: Pair): DataChange[] {
  const { from, to, full } = pair;
  const unused = from.mounts.filter((mount) => {
    const ids = idsOf(from, [mount]);
    return ids.some((id) => full.has(id)) && !ids.some((id) => allIds(to).includes(id));
  });
  const empty = to.mounts.filter((mount) => !idsOf(to, [mount]).some((id) => full.has(id)));
  return unused.flatMap((old, index) => {
    const mount = empty.find(({ mountPath }) => mountPath === old.mountPath) ?? empty[index];
    if (mount === undefined) return [];
    const [remaining, created] = [list(idsOf(from, [old])), list(idsOf(to, [mount]))];
    const loss = { from: claimNameOf(from, old), to: claimNameOf(to, mount) };
    const details = {
      rule: `would start with the new, empty claim ${created}, but the data are in ${remaining}`,
      fix: keepingFix(pair, old, mount, consentLine(loss)),
    };
    return [{ ...problemAt(keyOf(pair, `.volumes.${volumeNameOf(mount)}`), details), loss }];
  });
}

function keepingFix(pair: Pair, old: ClaimMount, mount: ClaimMount, line: string): string {
  const { from, to, isService } = pair;
  if (isNewMajor(pair)) return `that is right for a new major version: back up, and add ${line} (${upgradePage})`;
  const restore = `back up, add ${line}, and restore (docs/apps/databases.md#changes-that-are-refused)`;
  if (from.workload.metadata.namespace !== to.workload.metadata.namespace)
    return `a claim cannot change its namespace: undo the change, or ${restore}`;
  if (!isService) return `keep the claim's name, or for an empty volume add ${line}`;
  if (old.claims.length > 1 || mount.claims.length > 1)
    return `the claims of several pods cannot be renamed: undo the change, or ${restore}`;
  if (old.isTemplate && titleOf(from.workload) === titleOf(to.workload))
    return `the volumes of a StatefulSet cannot be renamed: undo the change, or ${restore}`;
  return `set claimName: ${old.claims.join()} to keep them, or for an empty volume add ${line}`;
}

/** The tags `latest` and `alpine` have at least these versions. */
const newestMajors = { postgres: 18, mysql: 9, mariadb: 12, mongodb: 8 } as const;

function isNewMajor({ from: { database: old }, to: { database, image } }: Pair): boolean {
  if (old === undefined || database === undefined) return false;
  if (old.engine !== database.engine) return true;
  if (old.major === undefined) return false;
  if (database.major !== undefined) return database.major !== old.major;
  return ["latest", "alpine"].includes(parseImage(image)?.tag ?? "") && old.major < newestMajors[old.engine];
}

/** A directory's path on its claim. */
function pathOnClaim({ data }: ClaimUser): string | undefined {
  const { directory = "", mount } = data ?? {};
  return (
    mount && `/${mount.subPath}/${directory.slice(mount.mountPath.length)}`.replace(/\/+/g, "/").replace(/(.)\/$/, "$1")
  );
}

function isConfirmed({ to: { workload, database } }: Pair): boolean {
  const confirmed = workload.metadata.annotations?.[dataVersion];
  return database?.major !== undefined && confirmed === String(database.major);
}

function majorChange(pair: Pair): DataChange | undefined {
  const { from, to } = pair;
  const mount = from.data?.mount;
  if (mount === undefined || !isNewMajor(pair) || isConfirmed(pair)) return undefined;
  // The old claim may stay mounted beside a new one that has the data directory.
  if (!idsOf(to, to.data?.mount ? [to.data.mount] : to.mounts).some((id) => idsOf(from, [mount]).includes(id)))
    return undefined;
  const major = to.database?.major;
  // The way back from a version that has never started.
  const isDown =
    valueAt(from.workload, ["status"]) !== undefined && !valueAt(from.workload, ["status", "readyReplicas"]);
  if (isDown && (major ?? Infinity) < (from.database?.major ?? 0) && pathOnClaim(from) === pathOnClaim(to))
    return undefined;
  const [old, image] = [from, to].map((user) => user.image.replace(/@.*/, ""));
  const inPlace =
    major === undefined || (major < (from.database?.major ?? 0) && from.database?.engine === to.database?.engine)
      ? ""
      : `. If this server can open them, as after pg_upgrade, set annotations: { ${dataVersion}: "${major}" }`;
  const details = {
    rule: `would run ${image}, but the data in ${list(idsOf(from, [mount]))} are those of ${old}`,
    fix: `keep that major version, or load a dump into a new volume (${upgradePage})${inPlace}`,
  };
  return problemAt(keyOf(pair, ".image"), details);
}

const hasUnknownDirectory = ({ data }: ClaimUser): boolean => data?.directory === postgresHome;
const hasOwnDirectory = ({ image, data }: ClaimUser): boolean => data?.directory !== databaseOf(image)?.dataDirectory;

function movedDirectory(pair: Pair): DataChange | undefined {
  const { from, to, full } = pair;
  if (from.data === undefined || to.data === undefined || (isNewMajor(pair) && isConfirmed(pair))) return undefined;
  const [old, mount] = [from.data.mount, to.data.mount];
  const statement = `would start with an empty ${to.data.directory}`;
  const key = keyOf(pair, ".volumes");
  if (old === undefined) {
    const isCertain = from.database?.isCertain === true && from.database.major !== undefined;
    if (!isCertain || mount === undefined) return undefined;
    const loss = { from: workloadNameOf(from), to: claimNameOf(to, mount) };
    const details = {
      rule: `${statement}: its data are in the running container, on no claim, and are deleted with it`,
      fix: `dump first, add ${consentLine(loss)}, and load the dump`,
    };
    return { ...problemAt(key, details), loss };
  }
  const isSameClaim = mount !== undefined && idsOf(to, [mount]).some((id) => idsOf(from, [old]).includes(id));
  // Another claim with data is the way back from an upgrade.
  if (!isSameClaim && mount !== undefined && idsOf(to, [mount]).some((id) => full.has(id))) return undefined;
  if (isSameClaim && pathOnClaim(from) === pathOnClaim(to)) return undefined;
  const isSameMount = to.mounts.some((item) => item.mountPath === old.mountPath && item.claims[0] === old.claims[0]);
  // Without a version in one of the tags, the directory below PostgreSQL's mount is unknown.
  if (isSameMount && [from, to].some(hasUnknownDirectory) && ![from, to].some(hasOwnDirectory)) return undefined;
  const variable = from.database?.engine === "postgres" ? " and PGDATA" : "";
  const isMounted = idsOf(from, [old]).some((id) => allIds(to).includes(id));
  const offClaim = isMounted ? to.data.directory : "none";
  const onClaim = mount && `${claimNameOf(to, mount)}${isSameClaim ? (pathOnClaim(to) ?? "") : ""}`;
  const loss = { from: claimNameOf(from, old), to: onClaim ?? offClaim };
  const details = {
    rule: `${statement}, but the data are in ${pathOnClaim(from) ?? ""} of the claim ${list(idsOf(from, [old]))}`,
    fix: `keep the mount at ${old.mountPath}${variable} unchanged, or if you have moved the files or want an empty directory, add ${consentLine(loss)}`,
  };
  return { ...problemAt(key, details), loss };
}
