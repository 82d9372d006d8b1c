import { isDeepStrictEqual } from "node:util";
import {
  isMapping,
  list,
  listOf,
  mapOf,
  type Problem,
  problemAt,
  withoutEmptyFields,
  withoutKeys,
} from "../plan/util/index.ts";
import type { Mapping } from "../plan/objects/index.ts";
import { inheritedVersion } from "./inherited-version.ts";

/** Keys that determine how a process is run: not its external access, replicas or data. */
const taken = [
  ...["image", "role", "env", "envFrom", "secrets", "config", "user", "writable", "tmp", "resources"],
  ...["calls", "outbound", "placement"],
];

/** A service or a job after `like`. */
interface Inheritor {
  readonly value: unknown;
  readonly problems: readonly Problem[];
  /** Doubts about the version that it follows, and what it would also inherit with `inheritsAccess`. */
  readonly warnings: readonly string[];
}

/**
 * A service or a job with the settings that it inherits from another service by `like`. Its own settings take
 * precedence; environment variables are merged individually.
 *
 * @param services as in the stack file
 * @param inheritsAccess whether it also gets the service's identity, and each of its secrets and files
 */
export function inheritFrom(key: string, given: unknown, services: Mapping, inheritsAccess = false): Inheritor {
  if (!isMapping(given) || typeof given["like"] !== "string") return { value: given, problems: [], warnings: [] };
  const { like, ...own } = given;
  const other = Object.hasOwn(services, like) ? services[like] : undefined;
  const refuse = (text: string) => ({
    value: own,
    problems: [problemAt(`${key}.like`, { value: `"${like}"`, rule: text })],
    warnings: [],
  });
  if (!isMapping(other)) return refuse("it must be the name of another service; declare it, or use another");
  if (typeof other["like"] === "string") return refuse(`that one has like: ${other["like"]} itself; use the same here`);
  const { settings, warnings } = inheritedVersion(key, given, other);
  const base = withAbsolutePaths(withoutOwnCall(settings, like, own["before"]), like);
  const env = { ...mapOf(base["env"]), ...mapOf(own["env"]) };
  const plain = { ...pick(base, (name) => taken.includes(name)), ...own, ...withoutEmptyFields({ env }) };
  const access = accessOf({ base, like, own, isJob: key.startsWith("quorum:jobs.") });
  if (inheritsAccess) return { value: { ...plain, ...access }, problems: [], warnings };
  const lost = Object.entries(access).flatMap(([name, value]) => missingKeys(name, value, plain[name]));
  const warning = `${key}.like is "${like}", but it does not inherit ${list(lost)}; set what it needs here, or set quorum:edition to 3`;
  return { value: plain, problems: [], warnings: lost.length === 0 ? warnings : [...warnings, warning] };
}

const pick = (from: unknown, isRequested: (name: string, value: unknown) => boolean): Mapping =>
  Object.fromEntries(Object.entries(mapOf(from)).filter(([name, value]) => isRequested(name, value)));

/** A job that runs before a service cannot call it, as the service itself may. */
function withoutOwnCall(service: Mapping, name: string, before: unknown): Mapping {
  const { calls } = service;
  const isEarlier = Array.isArray(before) && before.includes(name);
  return isEarlier && Array.isArray(calls) ? { ...service, calls: calls.filter((call) => call !== name) } : service;
}

/** Keeps the files at the paths that they have in the base service, where the process expects them. */
function withAbsolutePaths(service: Mapping, name: string): Mapping {
  const atPaths = (files: Mapping, directory: string) =>
    Object.fromEntries(
      Object.entries(files).map(([file, text]) => [file.startsWith("/") ? file : `${directory}/${file}`, text]),
    );
  const { config, secrets } = service;
  const { files } = mapOf(secrets);
  return {
    ...service,
    ...(isMapping(config) && { config: atPaths(config, `/etc/${name}`) }),
    ...(isMapping(files) && { secrets: { ...mapOf(secrets), files: atPaths(files, `/etc/${name}-secrets`) } }),
  };
}

interface Relatives {
  readonly base: Mapping;
  /** Name of the base. */
  readonly like: string;
  readonly own: Mapping;
  readonly isJob: boolean;
}

/** Labels and annotations by which clouds and Vault give a pod its credentials. */
const identityKey = /^(azure\.workload\.identity|iam\.amazonaws\.com|eks\.amazonaws\.com|vault\.hashicorp\.com)\//;
/** Sources of volumes that hold no data of the service. */
const fileSources = ["secret", "configMap", "projected", "csi", "emptyDir"];

/** The settings by which a process gets its credentials, each merged with the heir's own. */
function accessOf(relatives: Relatives): Mapping {
  const { base, own } = relatives;
  // A value of the wrong type stays, for the schema's message.
  const merged = (name: string, inherited: Mapping, given = own[name] ?? {}) =>
    isMapping(given) && Object.keys(inherited).length > 0 ? { ...inherited, ...given } : undefined;
  const ownSecrets = mapOf(own["secrets"]);
  const ownVariables = { ...mapOf(own["env"]), ...mapOf(ownSecrets["env"]), ...mapOf(ownSecrets["generated"]) };
  const secrets = Object.entries(mapOf(base["secrets"])).map(([kind, all]) => {
    const inherited = pick(all, (name) => !Object.hasOwn(ownVariables, name));
    return [kind, merged(kind, inherited, ownSecrets[kind] ?? {}) ?? ownSecrets[kind] ?? {}] as const;
  });
  const ownPaths = Object.values(mapOf(own["volumes"])).map((volume) => mapOf(volume)["mountPath"]);
  const holdsFiles = (_: string, volume: unknown) =>
    fileSources.some((source) => source in mapOf(volume)) && !ownPaths.includes(mapOf(volume)["mountPath"]);
  const { envFrom = [] } = own;
  const sources = listOf(base["envFrom"]).filter(
    (item) => !listOf(envFrom).some((its) => isDeepStrictEqual(item, its)),
  );
  return withoutEmptyFields({
    secrets: isMapping(own["secrets"] ?? {}) ? { ...ownSecrets, ...Object.fromEntries(secrets) } : undefined,
    config: merged("config", mapOf(base["config"])),
    envFrom: Array.isArray(envFrom) ? [...sources, ...listOf(envFrom)] : undefined,
    volumes: merged("volumes", pick(base["volumes"], holdsFiles)),
    labels: merged(
      "labels",
      pick(base["labels"], (name) => identityKey.test(name)),
    ),
    annotations: merged(
      "annotations",
      pick(base["annotations"], (name) => identityKey.test(name)),
    ),
    ...withoutKeys(
      {
        ...pick(base, (name) => ["serviceAccount", "access", "podSecurity"].includes(name)),
        pod: podOf(relatives),
        container: pick(base["container"], (name) => ["env", "envFrom", "securityContext"].includes(name)),
      },
      ...Object.keys(own),
    ),
  });
}

/**
 * The fields of the base's pod that give access: sidecars with their own image, such as a database's proxy, and what they mount.
 * Containers without an image run the base's own process.
 */
function podOf({ base, like, isJob }: Relatives): Mapping {
  const pod = mapOf(base["pod"]);
  const volumes = Object.entries(mapOf(base["volumes"]));
  const data = volumes.flatMap(([name, item]) =>
    fileSources.some((source) => source in mapOf(item)) ? [] : [name, `volume-${name}`],
  );
  const isSidecar = ({ name, image, volumeMounts }: Mapping) =>
    name !== like &&
    image !== undefined &&
    !listOf(volumeMounts).some((mount) => data.includes(String(mapOf(mount)["name"])));
  const containers = listOf(pod["containers"]).map(mapOf).filter(isSidecar);
  const native = listOf(pod["initContainers"])
    .map(mapOf)
    .filter((item) => isSidecar(item) && item["restartPolicy"] === "Always");
  return withoutEmptyFields({
    ...pick(pod, (name) => ["imagePullSecrets", "securityContext", "serviceAccountName", "hostAliases"].includes(name)),
    // A Job only ends if its sidecars are init containers.
    ...(isJob
      ? { initContainers: [...native, ...containers.map((container) => ({ ...container, restartPolicy: "Always" }))] }
      : { initContainers: native, containers }),
    volumes: native.length + containers.length === 0 ? undefined : pod["volumes"],
  });
}

/** The keys of `wanted` that `given` lacks, as deep as they are names. */
function missingKeys(key: string, desired: unknown, given: unknown): string[] {
  if (given === undefined) return isMapping(desired) && Object.keys(desired).length === 0 ? [] : [key];
  if (Array.isArray(desired)) return desired.length > listOf(given).length ? [key] : [];
  return Object.entries(mapOf(desired)).flatMap(([name, value]) =>
    missingKeys(`${key}.${name}`, value, mapOf(given)[name]),
  );
}

/**
 * The service whose ServiceAccount the pods of a service or a job with `like` use. Clouds trust an account by its name, so a copy
 * with the same annotations would get no credentials.
 *
 * @param given as in the stack file
 */
export function accountOwner(given: unknown, services: Mapping): string | undefined {
  const { like, serviceAccount, podSecurity } = mapOf(given);
  if (typeof like !== "string" || serviceAccount !== undefined) return undefined;
  const base = mapOf(services[like]);
  const { name, annotations } = mapOf(base["serviceAccount"]);
  const isColocated = podSecurity === undefined || podSecurity === (base["podSecurity"] ?? "restricted");
  return isColocated && name === undefined && annotations !== undefined ? like : undefined;
}
