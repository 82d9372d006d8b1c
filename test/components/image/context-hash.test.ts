import { chmodSync, mkdirSync, symlinkSync, truncateSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { contextHash } from "../../../components/image/context-hash.ts";
import { parseDockerIgnore } from "../../../src/plan/util/docker-ignore.ts";
import { failureOf } from "../../support/failure.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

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
    const directory = temporaryDirectory();
    for (const [name, content] of Object.entries({ Dockerfile: "FROM scratch\n", ...files })) {
      mkdirSync(join(directory, name, ".."), { recursive: true });
      writeFileSync(join(directory, name), content);
    }
    return directory;
  }
  const hash = (directory: string, more: { args?: Record<string, string>; platform?: string; target?: string } = {}) =>
    contextHash({ context: directory, dockerfile: join(directory, "Dockerfile"), args: {}, ...more });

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
    const directory = context({ model: "" });
    truncateSync(join(directory, "model"), 2 ** 31 + 1);
    expect(hash(directory)).toMatch(/^[0-9a-f]{40}$/);
  });

  test.each<[string, (directory: string) => void]>([
    ["content", (directory) => writeFileSync(join(directory, "b"), "3")],
    ["a new file", (directory) => writeFileSync(join(directory, "c"), "")],
    ["an empty directory", (directory) => mkdirSync(join(directory, "empty"))],
    ["the executable bit", (directory) => chmodSync(join(directory, "b"), 0o755)],
    ["a link", (directory) => symlinkSync("b", join(directory, "link"))],
    ["the Dockerfile", (directory) => writeFileSync(join(directory, "Dockerfile"), "FROM other\n")],
  ])("changes with %s", (_what, edit) => {
    const directory = context({ b: "2" });
    const before = hash(directory);
    edit(directory);
    expect(hash(directory)).not.toBe(before);
  });

  test("uses the Dockerfile's ignore file instead of the context's, as BuildKit does", () => {
    const directory = context({ ".dockerignore": "src", "Dockerfile.dockerignore": "node_modules", "src/a": "1" });
    const before = hash(directory);
    writeFileSync(join(directory, "src/a"), "2");
    expect(hash(directory)).not.toBe(before);
    const changed = hash(directory);
    mkdirSync(join(directory, "node_modules"));
    writeFileSync(join(directory, "node_modules/b"), "");
    expect(hash(directory)).toBe(changed);
  });

  test("changes with arguments, platform and target, and not with the order of arguments", () => {
    const directory = context({});
    const hashes = [
      hash(directory),
      hash(directory, { args: { A: "1" } }),
      hash(directory, { args: { A: "2" } }),
      hash(directory, { platform: "linux/arm64" }),
      hash(directory, { target: "test" }),
    ];
    expect(new Set(hashes).size).toBe(hashes.length);
    expect(hash(directory, { args: { A: "1", B: "2" } })).toBe(hash(directory, { args: { B: "2", A: "1" } }));
  });

  test("does not change with files that .dockerignore excludes", () => {
    const directory = context({ ".dockerignore": "node_modules\n*.log\n", "node_modules/x": "1" });
    const before = hash(directory);
    writeFileSync(join(directory, "node_modules/x"), "2");
    writeFileSync(join(directory, "a.log"), "2");
    expect(hash(directory)).toBe(before);
  });

  test("a missing context or Dockerfile is reported", async () => {
    const directory = temporaryDirectory();
    expect(await failureOf(() => hash(join(directory, "gone")))).toMatch(
      /build context .*gone does not exist; set images\.builds/,
    );
    expect(await failureOf(() => hash(directory))).toMatch(/Dockerfile does not exist; create it/);
  });
});
