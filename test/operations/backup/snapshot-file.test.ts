import { createHash } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { readSnapshotFile } from "../../../src/operations/backup/snapshot-file.ts";

const page = 4096;
let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "quorum-snapshot-"));
});
afterAll(() => rmSync(directory, { recursive: true }));

/** A database whose two meta pages declare this many pages, with a string somewhere in it. */
function database(pages: number, text = ""): Buffer {
  const bytes = Buffer.alloc(pages * page);
  for (const [start, transaction] of [
    [0, 4n],
    [page, 5n],
  ] as const) {
    bytes.writeUInt32LE(0xed0cdaed, start + 16);
    bytes.writeUInt32LE(page, start + 24);
    bytes.writeBigUInt64LE(BigInt(transaction === 5n ? pages : 3), start + 56);
    bytes.writeBigUInt64LE(transaction, start + 64);
  }
  bytes.write(text, 3 * page);
  return bytes;
}
const summed = (bytes: Buffer) => Buffer.concat([bytes, createHash("sha256").update(bytes).digest()]);

function file(bytes: Buffer): string {
  const path = join(directory, "s.db");
  writeFileSync(path, bytes);
  return path;
}

describe("a snapshot file", () => {
  it("that is complete reports whether it has a checksum, and its clusters", async () => {
    const bytes = database(600, "\nclusterName: shop\nclusterName: shop-2\n");
    expect(await readSnapshotFile(file(summed(bytes)))).toEqual({ summed: true, clusters: ["shop", "shop-2"] });
    expect(await readSnapshotFile(file(bytes))).toEqual({ summed: false, clusters: ["shop", "shop-2"] });
  });

  it("has a cluster name found even across a read boundary", async () => {
    const bytes = database(600);
    bytes.write("\nclusterName: shop\n", 1024 * 1024 - 9);
    expect((await readSnapshotFile(file(summed(bytes)))).clusters).toEqual(["shop"]);
  });

  it.each<[string, (whole: Buffer) => Buffer, RegExp]>([
    [
      "truncated at a page boundary",
      (whole) => whole.subarray(0, 500 * page),
      /is truncated: it has 2048000 bytes of at least 2457600/,
    ],
    ["truncated anywhere", (whole) => whole.subarray(0, whole.length - 1000), /is truncated/],
    ["truncated so that it seems to have a checksum", (whole) => whole.subarray(0, 500 * page + 32), /is truncated/],
    ["modified", (whole) => Buffer.from(whole).fill(1, 5 * page, 5 * page + 1), /its checksum is wrong/],
    ["not a snapshot", () => Buffer.alloc(10_000, "text "), /is not an etcd snapshot/],
    ["empty", () => Buffer.alloc(0), /is not an etcd snapshot/],
  ])("that is %s is rejected", async (_, of, reason) => {
    await expect(readSnapshotFile(file(of(summed(database(600)))))).rejects.toThrow(reason);
  });

  it("that does not exist is rejected", async () => {
    await expect(readSnapshotFile(join(directory, "none"))).rejects.toThrow(/that file does not exist/);
    await expect(readSnapshotFile(directory)).rejects.toThrow(/that file does not exist/);
  });
});
