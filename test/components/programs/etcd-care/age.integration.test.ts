import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { temporaryFolder } from "../../../support/temporary-files.ts";
import { encrypted, mine, sizes } from "./age-samples.ts";
import { isMissing } from "../../../support/missing-program.ts";

describe("interoperability with age", () => {
  it.skipIf(isMissing("age")).each(sizes)("age decrypts a file of %i bytes", async (size) => {
    const folder = temporaryFolder();
    const plain = randomBytes(size);
    writeFileSync(join(folder, "key"), `${mine.identity}\n`);
    writeFileSync(join(folder, "file"), (await encrypted(plain, [mine.recipient])).file);
    const opened = execFileSync("age", ["-d", "-i", join(folder, "key"), join(folder, "file")], { maxBuffer: 1e9 });
    expect(opened.equals(plain)).toBe(true);
  });
});
