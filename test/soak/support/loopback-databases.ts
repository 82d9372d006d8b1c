import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { onTestFinished } from "vitest";
import { openDumpFile } from "../../../src/operations/backup/dump-file.ts";
import { loadScript } from "../../../src/operations/backup/dump-load.ts";
import type { DatabaseEngine } from "../../../src/plan/images/index.ts";
import { databaseScript, dumpLoadReports } from "../../../src/plan/platform/index.ts";
import { endOf, pause, runProcess } from "../../../src/system/process.ts";
import { run } from "../../../src/system/run.ts";
import { freePort } from "../../support/free-port.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

type Variables = Readonly<Record<string, string>>;

/** Shell commands for the current directory and the port $DATABASE_PORT. */
const engines = {
  postgres: {
    packages: ["postgresql=18"],
    start: `echo "$POSTGRES_PASSWORD" >password; initdb --no-sync -U "$POSTGRES_USER" --pwfile password -A scram-sha-256 -E UTF8 data
      exec postgres -D data -p $DATABASE_PORT -k '' -c listen_addresses=127.0.0.1 -c fsync=off`,
    ready: "psql -c '' postgres",
  },
  mysql: {
    packages: ["mysql-server=9", "mysql-client=9"],
    start: `mysqld --no-defaults --initialize-insecure --datadir="$PWD/data"
      echo "ALTER USER root@localhost IDENTIFIED BY '$MYSQL_ROOT_PASSWORD';" >init.sql
      exec mysqld --no-defaults --datadir="$PWD/data" --port=$DATABASE_PORT --bind-address=127.0.0.1 --socket="$PWD/socket" --mysqlx=OFF \
        --gtid-mode=ON --enforce-gtid-consistency --init-file="$PWD/init.sql"`,
    ready: "MYSQL_PWD=$MYSQL_ROOT_PASSWORD mysql -h 127.0.0.1 -u root -e 'DO 0'",
  },
  mongodb: {
    packages: ["mongodb=8.0", "mongo-tools=100"],
    start: "mkdir data; exec mongod --dbpath data --port $DATABASE_PORT --bind_ip 127.0.0.1 --nounixsocket --auth",
    ready: `mongosh --port $DATABASE_PORT admin --eval "db.createUser({ user: 'root', pwd: '$MONGO_INITDB_ROOT_PASSWORD', roles: ['root'] })"`,
  },
} satisfies Partial<Record<DatabaseEngine, object>>;

/** Installs an engine from conda-forge once, where any user can run it. @returns the directories of its programs */
async function programsOf(engine: keyof typeof engines): Promise<string> {
  const prefix = join(tmpdir(), `quorum-test-${engine}`);
  if (!existsSync(join(prefix, "installed"))) {
    const from = ["--override-channels", "--channel", "conda-forge", "--always-copy"];
    await run("micromamba", ["create", "-qy", "-p", prefix, ...from, ...engines[engine].packages]);
    if (engine === "mongodb")
      await run("npm", ["install", "--ignore-scripts", "--omit=optional", "--prefix", prefix, "mongosh@2.12.0"]);
    writeFileSync(join(prefix, "installed"), "");
  }
  return `${prefix}/bin:${prefix}/node_modules/.bin`;
}

export interface LoopbackDatabase {
  /** Runs shell commands, whose clients reach this server. @returns their output */
  readonly sh: (script: string) => Promise<string>;
  /** Writes the dump of a backup. */
  readonly dump: (file: string) => Promise<string>;
  /** Loads a dump as `fill` does, but not into a copy. @returns its notes @throws with its errors */
  readonly fill: (file: string, into?: string) => Promise<string>;
  readonly stop: () => Promise<void>;
}

/** A new server with a service's variables. @param isKept whether it outlives the test */
export async function startDatabase(
  engine: keyof typeof engines,
  variables: Variables,
  isKept = false,
): Promise<LoopbackDatabase> {
  const [port, cwd] = [await freePort(), mkdtempSync(join(tmpdir(), "quorum-server-"))];
  chmodSync(cwd, 0o777);
  const env = {
    ...variables,
    PATH: `${await programsOf(engine)}:${process.env["PATH"] ?? ""}`,
    ...{ HOME: cwd, TMPDIR: cwd, DATABASE: engine, DATABASE_HOST: "127.0.0.1", DATABASE_PORT: `${port}` },
    ...{ PGHOST: "127.0.0.1", PGPORT: `${port}`, MYSQL_TCP_PORT: `${port}` },
    ...{ PGUSER: variables["POSTGRES_USER"] ?? "", PGPASSWORD: variables["POSTGRES_PASSWORD"] ?? "" },
  };
  const user = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};
  const server = spawn("sh", ["-ec", engines[engine].start], { cwd, env, stdio: "ignore", ...user });
  const ended = once(server, "exit");
  const stop = async (): Promise<void> => {
    server.kill(engine === "postgres" ? "SIGQUIT" : "SIGKILL");
    await ended;
    rmSync(cwd, { recursive: true, force: true });
  };
  if (!isKept) onTestFinished(stop);
  const sh = async (script: string): Promise<string> => {
    const { code, stdout, stderr } = await runProcess("sh", ["-ec", script], { cwd, env });
    if (code !== 0) throw new Error(stderr);
    return stdout.trim();
  };
  while ((await sh(engines[engine].ready).catch(() => undefined)) === undefined) {
    if (server.exitCode !== null) throw new Error(`the server of ${engine} has ended`);
    await pause(300);
  }
  const fill = async (file: string, into?: string, isSecond = false): Promise<string> => {
    await using dump = await openDumpFile(file, { database: engine, major: undefined });
    const script = loadScript({ database: engine, port, dump, into }, "127.0.0.1", isSecond);
    const child = spawn("sh", ["-c", script], { env: { ...env, TMPDIR: temporaryDirectory() } });
    const [{ code, stderr }] = await Promise.all([endOf(child), pipeline(dump.read(), child.stdin).catch(() => "")]);
    if (code === dumpLoadReports.again && !isSecond) return await fill(file, into, true);
    if (code !== 0 || !stderr.includes(dumpLoadReports.loaded)) throw new Error(stderr);
    return stderr;
  };
  return { sh, fill, stop, dump: (file) => sh(`${databaseScript(engine)}\ndump >${file}`) };
}
