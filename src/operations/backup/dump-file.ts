import { createReadStream, existsSync, statSync } from "node:fs";
import { type FileHandle, open, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline, Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { block, isHeader } from "../../oci/tar-entries.ts";
import type { DatabaseEngine } from "../../plan/images/index.ts";
import type { DatabaseDump } from "../../plan/platform/index.ts";
import { inTemporaryDirectory } from "../../system/files.ts";
import { printToStderr } from "../../system/output.ts";
import { refuseIfInterrupted } from "../../system/process.ts";
import { resolveUserPath } from "../../system/user-path.ts";
import { type DumpFacts, readDumpFacts } from "./dump-format.ts";

/** The database that is to get a dump. */
export interface DumpReader {
  readonly database: DatabaseDump["database"];
  /** Undefined if the image's tag has none. */
  readonly major: number | undefined;
}

/** A dump on this machine that fits its database. */
export interface DumpFile extends AsyncDisposable {
  /** For messages. */
  readonly name: string;
  readonly bytes: number;
  /** Undefined for a service with its own commands. */
  readonly facts: DumpFacts | undefined;
  /** Starts to read it, uncompressed. @param onRead gets the number of the file's bytes that have been read */
  readonly read: (onRead?: (bytes: number) => void) => Readable;
}

const chunkBytes = 1024 * 1024;
/** Reading more takes several seconds. */
const largeBytes = 500 * chunkBytes;

const engineNames: Readonly<Record<DatabaseEngine, string>> = {
  postgres: "PostgreSQL",
  mysql: "MySQL",
  mariadb: "MariaDB",
  mongodb: "MongoDB",
};
const dumpPrograms: Readonly<Record<DatabaseEngine, string>> = {
  postgres: "pg_dump (plain or -Fc) or pg_dumpall",
  mysql: "mysqldump, with its comments",
  mariadb: "mariadb-dump or mysqldump, with its comments",
  mongodb: "mongodump --archive",
};

/** Whether the source of `fill` is a file, or standard input that is not a tar archive. It consumes no input. */
export async function isDumpSource(source: string): Promise<boolean> {
  const path = resolveUserPath(source);
  if (source !== "-") return existsSync(path) && !statSync(path).isDirectory();
  const { stdin } = process;
  if (stdin.isTTY) return false;
  const start = await new Promise<Buffer | undefined>((resolve, reject) => {
    const peek = (): void => {
      const bytes = stdin.read(block) as Buffer | null;
      if (bytes === null) return;
      stdin.off("readable", peek).unshift(bytes);
      resolve(bytes);
    };
    stdin.on("readable", peek).once("end", resolve).once("error", reject);
  });
  return start === undefined || !isHeader(start);
}

/**
 * Reads a dump once, before anything is stopped for it.
 *
 * @param source a file, or `-`
 * @throws if it is no whole dump that this database can load
 */
export async function openDumpFile(source: string, reader: DumpReader): Promise<DumpFile> {
  const name = source === "-" ? "standard input" : source;
  const file = await openSeekable(source);
  try {
    const { size: bytes } = await file.stat();
    if (bytes === 0) throw new Error(`${name} is empty; check why the program that wrote it has failed`);
    const { database } = reader;
    const { buffer: start } = await file.read(Buffer.alloc(2), 0, 2, 0);
    // A service's own commands get the bytes that they wrote.
    const isGzip = typeof database === "string" && start.toString("hex") === "1f8b";
    const read: DumpFile["read"] = (onRead) => {
      const stored = Readable.from(chunksOf(file, onRead), { objectMode: false });
      return isGzip ? pipeline(stored, createGunzip({ chunkSize: chunkBytes }), () => undefined) : stored;
    };
    if (bytes > largeBytes) printToStderr(`checking ${name}`);
    const facts = typeof database === "string" ? await checkedFacts(name, read(), database, reader.major) : undefined;
    return { name, bytes, facts, read, [Symbol.asyncDispose]: () => file.close() };
  } catch (error) {
    await file.close();
    throw error;
  }
}

/** A pipe can be read only once, so it is saved in a file without a name, which no failure leaves behind. */
async function openSeekable(source: string): Promise<FileHandle> {
  const path = resolveUserPath(source);
  if (source !== "-" && statSync(path).isFile()) return open(path);
  const file = await inTemporaryDirectory(join(tmpdir(), "quorum-dump-"), (work) =>
    open(join(work, "dump"), "w+", 0o600),
  );
  await writeFile(file, source === "-" ? process.stdin : createReadStream(path));
  return file;
}

async function* chunksOf(file: FileHandle, onRead?: (bytes: number) => void): AsyncGenerator<Buffer> {
  for (let at = 0; ;) {
    refuseIfInterrupted();
    const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(chunkBytes), 0, chunkBytes, at);
    if (bytesRead === 0) return;
    at += bytesRead;
    onRead?.(at);
    yield buffer.subarray(0, bytesRead);
  }
}

async function checkedFacts(
  name: string,
  content: Readable,
  engine: DatabaseEngine,
  major: number | undefined,
): Promise<DumpFacts> {
  const facts = await readDumpFacts(content).catch((error: NodeJS.ErrnoException) => {
    if (error.code?.startsWith("Z_") !== true) throw error;
    throw new Error(`${name} is cut or damaged (gzip: ${error.message}); download or create it again`, {
      cause: error,
    });
  });
  const [own, wanted] = [engineNames[engine], `use the output of ${dumpPrograms[engine]}, which can be gzipped`];
  if (facts === undefined)
    throw new Error(`${name} is not a dump of ${own}; ${wanted}; to copy files, name their directory`);
  const isMysql = (other: DatabaseEngine): boolean => other === "mysql" || other === "mariadb";
  // The accounts in a dump of a whole server fit only that server.
  if (facts.engine !== engine && !(isMysql(engine) && isMysql(facts.engine) && facts.scope !== "server"))
    throw new Error(`${name} is a dump of ${engineNames[facts.engine]}, but the service runs ${own}; ${wanted}`);
  if (!facts.isWhole) throw new Error(`${name} is cut, as it lacks the end of a dump; download or create it again`);
  if (major === undefined || facts.engine !== engine) return facts;
  if ((facts.major ?? major) > major)
    throw new Error(
      `${name} is a dump of ${own} ${facts.major}, but the service runs ${major}, and an older server cannot be relied on to load it; upgrade the service first (docs/apps/databases.md#upgrade-to-a-new-major-version)`,
    );
  if ((facts.readerMajor ?? major) > major)
    throw new Error(
      `${name} has the custom format of pg_dump ${facts.readerMajor} or later, which PostgreSQL ${major} cannot read; convert it with the pg_restore of that release, and load the result: pg_restore --file dump.sql FILE`,
    );
  return facts;
}
