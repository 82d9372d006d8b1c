import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { temporaryDirectory } from "../../../support/temporary-files.ts";
import { encrypted, mine, sizes } from "./age-samples.ts";
import { isMissing } from "../../../support/missing-program.ts";

describe("interoperability with age", () => {
  it.skipIf(isMissing("age")).each(sizes)("age decrypts a file of %i bytes", async (size) => {
    const directory = temporaryDirectory();
    const plain = randomBytes(size);
    writeFileSync(join(directory, "key"), `${mine.identity}\n`);
    writeFileSync(join(directory, "file"), (await encrypted(plain, [mine.recipient])).file);
    const opened = execFileSync("age", ["-d", "-i", join(directory, "key"), join(directory, "file")], {
      maxBuffer: 1e9,
    });
    expect(opened.equals(plain)).toBe(true);
  });
});
