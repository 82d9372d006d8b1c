import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, vi } from "vitest";
import { backupFigures, healthyMembers } from "../../../../components/programs/etcd-care/backup.mjs";
import { chooseArchive, drillFigures } from "../../../../components/programs/etcd-care/drill.mjs";
import type { MemberStatus } from "../../../../components/programs/etcd-care/etcd.mjs";
import { lentPrograms } from "../../../../components/programs/etcd-care/programs.mjs";
import { temporaryDirectory } from "../../../support/temporary-files.ts";

describe("snapshot candidates", () => {
  const of = async (...errors: string[]) => {
    vi.spyOn(console, "log").mockImplementation(() => undefined);
    const status = (endpoint: string) => ({ endpoint, id: endpoint.slice(1), leads: endpoint === "m1", errors });
    const client = {
      health: () => Promise.resolve(""),
      status: (endpoint: string) => Promise.resolve(status(endpoint) as unknown as MemberStatus),
    };
    return (await healthyMembers(client, ["m1", "m2", "m3"])).map(({ endpoint }) => endpoint);
  };

  it("are all members while the database is full, the leader last", async () => {
    expect(await of("memberID:2 alarm:NOSPACE ")).toEqual(["m2", "m3", "m1"]);
  });

  it("exclude a member with a CORRUPT alarm, and all members if the alarm names none", async () => {
    expect(await of("memberID:2 alarm:CORRUPT ", "memberID:3 alarm:NOSPACE ")).toEqual(["m3", "m1"]);
    await expect(of("alarm:CORRUPT ")).rejects.toThrow(/none of the members/);
  });
});

describe("the key of the last archive", () => {
  const archive = (name: string) => ({ name, size: 1, time: new Date(), revision: 1 });

  it("decrypts that archive, even if another host created a later one", () => {
    const all = [archive("c-2.tar.age"), archive("c-1.tar.age")];
    expect(chooseArchive(all, { name: "c-1.tar.age", key: "AAAA" }).archive.name).toBe("c-1.tar.age");
  });

  it("is reported with a fix if it is missing", () => {
    expect(() => chooseArchive([archive("c-2.tar.age")], undefined)).toThrow(/created on another host.*--key FILE/);
    expect(() => chooseArchive([], undefined)).toThrow("the store has no archive");
  });
});

describe("metrics", () => {
  it("of a failed run report the failure and keep the last successful values", () => {
    const good = { time: 5, revision: 9, keys: 3, databaseBytes: 1, archiveBytes: 2, archives: 4, storeBytes: 8 };
    const text = backupFigures({ run: { time: 7, succeeded: false, seconds: 1.5 }, good });
    expect(text).toContain("quorum_etcd_backup_last_run_succeeded 0\n");
    expect(text).toContain("quorum_etcd_backup_last_success_timestamp_seconds 5\n");
    expect(backupFigures({ run: { time: 7, succeeded: false, seconds: 1 } })).not.toContain("last_success");
    expect(
      drillFigures({ run: { time: 7, succeeded: true, seconds: 1 }, good: { time: 7, archiveTime: 5, keys: 3 } }),
    ).toContain("quorum_restore_drill_archive_timestamp_seconds 5\n");
  });
});

describe("etcd binaries", () => {
  it("are copied from the file system of a neighboring process", async () => {
    const processes = temporaryDirectory();
    const bin = join(processes, "17", "root", "usr/local/bin");
    mkdirSync(bin, { recursive: true });
    mkdirSync(join(processes, "1"));
    for (const name of ["etcd", "etcdctl", "etcdutl"]) writeFileSync(join(bin, name), name);
    const paths = await lentPrograms(join(processes, "bin"), { processes });
    expect(readFileSync(paths.etcdutl, "utf8")).toBe("etcdutl");
    await expect(
      lentPrograms(join(processes, "other"), { processes: join(processes, "1"), seconds: 0 }),
    ).rejects.toThrow("no container of this pod has etcd's binaries");
  });
});
