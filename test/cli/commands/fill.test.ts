import { execFileSync } from "node:child_process";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { describe, expect, test } from "vitest";
import { completeArchive } from "../../../src/operations/backup/complete-archive.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

/** An archive of the files that a script creates. */
const archiveOf = (script: string, flags = "") =>
  execFileSync("sh", ["-c", `${script}; tar ${flags} -cf - *`], { cwd: temporaryDirectory(), maxBuffer: 2 ** 26 });

describe("an archive on standard input", () => {
  const pass = async (bytes: Buffer) => {
    const chunks = Array.from({ length: Math.ceil(bytes.length / 700) }, (_, at) =>
      bytes.subarray(at * 700, at * 700 + 700),
    );
    const { archive, ended } = completeArchive(Readable.from(chunks));
    return (await Promise.all([buffer(archive), ended]))[0];
  };
  const files = `head -c 2048 /dev/zero >a; echo 1 >b; ln b c; mkdir d; echo 2 >d/${"long".repeat(20)}`;
  const holes = "for n in 1 2 3 4 5 6; do echo x | dd of=s bs=64k seek=$n 2>/dev/null; done; echo 1 >t";

  test.each([
    ["gnu", files, "--format=gnu"],
    ["pax", files, "--format=pax"],
    ["v7", files, "--format=v7"],
    ["gnu, with a sparse file", holes, "--format=gnu --sparse"],
  ])("of format %s passes whole, and is rejected wherever it is cut", async (_title, script, flags) => {
    const whole = archiveOf(script, `${flags} --blocking-factor=1`);
    expect((await pass(whole)).equals(whole)).toBe(true);
    for (let length = 0; length < whole.length; length += 256)
      await expect(pass(whole.subarray(0, length)), `${length} bytes`).rejects.toThrow("the archive is incomplete");
  });

  test("is rejected if another one follows it", async () => {
    const one = archiveOf(files);
    await expect(pass(Buffer.concat([one, one]))).rejects.toThrow("another archive follows the first");
  });
});
