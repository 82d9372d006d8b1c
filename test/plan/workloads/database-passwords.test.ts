import { expect, test } from "vitest";
import { databasePasswords } from "../../../src/plan/workloads/index.ts";

const metadata = { name: "db", namespace: "apps" };
const secret = { apiVersion: "v1", kind: "Secret", metadata, data: { PASSWORD: btoa("one\n") } };
const env = (variables: Record<string, string>) => ({
  env: Object.entries(variables).map(([name, value]) => ({ name, value })),
});

function passwordsOf(image: string, mountPath: string, container: object): string[] {
  const volumes = [
    { name: "data", persistentVolumeClaim: { claimName: "data" } },
    { name: "files", secret: { secretName: "db" } },
    { name: "all", projected: { sources: [{ secret: { name: "db", items: [{ key: "PASSWORD", path: "a/b" }] } }] } },
  ];
  const volumeMounts = [
    { name: "data", mountPath },
    { name: "files", mountPath: "/run/secrets/db", subPath: "PASSWORD" },
    { name: "all", mountPath: "/etc/all" },
  ];
  const spec = { template: { spec: { volumes, containers: [{ name: "db", image, volumeMounts, ...container }] } } };
  return databasePasswords([secret, { apiVersion: "apps/v1", kind: "Deployment", metadata, spec }]).map(
    ({ engine, account, value }) => `${engine ?? "other"} ${account}=${value ?? "?"}`,
  );
}

const [postgres, mysql] = ["/var/lib/postgresql", "/var/lib/mysql"];
const missing = { name: "P", valueFrom: { secretKeyRef: { name: "missing", key: "P" } } };

test.each<[string, string, string, object, string[]]>([
  [
    "a single file",
    "postgres:18",
    postgres,
    env({ POSTGRES_PASSWORD_FILE: "/run/secrets/db" }),
    ["postgres POSTGRES_PASSWORD=one"],
  ],
  [
    "a projected file",
    "mongo:8",
    "/data/db",
    env({ MONGO_INITDB_ROOT_PASSWORD_FILE: "/etc/all/a/b" }),
    ["mongodb MONGO_INITDB_ROOT_PASSWORD=one"],
  ],
  [
    "envFrom",
    "mysql:9",
    mysql,
    { envFrom: [{ prefix: "MYSQL_", secretRef: { name: "db" } }] },
    ["mysql MYSQL_PASSWORD=one\n"],
  ],
  [
    "MariaDB's own variable",
    "mariadb:11",
    mysql,
    env({ MYSQL_PASSWORD: "a", MARIADB_PASSWORD: "b$$" }),
    ["mariadb MYSQL_PASSWORD=b$"],
  ],
  [
    "an unread Secret",
    "mysql:9",
    mysql,
    { env: [missing, { name: "MYSQL_PASSWORD", value: "$(P)" }] },
    ["mysql MYSQL_PASSWORD=?"],
  ],
  ["a second role", "postgres:18", postgres, env({ APP_PASSWORD: "a", PGPASSWORD: "b" }), ["other APP_PASSWORD=a"]],
  ["a switch", "mysql:9", mysql, env({ MYSQL_RANDOM_ROOT_PASSWORD: "yes" }), []],
  [
    "an own image of a database",
    "own:1",
    `${postgres}/data`,
    env({ POSTGRES_PASSWORD: "a" }),
    ["postgres POSTGRES_PASSWORD=a"],
  ],
  ["an app with uploads", "shop:1", "/uploads", env({ POSTGRES_PASSWORD: "a" }), []],
  ["a client in the database's image", "postgres:18", "/dumps", env({ POSTGRES_PASSWORD: "a" }), []],
])("the stored passwords for %s", (_, image, mountPath, container, expected) => {
  expect(passwordsOf(image, mountPath, container)).toEqual(expected);
});
