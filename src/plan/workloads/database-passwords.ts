import { posix } from "node:path";
import { type DatabaseEngine, mountHolding } from "../images/index.ts";
import type { ChartObject } from "../objects/index.ts";
import { listOf, mapOf, valueAt } from "../util/index.ts";
import { type ClaimUser, claimUsers } from "./claim-users.ts";
import { containerOf, mountedVolumes, textAt } from "./password-changes.ts";

/** A password that a server copies into its data when it first starts, so that a new value of its variable does not change it. */
export interface DatabasePassword<Workload = ChartObject> {
  readonly workload: Workload;
  readonly container: string;
  /** Undefined for a password that quorum cannot change. */
  readonly engine: DatabaseEngine | undefined;
  /** As the container has it, such as `MARIADB_PASSWORD_FILE`. */
  readonly variable: string;
  /** The same for all variables of one account, such as `MYSQL_PASSWORD`. */
  readonly account: string;
  /** Undefined if the objects do not have it. */
  readonly value: string | undefined;
  /** The claims with the server's data. */
  readonly claims: readonly string[];
  /** Those claims with their namespace, or its directory of a node or an NFS export. */
  readonly locations: readonly string[];
}

/** Apps name their variables as their database does, so an unknown image only counts with the server's port or directory. */
const servers: readonly { variable: RegExp; port: number; directory: string; engine?: DatabaseEngine }[] = [
  { variable: /^POSTGRES_PASSWORD$/, port: 5432, directory: "/var/lib/postgresql", engine: "postgres" },
  { variable: /^MYSQL_(ROOT_)?PASSWORD$/, port: 3306, directory: "/var/lib/mysql", engine: "mysql" },
  { variable: /^MONGO_INITDB_ROOT_PASSWORD$/, port: 27017, directory: "/data/db", engine: "mongodb" },
  { variable: /^RABBITMQ_DEFAULT_PASS$/, port: 5672, directory: "/var/lib/rabbitmq" },
  { variable: /^ELASTIC_PASSWORD$/, port: 9200, directory: "/usr/share/elasticsearch" },
  { variable: /^DOCKER_INFLUXDB_INIT_PASSWORD$/, port: 8086, directory: "/var/lib/influxdb2" },
  { variable: /^(MSSQL_)?SA_PASSWORD$/, port: 1433, directory: "/var/opt/mssql" },
  { variable: /^(ORACLE|APP_USER)_PASSWORD$/, port: 1521, directory: "/opt/oracle/oradata" },
];

/** Whether a variable can be an account's password. Those of a database's own client, and its switches, are none. */
export const isPasswordName = (variable: string): boolean =>
  /_PASS(WORD)?(_FILE)?$/.test(variable) && !/RANDOM|EMPTY|ONETIME/.test(variable);

/** A password as a deployed server has it. */
export interface DeployedPassword<Workload> extends DatabasePassword<Workload> {
  /** Whether the server lacks the variable. It may then never have started, as most images require one. */
  readonly isMissing: boolean;
}

/** The password of the same account in the same data among the deployed objects; undefined if no server has these data. */
export function deployedPassword<Item extends ChartObject>(
  next: DatabasePassword,
  live: readonly Item[],
): DeployedPassword<Item> | undefined {
  const sharesData = ({ locations }: Pick<DatabasePassword, "locations">): boolean =>
    locations.some((location) => next.locations.includes(location));
  const same = databasePasswords(live).find((each) => each.account === next.account && sharesData(each));
  if (same !== undefined) return { ...same, isMissing: false };
  const user = claimUsers(live, {}).find((each) => each.container === next.container && sharesData(dataOf(each)));
  return user && { ...next, workload: user.workload as Item, value: undefined, isMissing: true };
}

/** The passwords of the servers among these objects, with their values from the Secrets and ConfigMaps among them. */
export function databasePasswords<Item extends ChartObject>(objects: readonly Item[]): DatabasePassword<Item>[] {
  return claimUsers(objects, {}).flatMap((user) => {
    const data = dataOf(user);
    if (data.locations.length === 0) return [];
    const read = readerOf(objects, user.workload.metadata.namespace);
    const variables = variablesOf(user, read);
    // MariaDB prefers its own variables, which come first.
    const names = [...variables.keys()].filter((name) => isPasswordName(name) && variables.get(name) !== "").sort();
    const found = names.flatMap((variable): DatabasePassword<Item>[] => {
      const account = variable.replace(/^MARIADB_/, "MYSQL_").replace(/_FILE$/, "");
      const server = servers.find((each) => each.variable.test(account));
      // The scripts that initialize a known database can store any password.
      if (user.database === undefined && (server === undefined || !looksLike(user, server))) return [];
      const given = variables.get(variable);
      const value = variable.endsWith("_FILE") && given !== undefined ? fileOf(user, given, read) : given;
      const engine = server?.engine && (user.database?.engine ?? server.engine);
      return [
        { workload: user.workload as Item, container: user.container, engine, variable, account, value, ...data },
      ];
    });
    return found.filter(({ account }, index) => found.findIndex((other) => other.account === account) === index);
  });
}

function looksLike(user: ClaimUser, { port, directory }: (typeof servers)[number]): boolean {
  const { ports, volumeMounts } = containerOf(user);
  return (
    listOf(ports).some((each) => valueAt(each, ["containerPort"]) === port) ||
    listOf(volumeMounts).some((mount) => `${textAt(mount, "mountPath") ?? ""}/`.startsWith(`${directory}/`))
  );
}

const mountsOf = (user: ClaimUser): { name: string; mountPath: string; subPath: string }[] =>
  listOf(containerOf(user)["volumeMounts"]).map((mount) => ({
    name: textAt(mount, "name") ?? "",
    mountPath: (textAt(mount, "mountPath") ?? "").replace(/\/+$/, ""),
    subPath: textAt(mount, "subPath") ?? "",
  }));

function dataOf(user: ClaimUser): Pick<DatabasePassword, "claims" | "locations"> {
  const holder = user.database && mountHolding(user.database, mountsOf(user));
  // Without a version in its tag, the directory of PostgreSQL is unknown.
  const isUnknown = user.database === undefined || (holder === undefined && user.database.major === undefined);
  const hasData = (volume: string | undefined): boolean => isUnknown || volume === holder?.name;
  const claims = user.mounts.filter(({ volume }) => hasData(volume)).flatMap((mount) => mount.claims);
  const others = mountedVolumes(user)
    .filter((volume) => hasData(textAt(volume, "name")))
    .flatMap((volume) => textAt(volume, "hostPath.path") ?? textAt(volume, "nfs.path") ?? []);
  const { namespace = "" } = user.workload.metadata;
  return { claims, locations: [...claims.map((claim) => `${namespace}/${claim}`), ...others] };
}

/** The entries of a Secret or a ConfigMap. An entry that is only known during the deployment has no value. */
type Reader = (kind: "Secret" | "ConfigMap", name: string | undefined) => Map<string, string | undefined>;

function readerOf(objects: readonly ChartObject[], namespace: string | undefined): Reader {
  return (kind, name) => {
    const object = objects.findLast(
      (each) => each.kind === kind && each.metadata.name === name && each.metadata.namespace === namespace,
    );
    const entries = (field: string, encoding: BufferEncoding) =>
      Object.entries(mapOf(valueAt(object, [field]))).map(
        ([key, text]) => [key, typeof text === "string" ? Buffer.from(text, encoding).toString() : undefined] as const,
      );
    return new Map([...entries("data", kind === "Secret" ? "base64" : "utf8"), ...entries("stringData", "utf8")]);
  };
}

/** A container's variables as the kubelet expands them. */
function variablesOf(user: ClaimUser, read: Reader): Map<string, string | undefined> {
  const { env, envFrom } = containerOf(user);
  const variables = new Map<string, string | undefined>();
  for (const item of listOf(envFrom))
    for (const [key, value] of [
      ...read("ConfigMap", textAt(item, "configMapRef.name")),
      ...read("Secret", textAt(item, "secretRef.name")),
    ])
      variables.set(`${textAt(item, "prefix") ?? ""}${key}`, value);
  for (const item of listOf(env)) {
    const from = (kind: "Secret" | "ConfigMap", field: string): string | undefined =>
      read(kind, textAt(item, `valueFrom.${field}.name`)).get(textAt(item, `valueFrom.${field}.key`) ?? "");
    const value = from("Secret", "secretKeyRef") ?? from("ConfigMap", "configMapKeyRef");
    variables.set(textAt(item, "name") ?? "", value ?? expanded(textAt(item, "value"), variables));
  }
  return variables;
}

function expanded(text: string | undefined, earlier: ReadonlyMap<string, string | undefined>): string | undefined {
  const reference = /\$\$|\$\(([^)]+)\)/g;
  const names = [...(text ?? "").matchAll(reference)].map(([, name = ""]) => name);
  if (names.some((name) => earlier.has(name) && earlier.get(name) === undefined)) return undefined;
  return text?.replace(reference, (found, name?: string) => (name === undefined ? "$" : (earlier.get(name) ?? found)));
}

/** The content of a file that a container mounts from a Secret or a ConfigMap. */
function fileOf(user: ClaimUser, path: string, read: Reader): string | undefined {
  const mount = mountHolding({ dataDirectory: path, imageVolume: undefined }, mountsOf(user));
  if (mount === undefined) return undefined;
  const file = posix.join(mount.subPath, posix.relative(mount.mountPath, path));
  const volume = mountedVolumes(user).find((each) => textAt(each, "name") === mount.name);
  const contents = [volume, ...listOf(valueAt(volume, ["projected", "sources"]))].flatMap((source) => {
    const { secret, configMap } = mapOf(source);
    const { items } = mapOf(secret ?? configMap);
    const item = listOf(items).find((each) => textAt(each, "path") === file);
    const entries =
      secret === undefined
        ? read("ConfigMap", textAt(configMap, "name"))
        : read("Secret", textAt(secret, "secretName") ?? textAt(secret, "name"));
    return entries.get(items === undefined ? file : (textAt(item, "key") ?? "")) ?? [];
  });
  // The images read the file with a shell, which drops its last line breaks.
  return contents[0]?.replace(/\n+$/, "");
}
