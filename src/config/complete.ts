import type { z } from "zod";
import { knownImage, type KnownImages } from "../plan/images/index.ts";
import {
  servesHttp,
  homeOf,
  type HostPorts,
  portsOf,
  serviceDefaults,
  serviceResources,
  withExposedPorts,
} from "../plan/services/index.ts";
import { namespaceRoleOf } from "../plan/calls/index.ts";
import { boundedName } from "../plan/platform/index.ts";
import { mapValues, present } from "../plan/util/index.ts";
import type { jobSchema } from "./schema/jobs.ts";
import type { namespacesSchema } from "./schema/platform.ts";
import type { serviceSchema } from "./schema/services.ts";

type GivenService = z.infer<typeof serviceSchema>;
type GivenJob = z.infer<typeof jobSchema>;
type GivenVolume = GivenService["volumes"][string];
type GivenEnvironment = GivenService["env"];

/** Ephemeral storage limit of the sample app and of jobs. */
const smallDiskMiB = 256;
const dnsLabelLength = 63;

/**
 * Normalizes a service: equivalent forms are unified, and defaults for a known image fill in what the stack file omits.
 * With `role`, the image follows the sample app's conventions, and gets no such defaults.
 *
 * @param isBuilt whether the stack builds an image of this name
 */
export function completeService(given: GivenService, known: KnownImages, isBuilt: (name: string) => boolean) {
  const { expose: givenExpose, ...keys } = given;
  const { role, ports: givenPorts = {}, scrape, env, versions, volumes, resources, writable, user, ...service } = keys;
  const defaults = serviceDefaults(given);
  const image = defaults.isKnown || isBuilt(given.image) ? undefined : knownImage(given.image, known);
  // An empty list means no ports, even for a known image.
  const [ports, fallback] = Array.isArray(givenPorts) ? [{}, undefined] : [givenPorts, defaults.port ?? image?.port];
  const port = given.port ?? portsOf({ ports })[0]?.port ?? fallback;
  const needsPort = given.port === undefined && new Set(Object.values(ports).map((each) => each.port)).size > 1;
  const { protocol } = given;
  const { expose, hostPorts } = byExposure(givenExpose);
  const exposed = (expose ?? hostPorts)?.ports;
  const isPaused = given.replicas === 0;
  const paused = isPaused && { replicas: undefined, autoscale: undefined };
  const { claims, mounts } = byOrigin(volumes);
  const { memoryLimitMiB, ephemeralMiB = smallDiskMiB } = serviceResources(role, resources);
  return {
    ...service,
    ...(isPaused && { autoscale: undefined }),
    mesh: inMesh(given),
    role,
    port,
    /** `ports` as they are written, if only their order says which is the main one. */
    ...(needsPort && { portsToChoose: ports }),
    ports: exposed === undefined ? ports : withExposedPorts({ port, ports, protocol, expose: { ports: exposed } }),
    ...(expose && { expose }),
    ...(hostPorts && { hostPorts }),
    known: image && { protocol: image.protocol, http: image.http, peers: image.peers },
    scrape: scrape?.enabled ?? (defaults.scrape && port !== undefined && servesHttp(given.protocol)),
    scrapeAt: scrape && { path: scrape.path, port: scrape.port },
    ...byKind(env),
    versions: versions && mapValues(versions, (version) => completeVersion({ ...version, ...paused })),
    volumes: claims,
    mounts,
    resources: { ...resources, memoryLimitMiB, ephemeralMiB },
    user: user === undefined ? image?.user : String(user),
    writable: writable ?? [...defaults.writable, ...(defaults.knowsUser ? [] : writableOf(image, given))],
  };
}

/** The two forms of `expose`. Only that of a load balancer publishes the main port, and changes it inside the cluster. */
function byExposure(given: GivenService["expose"]): {
  readonly expose?: Exclude<GivenService["expose"], { hostPorts: unknown }>;
  readonly hostPorts?: HostPorts;
} {
  if (given === undefined || !("hostPorts" in given)) return { expose: given };
  return { hostPorts: { ports: given.hostPorts, sourceRanges: given.sourceRanges } };
}

function completeVersion({ env, volumes, user, ...version }: NonNullable<GivenService["versions"]>[string]) {
  const { mounts } = byOrigin(volumes);
  return { ...version, ...byKind(env), mounts, user: user === undefined ? undefined : String(user) };
}

/** Normalizes a job, without defaults for known images: a one-off job would run again if those changed. */
export function completeJob({ env, resources, volumes, user, ...job }: GivenJob) {
  const { claims, mounts } = byOrigin(volumes);
  return {
    ...job,
    mesh: inMesh(job),
    ...byKind(env),
    volumes: claims,
    mounts,
    user: user === undefined ? undefined : String(user),
    resources: { ...resources, ephemeralMiB: resources.ephemeralMiB ?? smallDiskMiB },
  };
}

/** Adds the namespaces for pods that need more privileges; they are named after the services' namespace. */
export function completeNamespaces(given: z.infer<typeof namespacesSchema>) {
  const { apps, appsBaseline, appsPrivileged } = given;
  const after = (level: string) => boundedName(`${apps}-${level}`, dnsLabelLength);
  return {
    ...given,
    appsBaseline: appsBaseline ?? after("baseline"),
    appsPrivileged: appsPrivileged ?? after("privileged"),
  };
}

export type NamespaceNames = ReturnType<typeof completeNamespaces>;
export type Service = ReturnType<typeof completeService> & {
  readonly ingress?: { readonly tls?: { readonly perHostname?: boolean } | undefined } | undefined;
};
export type Job = ReturnType<typeof completeJob> & {
  /** Whether `callRetries` only counts for requests that did not reach the service. */
  readonly callsOnce?: boolean;
  /** The jobs that wait for this one. */
  readonly beforeJobs?: readonly string[];
  /** `resources` without the defaults of a migration. */
  readonly namedResources?: GivenJob["resources"];
};

/** Only the default namespace of services is in the mesh. */
function inMesh({ mesh, podSecurity }: Pick<GivenJob, "mesh" | "podSecurity">): boolean | undefined {
  return mesh ?? (namespaceRoleOf({ podSecurity }) === "apps" ? undefined : false);
}

type Known = ReturnType<typeof knownImage>;

/**
 * Directories that a known image needs write access to, including its data directory if no volume covers it.
 * Includes root's home if something is mounted there, as no other user of the image can access it.
 */
function writableOf(image: Known, { volumes, config, secrets, user }: GivenService): string[] {
  const { data, writable = [] } = image ?? {};
  const paths = Object.values(volumes).map(({ mountPath }) => mountPath);
  const isKept = paths.some((path) => path === data || path.startsWith(`${data ?? ""}/`));
  const files = [config, secrets.files].flatMap((all) => Object.keys(all ?? {}));
  const home = image?.user === undefined && user === undefined ? homeOf([...paths, ...files]) : undefined;
  const directories = [
    ...writable,
    ...(data === undefined || isKept ? [] : [data]),
    ...(home === "/root" ? [home] : []),
  ];
  return directories.filter((directory) => !paths.includes(directory));
}

/** Splits variables by source: literal values, and `valueFrom` references. */
function byKind(env: GivenEnvironment) {
  const strings: Record<string, string> = {};
  const envValueFrom: Record<string, Readonly<Record<string, unknown>>> = {};
  for (const [name, value] of Object.entries(env))
    if (typeof value === "string") strings[name] = value;
    else envValueFrom[name] = value.valueFrom;
  return { env: strings, envValueFrom };
}

/** Volumes by type: claims that are created for the service, and existing sources. */
function byOrigin(volumes: GivenService["volumes"]) {
  const claims: Record<string, Omit<Claim, "storageGiB"> & { readonly storageGiB: number }> = {};
  const mounts: Record<string, { mountPath: string; readOnly: boolean; source: Readonly<Record<string, unknown>> }> =
    {};
  for (const [name, volume] of Object.entries(volumes)) {
    const { claimName, hostPath, ...settings } = volume;
    const { mountPath, storageGiB, className, accessMode, readOnly, retain, backup, ...sources } = settings;
    const source = present({
      ...sources,
      hostPath: typeof hostPath === "string" ? { path: hostPath } : hostPath,
    });
    if (storageGiB === undefined) mounts[name] = { mountPath, readOnly: readOnly ?? false, source };
    else
      claims[name] = {
        mountPath,
        storageGiB,
        className,
        accessMode,
        readOnly,
        retain,
        backup,
        ...present({ claimName }),
      };
  }
  return { claims, mounts };
}

type Claim = Pick<
  GivenVolume,
  "mountPath" | "storageGiB" | "claimName" | "className" | "accessMode" | "readOnly" | "retain" | "backup"
>;

/** The completed services and jobs of a stack, by name. */
export interface Workloads {
  readonly services: Record<string, Service>;
  readonly jobs: Record<string, Job>;
}
