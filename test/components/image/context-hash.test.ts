import { chmodSync, mkdirSync, symlinkSync, truncateSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { contextHash } from "../../../components/image/context-hash.ts";
import { parseDockerIgnore } from "../../../src/plan/util/docker-ignore.ts";
import { failureOf } from "../../support/failure.ts";
import { temporaryFolder } from "../../support/temporary-files.ts";

describe(".dockerignore", () => {
  test.each<[string, string, boolean]>([
    ["node_modules", "node_modules", true],
    ["node_modules", "node_modules/a/b.js", true],
    ["node_modules", "src/node_modules", false],
    ["**/node_modules", "src/deep/node_modules/x", true],
    ["**/node_modules", "node_modules", true],
    ["*.md", "README.md", true],
    ["*.md", "docs/README.md", false],
    ["**/*.md", "docs/README.md", true],
    ["docs/*.md\n!docs/keep.md", "docs/keep.md", false],
    ["docs\n!docs/keep.md", "docs/keep.md", false],
    ["!keep\nkeep", "keep", true],
    ["# a comment\n/abs/path/", "abs/path", true],
    ["a/../b", "b", true],
    ["te?t", "test", true],
    ["te?t", "te/t", false],
    ["[a-c]x", "bx", true],
    ["a\\*b", "a*b", true],
    ["a\\*b", "aab", false],
    ["a+b(c)", "a+b(c)", true],
    ["", "anything", false],
    [".", "anything", false],
  ])("%j excludes %s: %s", (text, path, ignored) => expect(parseDockerIgnore(text).ignores(path)).toBe(ignored));

  test("a directory is pruned only if nothing in it can be re-included", () => {
    expect(parseDockerIgnore("dist").prunes("dist")).toBe(true);
    expect(parseDockerIgnore("dist\n!dist/keep").prunes("dist")).toBe(false);
  });
});

describe("the hash of a build", () => {
  function context(files: Readonly<Record<string, string>>): string {
    const folder = temporaryFolder();
    for (const [name, content] of Object.entries({ Dockerfile: "FROM scratch\n", ...files })) {
      mkdirSync(join(folder, name, ".."), { recursive: true });
      writeFileSync(join(folder, name), content);
    }
    return folder;
  }
  const hash = (folder: string, more: { args?: Record<string, string>; platform?: string; target?: string } = {}) =>
    contextHash({ context: folder, dockerfile: join(folder, "Dockerfile"), args: {}, ...more });

  test("is the same for the same files, regardless of location and modification time", () => {
    const one = context({ "src/a.ts": "1", b: "2" });
    const other = context({ b: "2", "src/a.ts": "1" });
    utimesSync(join(other, "b"), 1, 1);
    expect(hash(other)).toBe(hash(one));
    expect(hash(one)).toMatch(/^[0-9a-f]{40}$/);
  });

  test("is that of earlier releases, so that no image is built again", () => {
    expect(hash(context({ empty: "", large: "0123456789".repeat(300_000) }))).toBe(
      "c6c2b5066fa2e8798ae40b6ea60da42a14c5277e",
    );
  });

  test("includes a file of over 2 GiB", () => {
    const folder = context({ model: "" });
    truncateSync(join(folder, "model"), 2 ** 31 + 1);
    expect(hash(folder)).toMatch(/^[0-9a-f]{40}$/);
  });

  test.each<[string, (folder: string) => void]>([
    ["content", (folder) => writeFileSync(join(folder, "b"), "3")],
    ["a new file", (folder) => writeFileSync(join(folder, "c"), "")],
    ["an empty directory", (folder) => mkdirSync(join(folder, "empty"))],
    ["the executable bit", (folder) => chmodSync(join(folder, "b"), 0o755)],
    ["a link", (folder) => symlinkSync("b", join(folder, "link"))],
    ["the Dockerfile", (folder) => writeFileSync(join(folder, "Dockerfile"), "FROM other\n")],
  ])("changes with %s", (_what, edit) => {
    const folder = context({ b: "2" });
    const before = hash(folder);
    edit(folder);
    expect(hash(folder)).not.toBe(before);
  });

  test("uses the Dockerfile's ignore file instead of the context's, as BuildKit does", () => {
    const folder = context({ ".dockerignore": "src", "Dockerfile.dockerignore": "node_modules", "src/a": "1" });
    const before = hash(folder);
    writeFileSync(join(folder, "src/a"), "2");
    expect(hash(folder)).not.toBe(before);
    const changed = hash(folder);
    mkdirSync(join(folder, "node_modules"));
    writeFileSync(join(folder, "node_modules/b"), "");
    expect(hash(folder)).toBe(changed);
  });

  test("changes with arguments, platform and target, and not with the order of arguments", () => {
    const folder = context({});
    const hashes = [
      hash(folder),
      hash(folder, { args: { A: "1" } }),
      hash(folder, { args: { A: "2" } }),
      hash(folder, { platform: "linux/arm64" }),
      hash(folder, { target: "test" }),
    ];
    expect(new Set(hashes).size).toBe(hashes.length);
    expect(hash(folder, { args: { A: "1", B: "2" } })).toBe(hash(folder, { args: { B: "2", A: "1" } }));
  });

  test("does not change with files that .dockerignore excludes", () => {
    const folder = context({ ".dockerignore": "node_modules\n*.log\n", "node_modules/x": "1" });
    const before = hash(folder);
    writeFileSync(join(folder, "node_modules/x"), "2");
    writeFileSync(join(folder, "a.log"), "2");
    expect(hash(folder)).toBe(before);
  });

  test("a missing context or Dockerfile is reported", async () => {
    const folder = temporaryFolder();
    expect(await failureOf(() => hash(join(folder, "gone")))).toMatch(
      /build context .*gone does not exist; set images\.builds/,
    );
    expect(await failureOf(() => hash(folder))).toMatch(/Dockerfile does not exist; create it/);
  });
});
