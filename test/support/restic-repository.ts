import { randomBytes } from "node:crypto";
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { databaseScript, type DumpCommands, volumeBackupScript } from "../../src/plan/platform/index.ts";
import { packageRoot } from "../../src/system/paths.ts";
import { runProcess } from "../../src/system/process.ts";
import { resticDirectory } from "./real-restic.ts";
import { temporaryDirectory } from "./temporary-files.ts";

export type Variables = Readonly<Record<string, string>>;

const released = (release: string) => join(packageRoot, "test/fixtures/volume-backups", release);

/** Content that does not compress, so that its pack is the largest. */
export const large = () => randomBytes(150_000).toString("base64");

const damages = {
  "a missing pack": (file: string) => rmSync(file),
  "two wrong bytes": (file: string) => {
    const bytes = readFileSync(file);
    bytes.writeUInt16BE(bytes.readUInt16BE(50_000) ^ 0xffff, 50_000);
    rmSync(file);
    writeFileSync(file, bytes);
  },
};

/**
 * The script with the real restic, on directories of this machine.
 *
 * @param parts what the repository starts with. @default a key, which is quicker to derive than that of a new repository
 */
export function openRepository(release = "8f6fe22a", parts = ["config", "keys"]) {
  const directory = temporaryDirectory();
  const at = (...path: string[]) => join(directory, ...path);
  writeFileSync(at("script.sh"), volumeBackupScript);
  writeFileSync(at("password"), "correct horse battery staple");
  for (const name of ["tmp", "volume"]) mkdirSync(at(name));
  for (const part of parts) cpSync(join(released(release), part), at("prod.db-data", part), { recursive: true });
  const env = {
    PATH: `${resticDirectory}:${process.env["PATH"] ?? ""}`,
    RESTIC_REPOSITORY: at("prod.db-data"),
    RESTIC_PASSWORD_FILE: at("password"),
    REPORT_PATH: at("report"),
    TMPDIR: at("tmp"),
    VOLUME_PATH: at("volume"),
    WRITABLE_PATH: at("volume"),
    OPEN_SECONDS: "1000",
    ...{ HOST_TAG: "db-data", VOLUME_TAG: "db/data", SNAPSHOT: "latest", OVERWRITE: "no", CHECK_PERCENT: "0" },
    ...{ KEEP_LAST: "1", KEEP_DAILY: "0", KEEP_WEEKLY: "0", KEEP_MONTHLY: "0" },
  };
  const run = async (MODE: string, more: Variables = {}, ...step: string[]) => {
    const { code, stdout, stderr } = await runProcess("sh", [at("script.sh"), ...step], {
      env: { ...env, MODE, ...more },
    });
    return { code, said: stdout + stderr };
  };
  const succeed = async (...words: Parameters<typeof run>) => {
    const { code, said } = await run(...words);
    expect(code, said).toBe(0);
    return said;
  };
  const restic = (...words: string[]) => runProcess(join(resticDirectory, "restic"), words, { env, cwd: at("volume") });
  return {
    at,
    env,
    run,
    succeed,
    restic,
    write: (text: string) => writeFileSync(at("volume", "orders"), text),
    read: () => readFileSync(at("volume", "orders"), "utf8"),
    replaceVolume: () => {
      rmSync(at("volume"), { recursive: true });
      mkdirSync(at("volume"));
    },
    snapshots: () => readdirSync(at("prod.db-data", "snapshots")).sort(),
    /** Damages the packs that have file contents of at least `large`'s size. */
    damage: (how: keyof typeof damages) => {
      const packs = readdirSync(at("prod.db-data", "data"), { recursive: true, withFileTypes: true })
        .filter((one) => one.isFile())
        .map((one) => join(one.parentPath, one.name))
        .filter((file) => readFileSync(file).length > 100_000);
      expect(packs).not.toEqual([]);
      packs.forEach(damages[how]);
    },
    database: (commands: Partial<DumpCommands>): Variables => {
      writeFileSync(at("database.sh"), databaseScript({ dump: ["false"], load: ["false"], ...commands }));
      return { DATABASE: "custom", DATABASE_SCRIPT: at("database.sh") };
    },
  };
}

/** Runs commands of the manual. @returns their output */
export async function shell(lines: string, env: Variables): Promise<string> {
  const { code, stdout, stderr } = await runProcess("sh", ["-ec", lines], { env });
  expect(code, stderr).toBe(0);
  return stdout;
}
