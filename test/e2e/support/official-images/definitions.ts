/** An image that behaves like an official one, built from Debian packages. */
export interface OfficialImage {
  /** The package whose version is the image's tag. */
  readonly program: string;
  /** Additional packages. */
  readonly packages?: readonly string[];
  /** The version, at the precision that users typically write. */
  readonly tag: string;
  /** The official image's user and UID, created before Debian's packages can assign another. */
  readonly user: { readonly name: string; readonly id: number; readonly home: string };
  readonly env?: Readonly<Record<string, string>>;
  readonly workdir?: string;
  readonly command: readonly string[];
  readonly stopSignal?: string;
}

const path = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/**
 * Each has a directory with its entry point, and `prepare.sh`, which runs in its root file system. All start as root,
 * as the official images do.
 */
export const officialImages = {
  postgres: {
    program: "postgresql-15",
    tag: "15",
    user: { name: "postgres", id: 999, home: "/var/lib/postgresql" },
    env: { PATH: `${path}:/usr/lib/postgresql/15/bin`, LANG: "C.UTF-8", PGDATA: "/var/lib/postgresql/data" },
    command: ["postgres"],
    stopSignal: "SIGINT",
  },
  mariadb: {
    program: "mariadb-server",
    tag: "10.11",
    user: { name: "mysql", id: 999, home: "/var/lib/mysql" },
    command: ["mariadbd"],
  },
  redis: {
    program: "redis-server",
    tag: "7",
    user: { name: "redis", id: 999, home: "/home/redis" },
    workdir: "/data",
    command: ["redis-server"],
  },
  nginx: {
    program: "nginx",
    packages: ["curl"],
    tag: "1.22",
    user: { name: "nginx", id: 101, home: "/nonexistent" },
    command: ["nginx", "-g", "daemon off;"],
    stopSignal: "SIGQUIT",
  },
  rabbitmq: {
    program: "rabbitmq-server",
    tag: "3",
    user: { name: "rabbitmq", id: 999, home: "/var/lib/rabbitmq" },
    env: { PATH: `/usr/lib/rabbitmq/bin:${path}`, HOME: "/var/lib/rabbitmq", LANG: "C.UTF-8", LC_ALL: "C.UTF-8" },
    command: ["rabbitmq-server"],
  },
} as const satisfies Readonly<Record<string, OfficialImage>>;

export type OfficialName = keyof typeof officialImages;
