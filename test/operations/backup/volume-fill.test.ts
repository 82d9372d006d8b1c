import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, it } from "vitest";
import { newPasswords, postgresDirectory, postgresRelease, volumeIdFile } from "../../../src/plan/platform/index.ts";
import { shellText } from "../../../src/plan/util/index.ts";
import { runProcess } from "../../../src/system/process.ts";
import { openFillSource } from "../../../src/operations/backup/fill-source.ts";
import { failureOf } from "../../support/failure.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

describe("the script that fills a volume", () => {
  let data: string;
  let source: string;
  beforeEach(() => {
    [data, source] = [temporaryDirectory(), temporaryDirectory()];
  });

  const write = (directory: string, files: Readonly<Record<string, string>>) => {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(join(directory, path, ".."), { recursive: true });
      writeFileSync(join(directory, path), text);
    }
  };
  const fill = async (settings: Readonly<Record<string, string>> = {}) => {
    const script = shellText("volume-fill.sh", { data, id: volumeIdFile, untouched: 10, limit: 80 });
    const env = { DIRECTORY: "", PGDATA_DIRECTORY: "", RELEASE: "", OVERWRITE: "no", OWNERS: "own", ...settings };
    const archive = join(temporaryDirectory(), "a.tar");
    await runProcess("tar", ["-C", source, "-cf", archive, "."]);
    for (const step of ["check", "copy", "place"]) {
      const input = step === "copy" ? readFileSync(archive) : "";
      const { code, stderr } = await runProcess("sh", ["-c", script, "fill", step], { env, input });
      if (code !== 0) return `${code} ${stderr.trim()}`;
    }
    return "done";
  };
  const files = (directory = data) =>
    readdirSync(directory, { recursive: true, encoding: "utf8" })
      .filter((path) => !path.startsWith("lost+found"))
      .sort();

  it("copies all files, next to lost+found", async () => {
    write(source, { ".hidden": "1", "a/b c": "2" });
    mkdirSync(join(data, "lost+found"));
    expect(await fill()).toBe("done");
    expect(files()).toEqual([".hidden", "a", "a/b c"]);
  });

  it("leaves a volume with files unchanged, unless they are to be replaced", async () => {
    write(source, { new: "1" });
    write(data, { old: "0" });
    expect(await fill()).toMatch(/^10 the volume has files already \(old\); --overwrite replaces them/);
    expect(files()).toEqual(["old"]);
    expect(await fill({ OVERWRITE: "yes" })).toBe("done");
    expect(files()).toEqual(["new"]);
  });

  it("puts PostgreSQL data in the service's data directory, and rejects data of another release", async () => {
    write(source, { PG_VERSION: "16\n", "base/1": "" });
    write(data, { "pgdata/PG_VERSION": "16\n", "pgdata/new": "" });
    const settings = { PGDATA_DIRECTORY: "pgdata", OVERWRITE: "yes" };
    expect(await fill({ ...settings, RELEASE: "17" })).toMatch(/^10 the data are of PostgreSQL 16, .* runs 17/);
    expect(existsSync(join(data, "pgdata/new"))).toBe(true);
    expect(await fill({ ...settings, RELEASE: "16" })).toBe("done");
    expect(files(join(data, "pgdata"))).toEqual(["PG_VERSION", "base", "base/1"]);
  });

  it("keeps the ID by which the volume continues its backups", async () => {
    write(source, { new: "1", [volumeIdFile]: "another" });
    write(data, { old: "0", [volumeIdFile]: "own" });
    expect(await fill({ OVERWRITE: "yes" })).toBe("done");
    expect(readFileSync(join(data, volumeIdFile), "utf8")).toBe("own");
  });

  it("copies files with any name", async () => {
    write(source, { "a\nb": "1", "..c": "2", "-d": "3" });
    write(data, { "old\nfile": "0" });
    expect(await fill({ OVERWRITE: "yes" })).toBe("done");
    expect(files()).toEqual(["-d", "..c", "a\nb"]);
  });

  it.each(["old-2", "new-2"])("reverts a run that ended while it renamed %s", async (name) => {
    write(source, { "new-1": "", "new-2": "" });
    write(data, { "old-1": "", "old-2": "" });
    const marker = join(temporaryDirectory(), "failed");
    fakeProgram(
      "mv",
      `if [[ "$1" == */${name} && ! -e ${marker} ]]; then touch ${marker}; exit 1; fi; command -p mv "$@"`,
    );
    expect(await fill({ OVERWRITE: "yes" })).toMatch(/^1/);
    expect(await fill()).toMatch(/^10 an earlier run ended while it replaced the files/);
    source = temporaryDirectory();
    expect(await fill({ OVERWRITE: "yes" })).toBe("10 there are no files to copy");
    expect(files()).toEqual([".quorum-fill", "old-1", "old-2"]);
  });

  it("copies the data for the load of a dump, unless that fills a shared disk", async () => {
    write(data, { "pgdata/old": "0".repeat(3_000_000), [volumeIdFile]: "own" });
    const script = shellText("volume-fill.sh", { data, id: volumeIdFile, untouched: 10, limit: 80 });
    const step = (name: string, used: number) =>
      runProcess("sh", ["-c", script, "fill", name], { env: { USED: String(used) } });
    fakeProgram("df", 'echo heading; echo "disk 100000 $USED $((100000 - USED))"');
    expect(await step("duplicate", 79_000)).toMatchObject({ code: 10, stderr: expect.stringContaining("80 %") });
    expect((await step("measure", 0)).stderr).toContain("the copy of the volume is incomplete");
    expect((await step("duplicate", 70_000)).code).toBe(0);
    expect(files(join(data, ".quorum-fill"))).toEqual(["pgdata", "pgdata/old"]);
    expect([(await step("measure", 79_000)).code, (await step("measure", 81_000)).code]).toEqual([0, 10]);
  });

  it("copies into a directory of the volume, and rejects an empty archive", async () => {
    expect(await fill()).toBe("10 there are no files to copy");
    write(source, { a: "1" });
    expect(await fill({ DIRECTORY: "x/y" })).toBe("done");
    expect(files()).toEqual(["x", "x/y", "x/y/a"]);
  });
});

describe("the source of the files", () => {
  it.each([
    ["missing", /missing does not exist; name a directory/],
    ["file", /is a file; name its directory/],
    ["running", /is running or was not shut down; stop it by docker compose stop/],
    ["docker:none", /Docker has no volume none here/],
  ])("is checked before anything is stopped: %s", async (name, message) => {
    fakeProgram("docker", "exit 1");
    const directory = temporaryDirectory();
    writeFileSync(join(directory, "file"), "");
    mkdirSync(join(directory, "running"));
    writeFileSync(join(directory, "running/postmaster.pid"), "1");
    expect(await failureOf(() => openFillSource(name.includes(":") ? name : join(directory, name)))).toMatch(message);
  });

  it("is rejected while a container uses the volume", async () => {
    fakeProgram("docker", '[[ "$1" == ps ]] && echo abc; exit 0');
    expect(await failureOf(() => openFillSource("docker:shop_data"))).toMatch(/a container uses the volume shop_data/);
  });
});

describe("a database", () => {
  it.each([
    ["postgres:16", { PGDATA: "/var/lib/postgresql/data/pgdata" }, "/var/lib/postgresql/data", "pgdata"],
    ["postgres:18", {}, "/var/lib/postgresql", "18/docker"],
    ["pgvector/pgvector:pg17", {}, "/var/lib/postgresql/data", undefined],
    ["redis:8", {}, "/data", undefined],
  ])("%s has its data in the right directory", (image, env, mountPath, directory) =>
    expect(postgresDirectory({ image, env }, mountPath)).toBe(directory),
  );

  it("keeps the password of its data", () => {
    const generated = { POSTGRES_PASSWORD: "db/password", SECRET_KEY: "web/key" };
    expect(newPasswords({ secrets: { generated } })).toEqual(["POSTGRES_PASSWORD"]);
    expect([postgresRelease("pgvector/pgvector:pg17"), postgresRelease("redis:8")]).toEqual(["17", undefined]);
  });
});
