import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { archivesOf, nameOf, openStore, surplus } from "../../../../components/programs/etcd-care/store.mjs";
import { fileSum } from "../../../../components/programs/etcd-care/programs.mjs";
import { temporaryDirectory } from "../../../support/temporary-files.ts";

const day = 86_400_000;
const now = new Date("2026-11-23T12:00:00Z");

describe("archives in a directory", () => {
  const directoryOf = (names: readonly string[]) => {
    const folder = temporaryDirectory();
    for (const name of names) writeFileSync(join(folder, name), "x");
    return { folder, store: openStore({ STORE_FOLDER: folder }) };
  };

  it("are the cluster's archives that have metadata, latest first", async () => {
    const name = (hours: number, cluster = "prod") =>
      nameOf({ cluster, time: new Date(now.getTime() - hours * 3_600_000), revision: 7, encrypted: true });
    const { store } = directoryOf([
      ...[3, 1, 2].flatMap((hours) => [name(hours), `${name(hours)}.json`]),
      // Without metadata, incomplete, of another cluster, and unrelated.
      name(0),
      `${name(4)}.part`,
      name(1, "prod-eu"),
      `${name(1, "prod-eu")}.json`,
      "notes.txt",
    ]);
    expect((await archivesOf(store, "prod")).map((each) => each.name)).toEqual([1, 2, 3].map((hours) => name(hours)));
    const [first] = await archivesOf(store, "prod");
    expect(first?.time.toISOString()).toBe("2026-11-23T11:00:00.000Z");
    expect(first?.revision).toBe(7);
  });

  it("with future timestamps from a wrong clock are ordered by revision", async () => {
    const name = (hours: number, revision: number) =>
      nameOf({ cluster: "prod", time: new Date(now.getTime() + hours * 3_600_000), revision, encrypted: true });
    const names = [name(-3, 1), name(8760, 2), name(8761, 3), name(-1, 4), name(0, 5), name(8762, 6)];
    const { store } = directoryOf(names.flatMap((one) => [one, `${one}.json`]));
    const found = await archivesOf(store, "prod", now);
    expect(found.map(({ revision }) => revision)).toEqual([6, 5, 4, 3, 2, 1]);
    expect(found.every(({ time }) => time <= now)).toBe(true);
  });

  it("get their final name only after read-back verification", async () => {
    const { folder, store } = directoryOf([]);
    const file = join(temporaryDirectory(), "archive");
    writeFileSync(file, "all of it");
    await store.put("a.tar", file, await fileSum(file));
    expect(readdirSync(folder)).toEqual(["a.tar"]);
    await expect(store.put("b.tar", file, "0".repeat(64))).rejects.toThrow("b.tar differs after writing it to");
    expect(readdirSync(folder)).toEqual(["a.tar", "b.tar.part"]);
    // A leftover at the temporary path must not become the archive.
    mkdirSync(join(folder, "c.tar.part"));
    await expect(store.put("c.tar", file, await fileSum(file))).rejects.toThrow();
  });

  it("require a configured store", () => {
    expect(() => openStore({})).toThrow("neither STORE_FOLDER nor STORE_REMOTE");
  });
});

describe("retention", () => {
  const ages = fc.uniqueArray(fc.integer({ min: 0, max: 90 * 24 }), { minLength: 0, maxLength: 200 });
  const archives = ages.map((hours) =>
    hours.sort((a, b) => a - b).map((each) => ({ time: new Date(now.getTime() - each * 3_600_000) })),
  );
  const keep = fc.record({ last: fc.integer({ min: 1, max: 40 }), days: fc.integer({ min: 0, max: 60 }) });

  it("never removes the latest archives, regardless of age", async () => {
    await fc.assert(
      fc.property(archives, keep, (all, kept) => {
        const gone = new Set(surplus(all, kept, now));
        for (const each of all.slice(0, Math.max(1, kept.last))) expect(gone.has(each)).toBe(false);
      }),
    );
  });

  it("keeps one archive per day within the retention period, and none beyond it", async () => {
    await fc.assert(
      fc.property(archives, keep, (all, kept) => {
        const gone = new Set(surplus(all, kept, now));
        const left = all.filter((each) => !gone.has(each));
        const dayOf = ({ time }: { time: Date }) => time.toISOString().slice(0, 10);
        const young = all.filter(({ time }) => now.getTime() - time.getTime() <= kept.days * day);
        expect(new Set(left.map(dayOf))).toEqual(new Set([...all.slice(0, kept.last), ...young].map(dayOf)));
        for (const each of left.slice(kept.last)) expect(young).toContain(each);
      }),
    );
  });

  it("is idempotent", async () => {
    await fc.assert(
      fc.property(archives, keep, (all, kept) => {
        const gone = new Set(surplus(all, kept, now));
        expect(
          surplus(
            all.filter((each) => !gone.has(each)),
            kept,
            now,
          ),
        ).toEqual([]);
      }),
    );
  });
});
