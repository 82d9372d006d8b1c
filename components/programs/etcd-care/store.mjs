// Stores for archives: a directory that is mounted from another machine, or an object store that rclone supports.
import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import {
  closeSync,
  createReadStream,
  createWriteStream,
  fsyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
} from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { fileSum, run } from "./programs.mjs";

/** Suffix of incomplete files, which are not read as archives. */
export const partEnding = ".part";

/** Larger chunks, which make large files much faster. */
const large = { highWaterMark: 1024 * 1024 };

/** @param settings of the environment: STORE_FOLDER, or STORE_REMOTE as rclone takes it */
export function openStore({ STORE_FOLDER: folder, STORE_REMOTE: remote, RCLONE: rclone = "rclone" }) {
  if (folder) return folderStore(folder);
  if (remote) return remoteStore(remote, rclone);
  throw new Error("neither STORE_FOLDER nor STORE_REMOTE is set");
}

/** Renames files to their final names once they are synced and verified. */
function folderStore(folder) {
  const sync = (path) => {
    const handle = openSync(path, "r");
    fsyncSync(handle);
    closeSync(handle);
  };
  return {
    where: folder,
    list: async () =>
      readdirSync(folder, { withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map(({ name }) => ({ name, size: statSync(join(folder, name)).size })),
    read: async (name) => createReadStream(join(folder, name), large),
    text: async (name) => readFileSync(join(folder, name), "utf8"),
    put: async (name, file, sum) => {
      mkdirSync(folder, { recursive: true });
      const part = join(folder, `${name}${partEnding}`);
      await pipeline(createReadStream(file, large), createWriteStream(part, { mode: 0o600, ...large }));
      sync(part);
      if ((await fileSum(part)) !== sum) throw new Error(`${name} differs after writing it to ${folder}`);
      renameSync(part, join(folder, name));
      sync(folder);
    },
    remove: async (name) => rmSync(join(folder, name), { force: true }),
  };
}

/** Writes objects under their final names, as renaming one deletes it, which the key may not be allowed to. */
function remoteStore(remote, rclone) {
  const at = (name) => `${remote.replace(/\/+$/, "")}/${name}`;
  const call = (...args) =>
    run(rclone, [...args, "--retries", "3", "--low-level-retries", "5", "--contimeout", "20s"], { seconds: 3600 });
  const read = (name) => {
    const child = spawn(rclone, ["cat", at(name)], { stdio: ["ignore", "pipe", "pipe"] });
    let said = "";
    child.stderr.setEncoding("utf8").on("data", (text) => (said = (said + text).slice(-800)));
    const ended = new Promise((resolve) => child.on("close", resolve));
    child.on("error", (error) => child.stdout.destroy(error));
    return Readable.from(
      (async function* parts() {
        yield* child.stdout;
        if ((await ended) !== 0) throw new Error(`${name} cannot be read from the store: ${said.trim()}`);
      })(),
    );
  };
  const sumOf = async (name) => {
    const sum = createHash("sha256");
    for await (const part of read(name)) sum.update(part);
    return sum.digest("hex");
  };
  const remove = async (name) => void (await call("deletefile", at(name)));
  return {
    where: remote,
    list: async () => {
      const found = JSON.parse(await call("lsjson", "--files-only", remote));
      return found.map(({ Name, Size }) => ({ name: Name, size: Size }));
    },
    read: async (name) => read(name),
    text: async (name) => Buffer.concat(await read(name).toArray()).toString("utf8"),
    put: async (name, file, sum) => {
      await call("copyto", file, at(name));
      if ((await sumOf(name)) === sum) return;
      // If the store keeps a damaged archive, that gets no description, and so is not listed.
      await remove(name).catch(() => undefined);
      throw new Error(`${name} differs after writing it to the store`);
    },
    remove,
  };
}

const archiveName = /^(.+)-(\d{8}T\d{6}Z)-(\d+)\.tar(\.age)?$/;

/** Name of an archive from cluster, time and revision, which sorts by time. */
export function nameOf({ cluster, time, revision, encrypted }) {
  const stamp = time.toISOString().replaceAll(/[-:]|\.\d+/g, "");
  return `${cluster}-${stamp}-${revision}.tar${encrypted ? ".age" : ""}`;
}

/** Clocks of hosts may differ by this much. */
const clockMilliseconds = 3_600_000;

/**
 * Corrects the times of archives that are in the future, as their host's clock was wrong: each is as old as the next one by its
 * revision, which only rises. Otherwise it would count as the latest one until its time comes.
 */
function withSoundTimes(archives, now) {
  const sound = archives.filter(({ time }) => time - now <= clockMilliseconds);
  return archives.map((archive) => {
    if (sound.includes(archive)) return archive;
    const later = sound.filter(({ revision }) => revision >= archive.revision).map(({ time }) => time.getTime());
    return { ...archive, time: new Date(Math.min(now.getTime(), ...later)) };
  });
}

/** The archives of a cluster, latest first. Those without a description are incomplete, as it is written last. */
export async function archivesOf(store, cluster, now = new Date()) {
  const files = await store.list();
  const names = new Set(files.map(({ name }) => name));
  const archives = files.flatMap(({ name, size }) => {
    const [, whose, stamp, revision] = archiveName.exec(name) ?? [];
    if (whose !== cluster || !names.has(`${name}.json`)) return [];
    const time = new Date(stamp.replace(/(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z/, "$1-$2-$3T$4:$5:$6Z"));
    return [{ name, size, time, revision: Number(revision) }];
  });
  return withSoundTimes(archives, now).sort((a, b) => b.time - a.time || b.revision - a.revision);
}

/**
 * Archives to delete: all except the latest `last` of any age, and one per day for `days`.
 *
 * @param archives latest first
 */
export function surplus(archives, { last, days }, now) {
  const oldest = now.getTime() - days * 86_400_000;
  const dayOf = (time) => time.toISOString().slice(0, 10);
  const seen = new Set(archives.slice(0, last).map(({ time }) => dayOf(time)));
  return archives.slice(Math.max(1, last)).filter(({ time }) => {
    const day = dayOf(time);
    const kept = time.getTime() >= oldest && !seen.has(day);
    seen.add(day);
    return !kept;
  });
}
