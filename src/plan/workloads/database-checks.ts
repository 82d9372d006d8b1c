import {
  databaseServer,
  type DatabaseServer,
  isInDirectory,
  mountHolding,
  parseImage,
  postgresData,
  postgresHome,
} from "../images/index.ts";
import { formatProblem, type Problem, problemAt, stringsIn } from "../util/index.ts";
import type { ServiceKeys, Slice } from "../../config/schema/slice.ts";
import { scaleOf, type ScaleSettings } from "../services/index.ts";

type Mapping = Readonly<Record<string, unknown>>;

/** Settings of a service that determine where a database has its data. */
interface CheckedDatabase extends ScaleSettings, Slice<ServiceKeys, "image" | "command?" | "args?" | "headless?"> {
  readonly env: Mapping;
  readonly envValueFrom: Mapping;
  readonly envFrom: readonly unknown[];
  readonly secrets: { readonly env: Mapping; readonly files: Mapping };
  readonly config: Mapping;
  readonly pod?: Mapping | undefined;
  readonly container?: Mapping | undefined;
  readonly volumes: Readonly<Record<string, { readonly mountPath: string }>>;
  readonly mounts: Readonly<Record<string, { readonly mountPath: string; readonly source: Mapping }>>;
}

interface DatabaseSources {
  readonly services: Readonly<Record<string, CheckedDatabase>>;
  readonly images: { readonly builds: Mapping };
  readonly patches: Mapping;
}

/** A mistake is only refused if no setting that the check cannot follow may be its remedy. */
interface DatabaseProblem extends Problem {
  readonly isCertain: boolean;
}

/** Services of known databases that would lose data. */
export function databaseProblems(sources: DatabaseSources): Problem[] {
  return findProblems(sources).flatMap(({ isCertain, ...problem }) => (isCertain ? [problem] : []));
}

/** Services of known databases that may lose data. */
export function databaseWarnings(sources: DatabaseSources): string[] {
  return findProblems(sources).flatMap((problem) => (problem.isCertain ? [] : [formatProblem(problem)]));
}

function findProblems({ services, images, patches }: DatabaseSources): DatabaseProblem[] {
  return Object.entries(services).flatMap(([name, service]) => {
    const server = Object.hasOwn(images.builds, service.image) ? undefined : databaseServer(service);
    if (server?.isCertain !== true) return [];
    const key = `quorum:services.${name}`;
    const { env, envValueFrom, envFrom, secrets, config, command, args, pod, container } = service;
    const own = Object.entries(patches).filter(([target]) => target.includes(name) || target.includes("*"));
    const otherSettings = [Object.keys({ ...envValueFrom, ...secrets.env }), config, pod, container, own];
    const isOpaque = Object.keys(secrets.files).some((file) => /\.(conf|cnf|ya?ml)$/.test(file));
    const mayMove =
      isOpaque ||
      (server.engine === "postgres" && envFrom.length > 0) ||
      server.dataDirectory.includes("$(") ||
      mentions(otherSettings, /pgdata|data_?dir|dbpath|volumeMounts|\b(args|command|envFrom|image)\b/i) ||
      mentions([command, args], /^(-f$|--config|--defaults-)|config_file/);
    const mayReplicate = isOpaque || mentions([env, command, args, otherSettings], replication);
    return [
      ...directoryProblems(key, service, server, !mayMove),
      ...(mayReplicate || service.headless === true ? [] : replicaProblems(key, service)),
      ...versionProblems(key, service, server),
    ];
  });
}

const replication = /repl(?!icas\b)|wsrep|galera|primary|standby|server[-_]id|initContainers/i;

function mentions(settings: unknown, pattern: RegExp): boolean {
  return stringsIn(settings).some(({ path, text }) => [...path, text].some((item) => pattern.test(item)));
}

function directoryProblems(
  key: string,
  { image, volumes, mounts }: CheckedDatabase,
  server: DatabaseServer,
  isCertain: boolean,
): DatabaseProblem[] {
  const { dataDirectory, imageVolume = dataDirectory } = server;
  const all = Object.values({ ...volumes, ...mounts });
  // Without a version, either of PostgreSQL's two mount paths may be right.
  const mayFit = dataDirectory === postgresHome && all.some(({ mountPath }) => mountPath === postgresData);
  if (mountHolding(server, all) !== undefined || (server.major === undefined && mayFit)) return [];
  const existing = Object.entries(mounts).filter(([, { source }]) => "persistentVolumeClaim" in source);
  const claims = [...Object.entries(volumes), ...existing];
  const [name, claim] = claims.find(([, { mountPath }]) => isInDirectory(dataDirectory, mountPath)) ?? claims[0] ?? [];
  const path = isInDirectory(dataDirectory, imageVolume) ? imageVolume : dataDirectory;
  if (claim === undefined) {
    const details = {
      rule: `has no volume for ${dataDirectory}, so ${image} loses its data at each restart`,
      fix: `add data: { mountPath: ${path}, storageGiB: 10 }, or emptyDir: {} instead of storageGiB if the data are disposable`,
    };
    return [{ ...problemAt(`${key}.volumes`, details), isCertain: false }];
  }
  const { mountPath } = claim;
  // A directory below the mount: PostgreSQL rejects one that contains lost+found.
  const fix =
    server.engine === "postgres" && (path === postgresData || isInDirectory(mountPath, postgresData))
      ? `set env: { PGDATA: ${mountPath}/pgdata }`
      : `set it to ${path}`;
  const details = {
    value: `"${mountPath}"`,
    rule: `${image} keeps its data in ${dataDirectory}, which is on no volume, so each restart deletes them`,
    fix: `${fix}. If it is running, dump first: up then asks for an entry in quorum:allowEmptyVolumes`,
  };
  return [{ ...problemAt(`${key}.volumes.${name ?? ""}.mountPath`, details), isCertain }];
}

function replicaProblems(key: string, service: CheckedDatabase): DatabaseProblem[] {
  const pods = scaleOf(service)?.maxReplicas ?? 1;
  if (pods === 1) return [];
  const [field, value] = service.autoscale === undefined ? ["replicas", pods] : ["autoscale", "set"];
  const details = {
    value,
    rule: `the pods of ${service.image} do not replicate: they are independent databases, and each connection reaches any of them`,
    fix: "use replicas: 1, which deletes no volume, or headless: true if clients choose a pod by its name",
  };
  // The checks of volumes reject a Deployment whose pods would share a claim.
  const isCertain = service.kind === "StatefulSet" && Object.keys(service.volumes).length > 0;
  return [{ ...problemAt(`${key}.${field}`, details), isCertain }];
}

function versionProblems(
  key: string,
  { image, volumes }: CheckedDatabase,
  { major }: DatabaseServer,
): DatabaseProblem[] {
  if (major !== undefined || Object.keys(volumes).length === 0) return [];
  const has = parseImage(image)?.tag === undefined ? "it has no tag" : "its tag has no major version";
  const details = {
    value: `"${image}"`,
    rule: `${has}, so an update can bring a server that does not open the data`,
    fix: "set the tag of the version that runs now",
  };
  return [{ ...problemAt(`${key}.image`, details), isCertain: false }];
}
