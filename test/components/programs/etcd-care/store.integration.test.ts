import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, vi } from "vitest";
import { archivesOf, nameOf, openStore } from "../../../../components/programs/etcd-care/store.mjs";
import { fileSum } from "../../../../components/programs/etcd-care/programs.mjs";
import { temporaryDirectory } from "../../../support/temporary-files.ts";
import { isMissing } from "../../../support/missing-program.ts";
const now = new Date("2026-11-23T12:00:00Z");

// Object stores are accessed through rclone, which writes to a directory in this test.
describe.skipIf(isMissing("rclone"))("archives stored through rclone", () => {
  it("are listed, read, written and removed like those in a directory", async () => {
    vi.stubEnv("RCLONE_CONFIG_STORE_TYPE", "local");
    const directory = temporaryDirectory();
    const store = openStore({ STORE_REMOTE: `store:${directory}/` });
    const file = join(temporaryDirectory(), "archive");
    writeFileSync(file, "all of it");
    const name = nameOf({ cluster: "prod", time: now, revision: 7, encrypted: true });
    await store.put(name, file, await fileSum(file));
    await store.put(`${name}.json`, file, await fileSum(file));
    expect(await archivesOf(store, "prod")).toEqual([{ name, size: 9, time: now, revision: 7 }]);
    expect(await store.text(name)).toBe("all of it");
    await expect(store.put("bad.tar", file, "0".repeat(64))).rejects.toThrow("differs after writing it to the store");
    expect(readdirSync(directory)).not.toContain("bad.tar");
    await store.remove(name);
    expect(readdirSync(directory).sort()).toEqual([`${name}.json`]);
    await expect(store.text(name)).rejects.toThrow(`${name} cannot be read from the store`);
    vi.unstubAllEnvs();
  });
});
