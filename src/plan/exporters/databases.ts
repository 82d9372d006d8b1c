import { part, type Peer } from "../calls/index.ts";
import { databaseExporter, type WatchedDatabase } from "../catalog/index.ts";
import { databaseServer, mountHolding, parseImage } from "../images/index.ts";
import { boundedName } from "../platform/index.ts";

type Strings = Readonly<Record<string, string>>;

/** Settings of a service that determine whether it is a database, and how to log in to it. */
export interface DatabaseService {
  readonly image: string;
  readonly command?: readonly string[] | undefined;
  readonly args?: readonly string[] | undefined;
  readonly env: Strings;
  readonly volumes: Readonly<Record<string, { readonly mountPath: string; readonly storageGiB: number }>>;
  readonly resources: { readonly memoryLimitMiB?: number | undefined };
}

interface Row extends Pick<WatchedDatabase, "engine" | "image" | "args" | "defaults" | "metrics"> {
  /** @returns undefined if the service does not run this database */
  readonly server: (
    service: DatabaseService,
    address: string,
  ) => Pick<WatchedDatabase, "env" | "capacityBytes"> | undefined;
}

/** The databases that have an exporter, one row each. data/rules/database-exporters.yaml gives their metrics common names. */
const rows: readonly Row[] = [
  {
    engine: "postgres",
    image: "postgres-exporter",
    // Tables are in other databases than the one that it connects to.
    args: ["--no-collector.stat_user_tables", "--no-collector.statio_user_tables"],
    defaults: { POSTGRES_USER: "postgres" },
    metrics: "pg_(up|stat_(activity|database)_.+|(database|wal)_size_bytes|locks_count|settings_.+_connections)",
    server: (service, address) => {
      const server = databaseServer(service);
      if (server?.engine !== "postgres" || !server.isCertain) return undefined;
      const volume = mountHolding(server, Object.values(service.volumes));
      return {
        env: {
          DATA_SOURCE_URI: `${address}/postgres?sslmode=disable&connect_timeout=3&application_name=postgres_exporter`,
          DATA_SOURCE_USER: "$(POSTGRES_USER)",
          DATA_SOURCE_USER_FILE: "$(POSTGRES_USER_FILE)",
          DATA_SOURCE_PASS: "$(POSTGRES_PASSWORD)",
          DATA_SOURCE_PASS_FILE: "$(POSTGRES_PASSWORD_FILE)",
        },
        capacityBytes: volume && volume.storageGiB * 2 ** 30,
      };
    },
  },
  {
    engine: "redis",
    image: "redis-exporter",
    // The endpoint /scrape would send the password to any address that a client names.
    args: ["--connection-timeout=3s", "--disable-scrape-endpoint", "--exclude-latency-histogram-metrics"],
    defaults: {},
    metrics:
      "redis_(up|instance_info|(connected|blocked|max)_clients|memory_.+|db_keys|(commands_processed|evicted_keys|keyspace_.+|rejected_connections)_total)",
    server: ({ image, command = [], args = [], resources: { memoryLimitMiB } }, address) => {
      if (!isRedisServer({ image, command, args })) return undefined;
      return {
        env: { REDIS_ADDR: `redis://${address}`, REDIS_PASSWORD: redisPassword([...command, ...args]) },
        capacityBytes: memoryLimitMiB && memoryLimitMiB * 2 ** 20,
      };
    },
  },
];

/** Whether a service runs the server of Redis or Valkey, and not a client or a sentinel. */
export function isRedisServer({
  image,
  command = [],
  args = [],
}: Pick<DatabaseService, "image" | "command" | "args">): boolean {
  const words = [...command, ...args];
  const isServer = /^(-|\S+\.conf$)/.test(words[0] ?? "-") || /\b(redis|valkey)-server\b/.test(words.join(" "));
  const isRedis = /(^|\/)(redis|valkey)$/.test(parseImage(image)?.repository ?? "") && !/bitnami/.test(image);
  return isRedis && isServer && !words.includes("--sentinel");
}

/** Of a shell's script only a variable is taken: a literal may be part of a secret, which would no longer be recognized as one. */
function redisPassword(words: readonly string[]): string {
  const flag = words.lastIndexOf("--requirepass");
  if (flag >= 0) return words[flag + 1] ?? "";
  const variable = /--requirepass\s+["']?\$+[({]?(\w+)/.exec(words.join(" "))?.[1];
  return variable === undefined ? "" : `$(${variable})`;
}

/**
 * The exporter of a service; undefined if that is no known database.
 *
 * @param address host and port of its Service
 */
export function exporterOf(
  service: DatabaseService,
  address: string,
  { place, app }: Peer,
): Omit<WatchedDatabase, "service" | "namespace" | "target"> | undefined {
  return rows.flatMap(({ server, args, ...row }) => {
    const found = server(service, address);
    // Apps have services called db-exporter. It runs beside the database, whose Secrets are in that namespace.
    const pods = { ...part(place, boundedName(`quorum-exporter-${app}`, 63)), meshedWith: app };
    return found ? { ...row, ...found, pods, args: [`--web.listen-address=:${databaseExporter.port}`, ...args] } : [];
  })[0];
}
