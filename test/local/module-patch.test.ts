import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, describe, expect, test } from "vitest";
import { patchedModFile, patchFiles } from "../../src/local/toolchain/module-patch.ts";

const directory = mkdtempSync(join(tmpdir(), "quorum-patch-"));
afterEach(() => rmSync(directory, { recursive: true, force: true }));

/** A fake `go` that records the requested edits. */
function fakeGo(module: string): string {
  const go = join(directory, "go");
  writeFileSync(
    go,
    `#!/bin/sh\nif [ "$2" = download ]; then echo '{"Dir": "${module}"}'; else echo "$3" >> "$4"; fi\n`,
  );
  chmodSync(go, 0o755);
  return go;
}

describe("a module with some files replaced", () => {
  test("is a copy that the adjacent go.mod builds with; the original module is unchanged", async () => {
    const [part, module, target] = ["part", "module", "target"].map((name) => join(directory, name));
    if (part === undefined || module === undefined || target === undefined)
      throw new Error("three directories are needed");
    for (const each of [part, join(module, "dns"), target]) mkdirSync(each, { recursive: true });
    writeFileSync(join(part, "go.mod"), "module part\n");
    writeFileSync(join(part, "go.sum"), "sums\n");
    writeFileSync(join(part, "own.go.txt"), "own\n");
    writeFileSync(join(module, "dns", "all.go"), "all\n", { mode: 0o444 });
    writeFileSync(join(module, "old.go"), "call(a)\n", { mode: 0o444 });
    writeFileSync(join(module, "list.go"), "a1\nb\na2\n", { mode: 0o444 });
    chmodSync(join(module, "dns"), 0o555);
    const patches = [
      {
        module: "example.com/dns",
        files: { "dns/all.go": "own.go.txt" },
        edits: { "old.go": ["(a)", "(a, b)"] },
        deletions: { "list.go": "^a.\\n" },
      } as const,
    ];

    // Twice, as after an interrupted build.
    for (let time = 1; time <= 2; time++) {
      const modFile = await patchedModFile(fakeGo(module), part, patches, target);
      const copy = join(target, "0");
      expect(readFileSync(modFile, "utf8")).toBe(`module part\n-replace=example.com/dns=${copy}\n`);
      expect(existsSync(join(target, "go.sum"))).toBe(true);
      expect(readFileSync(join(copy, "dns", "all.go"), "utf8")).toBe("own\n");
      expect(readFileSync(join(copy, "old.go"), "utf8")).toBe("call(a, b)\n");
      expect(readFileSync(join(copy, "list.go"), "utf8")).toBe("b\n");
    }
    expect(readFileSync(join(module, "dns", "all.go"), "utf8")).toBe("all\n");
    for (const [text, times] of [
      ["call(c)", 0],
      ["l", 2],
    ] as const) {
      const missed = [{ module: "example.com/dns", files: {}, edits: { "old.go": [text, "x"] } } as const];
      await expect(patchedModFile(fakeGo(module), part, missed, target)).rejects.toThrow(
        `example.com/dns: "${text}" must be in old.go exactly once, but occurs ${times} times; adapt`,
      );
    }
    const unmatched = [{ module: "example.com/dns", files: {}, deletions: { "list.go": "^c" } }];
    await expect(patchedModFile(fakeGo(module), part, unmatched, target)).rejects.toThrow(
      "example.com/dns: nothing in list.go matches ^c; adapt",
    );
    chmodSync(join(module, "dns"), 0o755);
    expect(patchFiles(patches)).toEqual(["own.go.txt"]);
  });
});
