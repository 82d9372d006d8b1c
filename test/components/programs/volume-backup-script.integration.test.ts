import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import {
  lostBackupsExitCode,
  newVolumeExitCode,
  partialDrillExitCode,
  untouchedExitCode,
} from "../../../src/plan/platform/index.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { resticDirectory } from "../../support/real-restic.ts";
import { large, openRepository, shell, type Variables } from "../../support/restic-repository.ts";
import { isMissing } from "../../support/missing-program.ts";
import { blockWith } from "../../support/code-blocks.ts";
import { serveAppendOnly, serveBucket, versitygw, withoutDeletion } from "../../support/stores.ts";
import { hasNamespaces, isolated } from "../../support/linux-namespaces.ts";

describe.skipIf(isMissing(join(resticDirectory, "restic")))("the backup script", () => {
  it("lists the snapshots as JSON, on its last line", async () => {
    const { succeed, write, snapshots } = openRepository();
    write("one");
    await succeed("backup");
    const listed = JSON.parse((await succeed("list_json")).trim().split("\n").at(-1) ?? "") as { id: string }[];
    expect(listed.map(({ id }) => id)).toEqual(snapshots());
  });

  it("describes the dump that a command fetches, and saves the files that fill replaces", async () => {
    const { run, succeed, write, read, database, at } = openRepository();
    write("one");
    await succeed("backup", database({ dump: ["printf", "12345"] }));
    expect(JSON.parse(await succeed("fetch", {}, "describe_dump"))).toMatchObject({
      repository: "prod.db-data",
      database: "custom",
      bytes: 5,
    });
    await succeed("save");
    const { snapshot: SNAPSHOT } = JSON.parse(readFileSync(at("report"), "utf8")) as { snapshot: string };
    expect((await run("fetch", { SNAPSHOT }, "describe_dump")).said).toContain("has files, not a dump");
    write("two");
    await succeed("restore", { SNAPSHOT, OVERWRITE: "yes" });
    expect(read()).toBe("one");
  });

  it("reports the progress of a dump, and ends one that has stalled", async () => {
    const { run, write, database } = openRepository();
    write("one");
    const hanging = database({ dump: ["sh", "-c", "head -c 3200000 /dev/zero; sleep 600"] });
    const { code, said } = await run("backup", { ...hanging, PROGRESS_SECONDS: "1", STALL_SECONDS: "8" });
    expect(said).toMatch(
      /^progress: restic backup has read 3 MiB[^]*^stalled: [^]*no progress for 8 s[^]*no new snapshot/m,
    );
    expect(code).toBe(1);
  });

  it("reads a snapshot before it replaces files, unless a command has verified that very one", async () => {
    const { run, succeed, write, damage, at } = openRepository();
    write(large());
    await succeed("backup");
    await succeed("verify");
    const { snapshot } = JSON.parse(readFileSync(at("report"), "utf8")) as { snapshot: string };
    damage("two wrong bytes");
    write("newer");
    expect((await run("verify")).code).toBe(untouchedExitCode);
    expect((await run("restore", { OVERWRITE: "yes", VERIFIED: "other" })).code).toBe(untouchedExitCode);
    expect((await run("restore", { OVERWRITE: "yes", VERIFIED: snapshot })).said).toContain("restoring snapshot");
  });

  it("does not let a new volume replace the backups of the old one, until it is restored", async () => {
    const { run, succeed, write, read, replaceVolume, snapshots } = openRepository();
    write("the only copy");
    await succeed("backup");
    const before = snapshots();
    replaceVolume();
    expect((await run("backup")).code).toBe(newVolumeExitCode);
    write("what a database creates at its first start");
    const refused = await run("backup");
    expect(refused.said).toMatch(/this volume is new, but db\/data has backups.*restore db\/data.*--replace/);
    expect(refused.code).toBe(newVolumeExitCode);
    expect(snapshots()).toEqual(before);

    expect(await run("restore")).toEqual({
      code: untouchedExitCode,
      said: expect.stringContaining("the volume is not empty (orders"),
    });
    expect(await succeed("restore", { OVERWRITE: "yes" })).toContain("the restored files match the snapshot");
    expect(await succeed("list")).toContain("before-restore");
    expect(read()).toBe("the only copy");
    expect(await succeed("backup")).toContain("saved the files");
  });

  it("restores the dump from before a release, and keeps the first and last attempts after three releases", async () => {
    const { succeed, run, restic, write, read, at } = openRepository();
    writeFileSync(at("volume", ".quorum-volume-id"), "same");
    const attempts = ["2,after=1", "3,after=2", "4,after=2", "5,after=2", "6,after=5"];
    for (const [index, tags] of attempts.entries()) {
      write(tags);
      const time = ["--time", `2020-01-0${index + 1} 00:00:00`];
      await restic("backup", "--host", "db-data", "--tag", `db/data,before-release-${tags}`, ...time, ".");
    }
    write("before 60");
    await succeed("backup", { RELEASE_TAGS: "before-release-60,after=6" });
    write("later");
    await succeed("backup");
    const left = (await restic("snapshots", "--json")).stdout.match(/(?<=before-release-)\d+/g);
    expect(left).toEqual(["3", "5", "6", "60"]);
    await succeed("restore", { SNAPSHOT: "before-release-60", OVERWRITE: "yes" });
    expect(read()).toBe("before 60");
    expect((await run("restore", { SNAPSHOT: "before-release-4", OVERWRITE: "yes" })).code).toBe(untouchedExitCode);
  });

  it("keeps the last backup of a volume that --replace gives up, and those of the last two days", async () => {
    const { succeed, restic, write, replaceVolume, at } = openRepository();
    write("old");
    const tags = ["--host", "db-data", "--tag", "old-name/data,format=2,volume=old"];
    for (const day of ["01", "02"]) await restic("backup", ...tags, "--time", `2020-01-${day} 00:00:00`, ".");
    replaceVolume();
    write("new");
    await succeed("backup", { REPLACE: "yes" });
    await succeed("backup");
    const left = JSON.parse((await restic("snapshots", "--json")).stdout) as { time: string; tags: string[] }[];
    const id = readFileSync(at("volume", ".quorum-volume-id"), "utf8").trim();
    const own = ["db/data", "format=2", `volume=${id}`];
    expect(left.map((one) => one.tags)).toEqual([
      ["old-name/data", "format=2", "volume=old", "previous-volume"],
      own,
      own,
    ]);
    expect(left[0]?.time).toMatch(/^2020-01-02/);
  });

  it.each([
    ["fails half way", ["sh", "-c", "echo half; exit 1"]],
    ["is killed", ["sh", "-c", "echo half; kill -9 $$"]],
    ["is empty", ["true"]],
  ])("saves no dump that %s", async (_, dump) => {
    const { run, succeed, write, at, database } = openRepository();
    write("files of the server");
    await succeed("backup", database({ dump: ["echo", "it's $(whole)"] }));
    expect((await run("backup", database({ dump }))).code).toBe(1);
    const loads = { ...database({ load: ["tee", at("loaded")] }), OVERWRITE: "yes" };
    await succeed("restore", loads);
    await succeed("restore", loads, "load_database");
    expect(readFileSync(at("loaded"), "utf8")).toBe("it's $(whole)\n");
  });

  it("fails a restore whose dump is cut, although the client takes it, and backs up nothing until it is complete", async () => {
    const { run, succeed, write, damage, database } = openRepository();
    write("files of the server");
    const variables = database({ dump: ["head", "-c", "100000", "/dev/urandom"], load: ["wc", "-c"] });
    await succeed("backup", variables);
    await succeed("restore", { ...variables, OVERWRITE: "yes" });
    damage("a missing pack");
    expect(await run("restore", variables, "load_database")).toMatchObject({
      code: 1,
      said: expect.stringContaining("was not loaded"),
    });
    expect((await run("backup", variables)).said).toContain("a restore of this volume is incomplete");
    // Not as untouched, with which the command would start the service.
    expect((await run("restore", { ...variables, SNAPSHOT: "0000" })).code).toBe(1);
  });

  it.each([
    ["files", "a missing pack"],
    ["files", "two wrong bytes"],
    ["a dump", "two wrong bytes"],
  ] as const)("leaves the volume as it is if a snapshot of %s has %s", async (kind, how) => {
    const { run, succeed, write, read, damage, database } = openRepository();
    const intact = large();
    write(intact);
    const variables = kind === "files" ? {} : database({ dump: ["head", "-c", "150000", "/dev/urandom"] });
    await succeed("backup", variables);
    damage(how);
    const { code, said } = await run("restore", { ...variables, OVERWRITE: "yes" });
    expect(read() === intact).toBe(true);
    expect(said).toMatch(/snapshot \w{8} cannot be read completely, so nothing is replaced/);
    expect(code).toBe(untouchedExitCode);
  });

  it("leaves the volume as it is if only the way back is damaged", async () => {
    const { run, succeed, write, read, damage, snapshots } = openRepository();
    write("the first order");
    await succeed("backup");
    const [SNAPSHOT = ""] = snapshots();
    const intact = large();
    write(intact);
    await succeed("backup");
    damage("two wrong bytes");
    const { code, said } = await run("restore", { SNAPSHOT, OVERWRITE: "yes" });
    expect(read() === intact).toBe(true);
    expect(said).toContain("the backup of the current content cannot be read, so nothing is replaced");
    expect(code).toBe(untouchedExitCode);
    expect(snapshots()).toHaveLength(2);
  });

  it("saves what was written after a restore was interrupted, before it resumes", async () => {
    const { succeed, restic, write, read, at } = openRepository();
    write("of the backup");
    await succeed("backup");
    writeFileSync(at("volume", ".quorum-restore"), "latest");
    writeFileSync(at("volume", "later"), "written by the service");
    // Programs such as tar give a new file an old time.
    utimesSync(at("volume", "later"), 0, 0);
    expect(await succeed("restore")).toMatch(/resuming an incomplete restore[^]*restoring snapshot/);
    expect(read()).toBe("of the backup");
    const saved = await restic("dump", "--tag", "before-restore,resumed", "latest", "later");
    expect(saved.stdout).toBe("written by the service");
  });

  it("names a wrong password", async () => {
    const { run, at } = openRepository();
    writeFileSync(at("password"), "another password");
    expect(await run("check")).toEqual({
      code: untouchedExitCode,
      said: expect.stringContaining("the password of quorum:backup is wrong for this repository"),
    });
  });

  it("names a damaged repository, and deletes no backup of it", async () => {
    const { run, succeed, write, damage, snapshots } = openRepository();
    write(large());
    await succeed("backup");
    const before = snapshots();
    damage("two wrong bytes");
    expect(await run("check")).toEqual({ code: 1, said: expect.stringContaining("the repository is damaged: ") });
    expect(await run("backup", { CHECK_PERCENT: "100" })).toEqual({
      code: 1,
      said: expect.stringContaining("the repository is damaged, so no backup is deleted"),
    });
    expect(snapshots()).toEqual(expect.arrayContaining(before));
  });

  it("fails once after the repository was lost, and saves the volume all the same", async () => {
    const { run, succeed, write, at, snapshots } = openRepository();
    write("rows");
    await succeed("backup");
    rmSync(at("prod.db-data"), { recursive: true });
    const { code, said } = await run("backup");
    expect(said).toContain("its repository was missing: the earlier backups are lost");
    expect(code).toBe(lostBackupsExitCode);
    expect(snapshots()).toHaveLength(1);
    await succeed("backup");
    await succeed("backup", { RESTIC_REPOSITORY: at("moved"), FIRST_BACKUP: "yes", TMPDIR: temporaryDirectory() });
  });

  it("does not take a snapshot that is dated in the future for the latest", async () => {
    const { succeed, restic, write, read } = openRepository();
    write("older");
    await restic("backup", "--host", "db-data", "--tag", "db/data", "--time", "2099-01-01 00:00:00", ".");
    write("newer");
    await restic("backup", "--host", "db-data", "--tag", "db/data", ".");
    expect(await succeed("restore", { OVERWRITE: "yes" })).toMatch(/warning: snapshot \w+ is dated 2099-01-01/);
    expect(read()).toBe("newer");
  });

  it("saves each set of generated Secrets once, and prints no value", async () => {
    const { succeed, write, at, snapshots } = openRepository();
    write("rows");
    mkdirSync(at("secrets", "app"), { recursive: true });
    writeFileSync(at("secrets", "app", "key"), "hush");
    const variables = { SECRETS_PATH: at("secrets") };
    const output = [await succeed("backup", variables), await succeed("backup", variables)];
    expect(snapshots()).toHaveLength(3);
    writeFileSync(at("secrets", "app", "key"), "regenerated");
    output.push(await succeed("restore", { ...variables, OVERWRITE: "yes" }));
    expect(output.join()).not.toMatch(/hush|aHVzaA/);
    const { repository, secrets } = JSON.parse(readFileSync(at("report"), "utf8")) as Variables;
    expect(await succeed("hold", {}, "secrets", repository ?? "", secrets ?? "")).toBe("app/key aHVzaA==\n");
  });

  it("saves no secrets while the stack's store does not exist", async () => {
    const { succeed, write, at, snapshots } = openRepository();
    write("rows");
    mkdirSync(at("secrets"));
    await succeed("backup", { SECRETS_PATH: at("secrets") });
    expect(snapshots()).toHaveLength(1);
  });

  it("restores from another repository, and continues the volume's own backups", async () => {
    const { run, succeed, write, read, at, replaceVolume } = openRepository();
    write("of production");
    await succeed("backup");
    replaceVolume();
    write("of staging");
    const staging = { RESTIC_REPOSITORY: at("staging.data-db-0"), OVERWRITE: "yes" };
    await succeed("backup", staging);
    expect(await run("restore", { ...staging, SOURCES: "prd.db-data" })).toMatchObject({ code: untouchedExitCode });
    expect(read()).toBe("of staging");
    await succeed("restore", { ...staging, SOURCES: "prod.data-db-0 prod.db-data" });
    expect(read()).toBe("of production");
    await succeed("backup", staging);
  });

  it("fails if it cannot read the volume, which is not the same as an empty one", async () => {
    const { run, at } = openRepository();
    expect(await run("backup", { VOLUME_PATH: at("missing") })).toMatchObject({
      code: untouchedExitCode,
      said: expect.stringContaining("the volume cannot be read"),
    });
  });

  it("gives up on a store that keeps failing", async () => {
    const server = createServer((_, response) => response.writeHead(500).end()).listen(0, "127.0.0.1");
    onTestFinished(() => void server.close());
    await once(server, "listening");
    const RESTIC_REPOSITORY = `rest:http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
    const { code, said } = await openRepository().run("backup", { RESTIC_REPOSITORY, OPEN_SECONDS: "2" });
    expect(said).toContain("the repository could not be opened within 2 s");
    expect(code).toBe(untouchedExitCode);
  });

  it("refuses a snapshot of a later format", async () => {
    const { run, restic, write } = openRepository();
    write("later");
    await restic("backup", "--host", "db-data", "--tag", "db/data,format=3", ".");
    const { code, said } = await run("restore", { OVERWRITE: "yes" });
    expect(said).toContain("the snapshot has format 3, but this release reads up to 2");
    expect(code).toBe(untouchedExitCode);
  });

  describe.each(["c3725c9", "ff2fb6a", "8f6fe22a"])("with a repository of %s", (release) => {
    const openReleased = () => openRepository(release, ["."]);

    it("restores its snapshot, and continues it", async () => {
      const { succeed, read, at } = openReleased();
      await succeed("restore");
      expect(read()).toBe(`written by ${release}\n`);
      expect(readFileSync(at("volume", "folder", "nested"), "utf8")).toBe("nested\n");
      await succeed("backup");
    });

    it("tells its own volume from a new one, by the age of a file or of the claim", async () => {
      const { run, succeed, write, at, replaceVolume } = openReleased();
      write("what the program creates at its first start");
      expect((await run("backup")).code).toBe(newVolumeExitCode);
      expect((await run("backup", { CLAIM_CREATED: "2999-01-01T00:00:00Z" })).code).toBe(newVolumeExitCode);
      expect(existsSync(at("volume", ".quorum-volume-id"))).toBe(false);
      await succeed("identify", { CLAIM_CREATED: "2020-01-01T00:00:00Z" });
      replaceVolume();
      write("an old file");
      utimesSync(at("volume", "orders"), 0, 0);
      await succeed("backup");
    });
  });
});

describe.skipIf(!hasNamespaces || isMissing(join(resticDirectory, "restic")))("a drill on a disk of 20 MiB", () => {
  /** Runs the steps of a drill beside other data, and returns what is left of its volume. */
  function drill({ at, env }: ReturnType<typeof openRepository>, usedMiB: number, more: Variables = {}) {
    const steps = "DATABASE" in more ? "sh $SCRIPT prepare_database && sh $SCRIPT load_database" : "sh $SCRIPT";
    const said = isolated(
      `mkdir /media/disk && mount -t tmpfs -o size=20m tmpfs /media/disk && mkdir -p $VOLUME_PATH
      [ ${usedMiB} = 0 ] || head -c ${usedMiB}M /dev/zero >/media/disk/live
      code=0; { ${steps}; } 2>&1 || code=$?
      echo "$code $(du -sk $VOLUME_PATH | cut -f 1)"`,
      { ...env, MODE: "drill", SCRIPT: at("script.sh"), VOLUME_PATH: "/media/disk/scratch", ...more },
    );
    const [code, leftKiB = Infinity] = said.split(/\s/).slice(-2).map(Number);
    return { said, code, isFreed: leftKiB <= 4 };
  }
  const ended = (code: number, text: RegExp) => ({ code, isFreed: true, said: expect.stringMatching(text) });

  it("restores files only if they fit, and otherwise still finds a damaged backup", async () => {
    const repository = openRepository();
    repository.write(large().repeat(40));
    await repository.succeed("backup");
    expect(drill(repository, 4)).toEqual(ended(0, /the restored files match/));
    const partial =
      /^volume-backup: partial drill: the copy needs 8 MiB, but the disk has room for 6 MiB.*\n.*is readable/;
    expect(drill(repository, 10)).toEqual(ended(partialDrillExitCode, partial));
    expect(drill(repository, 10, { ALLOW_PARTIAL: "yes" })).toEqual(ended(0, partial));
    repository.damage("a missing pack");
    expect(drill(repository, 10, { ALLOW_PARTIAL: "yes" })).toEqual(ended(1, /cannot be read completely/));
  });

  it("may fill a disk that is the volume's own", async () => {
    const repository = openRepository();
    repository.write(large().repeat(95));
    await repository.succeed("backup");
    expect(drill(repository, 0, { VOLUME_PATH: "/media/disk" })).toEqual(ended(0, /the restored files match/));
  });

  it("goes by the size of a database and not of its dump, stops a load that outgrows it, and frees a failed one", async () => {
    const repository = openRepository();
    const loading = (script: string) => repository.database({ load: ["sh", "-c", `cat; cd $VOLUME_PATH; ${script}`] });
    repository.write(large().repeat(40));
    await repository.succeed("backup", repository.database({ dump: ["echo", "rows"] }));
    expect(drill(repository, 10, loading("false"))).toEqual(ended(partialDrillExitCode, /the copy needs 8 MiB/));
    const growing = loading("head -c 13600000 /dev/zero >index; sleep 60; false");
    expect(drill(repository, 4, growing)).toEqual(ended(partialDrillExitCode, /copy was stopped.*\n.*is readable/));
    const failing = loading("head -c 5000000 /dev/zero >table; false");
    expect(drill(repository, 4, failing)).toEqual(ended(1, /the dump was not loaded/));
  });
});

describe.skipIf([join(resticDirectory, "restic"), versitygw, "rclone"].some(isMissing))("a protected store", () => {
  type Repository = ReturnType<typeof openRepository>;

  /** Moves a repository into a bucket. @returns the variables of the bucket's owner */
  async function inBucket({ env, at }: Repository, policy: Parameters<typeof serveBucket>[0]) {
    const bucket = await serveBucket(policy);
    const path = "quorum-prod/volumes/prod.db-data";
    Object.assign(env, { RESTIC_REPOSITORY: `s3:${bucket.url}/${path}` }, bucket.variablesOf("server"));
    const owner = { ...env, ...bucket.variablesOf("owner") };
    await shell(`rclone copy ${at("prod.db-data")} store:${path}`, owner);
    return { owner };
  }

  async function appendOnly({ env, at }: Repository) {
    const owner = { ...env };
    env.RESTIC_REPOSITORY = `${await serveAppendOnly(at())}/prod.db-data`;
    return { owner };
  }

  /** Adds two backups of another volume, which have expired. */
  async function withOldBackups(): Promise<Repository> {
    const repository = openRepository();
    repository.write("old");
    const tags = ["--host", "db-data", "--tag", "db/data,format=2,volume=old"];
    for (const day of ["01", "02"])
      await repository.restic("backup", ...tags, "--time", `2020-01-${day} 00:00:00`, ".");
    return repository;
  }

  async function oldBackups({ restic }: Repository): Promise<string[]> {
    const all = JSON.parse((await restic("snapshots", "--json", "--no-lock")).stdout) as { time: string }[];
    return [...new Set(all.flatMap(({ time }) => /^2020-01-\d\d/.exec(time) ?? []))];
  }

  /** Makes a backup that lacks a file, as restic reports it. */
  async function backUpIncompletely({ at, env, run }: Repository, more: Variables = {}): Promise<void> {
    mkdirSync(at("lossy"));
    const script = `#!/bin/sh\n${resticDirectory}/restic "$@" || exit\ncase "$*" in backup*' .') exit 3 ;; esac\n`;
    writeFileSync(at("lossy", "restic"), script, { mode: 0o755 });
    expect(await run("backup", { ...more, PATH: `${at("lossy")}:${env.PATH}` })).toMatchObject({
      code: 1,
      said: expect.stringContaining("the snapshot is marked as incomplete"),
    });
  }

  it.each([
    ["an append-only server", appendOnly],
    ["a key that deletes only locks", (repository: Repository) => inBucket(repository, withoutDeletion("*/locks/*"))],
    ["a key that deletes nothing", (repository: Repository) => inBucket(repository, withoutDeletion())],
  ])("takes backups and gives them back, with %s", async (_, protect) => {
    const repository = await withOldBackups();
    const { succeed, write, read, env } = repository;
    const { owner } = await protect(repository);
    write("complete");
    expect(await succeed("backup", { REPLACE: "yes" })).toMatch(/saved the files; warning: .*quorum:backup\.prune/);
    expect(await succeed("backup", { PRUNE: "no" })).toMatch(/saved the files$/m);
    write("lacks a file");
    await backUpIncompletely(repository);
    await succeed("restore", { OVERWRITE: "yes" });
    expect(read()).toBe("complete");
    await succeed("check");
    const scratch = temporaryDirectory();
    expect(await succeed("drill", { VOLUME_PATH: scratch })).toMatch(/restored files match|partial drill/);
    expect(await oldBackups(repository)).toEqual(["2020-01-01", "2020-01-02"]);

    const manual = blockWith("docs/clusters/recovery.md", "restic forget").replace(/^export .*/, "");
    const [, id = ""] = /previous-volume=(\w+)/.exec(await shell("restic snapshots --no-lock", env)) ?? [];
    await shell(manual.replace("restic forget", `restic tag --add previous-volume ${id}\n$&`), owner);
    expect(await oldBackups(repository)).toEqual(["2020-01-02"]);
    await succeed("restore", { OVERWRITE: "yes" });
    expect(read()).toBe("complete");
  });

  it("keeps what was marked while pruning was off, once it is on", async () => {
    const repository = await withOldBackups();
    const { succeed, run, restic } = repository;
    await succeed("backup", { REPLACE: "yes", PRUNE: "no" });
    await backUpIncompletely(repository, { PRUNE: "no" });
    expect(await oldBackups(repository)).toEqual(["2020-01-01", "2020-01-02"]);
    const SNAPSHOT =
      /"short_id":"(\w+)"/.exec((await restic("snapshots", "--json", "--tag", "mark")).stdout)?.[1] ?? "";
    expect((await run("restore", { SNAPSHOT, OVERWRITE: "yes" })).said).toContain(`there is no snapshot ${SNAPSHOT}`);
    expect(await succeed("backup")).toContain("total prune");
    const left = JSON.parse((await restic("snapshots", "--json")).stdout) as { tags: string[] }[];
    expect(left.map(({ tags }) => tags[0])).toEqual(["db/data", "db/data", "incomplete", "db/data"]);
    expect(await oldBackups(repository)).toEqual(["2020-01-02"]);
  });
});
