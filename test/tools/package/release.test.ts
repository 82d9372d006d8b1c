import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { createRelease, planRelease } from "../../../tools/package/release.ts";
import { buildVersion } from "../../../tools/package/version.ts";
import { run } from "../../../src/system/run.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

const author = ["-c", "user.name=Test", "-c", "user.email=test@example.com"];

function build() {
  const directory = temporaryDirectory();
  writeFileSync(join(directory, "built.js"), "");
  return Promise.resolve(directory);
}

async function repository() {
  const root = temporaryDirectory();
  const git = (...args: string[]) => run("git", [...author, ...args], { cwd: root });
  const commit = (message: string) => git("commit", "--quiet", "--allow-empty", "--message", message);
  await git("init", "--quiet");
  for (const [name, value] of [author[1], author[3]].map((one = "") => one.split("=")))
    await git("config", name ?? "", value ?? "");
  const manifest = { name: "quorum", version: "0.1.0" };
  writeFileSync(join(root, "package.json"), JSON.stringify(manifest, null, 2));
  writeFileSync(join(root, "package-lock.json"), JSON.stringify({ ...manifest, packages: { "": manifest } }, null, 2));
  await git("add", ".");
  await commit("chore: begin");
  return { root, git, commit };
}

test("a release bumps the version according to its commits, and its tag has the notes and the built package", async () => {
  const { root, git, commit } = await repository();
  await commit("fix(mesh): log only failed requests");
  await commit("feat(library): accept outputs");
  await commit("docs: describe releases");
  const first = await planRelease(root);
  expect(first.version).toBe("0.2.0");
  await createRelease(root, first, build);
  expect(await git("tag", "--list", "--format=%(contents)", "v0.2.0")).toBe(
    "v0.2.0\n\n## Features\n\n- library: accept outputs\n\n## Fixes\n\n- mesh: log only failed requests\n\n",
  );
  for (const file of ["package.json", "package-lock.json"])
    expect(readFileSync(join(root, file), "utf8")).not.toContain("0.1.0");
  expect(await git("status", "--porcelain")).toBe("");
  expect(await git("ls-tree", "-r", "--name-only", "v0.2.0")).toBe("built.js\n");

  await commit("fix: keep the order");
  expect(await planRelease(root)).toEqual({ version: "0.2.1", notes: "## Fixes\n\n- keep the order\n" });
});

test("the manual and its copy in the package install the new release; a failed build leaves it as it was", async () => {
  const { root, git, commit } = await repository();
  const page = (version: string) => `npm i quorum-${version}.tgz\nnpm i github:you/quorum#v${version}\nFrom 0.1.0\n`;
  writeFileSync(join(root, "README.md"), page("0.1.0"));
  await git("add", ".");
  await commit("fix: one");
  const planned = await planRelease(root);
  await expect(createRelease(root, planned, () => Promise.reject(new Error("no build")))).rejects.toThrow("no build");
  expect(await git("status", "--porcelain")).toBe("");
  await expect(createRelease(root, planned, () => Promise.resolve(join(root, "missing")))).rejects.toThrow("git");
  expect(await git("status", "--porcelain")).toBe("");

  await createRelease(root, planned, async () => {
    const directory = await build();
    copyFileSync(join(root, "README.md"), join(directory, "README.md"));
    return directory;
  });
  for (const revision of ["HEAD", "v0.1.1"]) expect(await git("show", `${revision}:README.md`)).toBe(page("0.1.1"));
});

test("a package that is built between releases sorts after the last release and before the next", async () => {
  const { root, commit } = await repository();
  await createRelease(root, { version: "0.2.0", notes: "" }, build);
  expect(await buildVersion(root, "0.2.0")).toBe("0.2.0");
  await commit("feat: more");
  expect(await buildVersion(root, "0.2.0")).toMatch(/^0\.2\.1-dev\.\d{14}$/);
});

test("a clone that pulled a release, and so lacks its tag, builds that version and continues from it", async () => {
  const { root, commit } = await repository();
  await commit("feat: before");
  const clone = temporaryDirectory();
  await run("git", ["clone", "--quiet", root, clone]);
  const pull = () => run("git", ["pull", "--quiet", "--ff-only"], { cwd: clone });
  await createRelease(root, await planRelease(root), build);
  await pull();
  expect(await run("git", ["tag"], { cwd: clone })).toBe("");
  expect(await buildVersion(clone, "0.2.0")).toBe("0.2.0");
  await commit("fix: after");
  await pull();
  expect(await planRelease(clone)).toEqual({ version: "0.2.1", notes: "## Fixes\n\n- after\n" });
});

test("a release is rejected if its tag exists", async () => {
  const { root, git } = await repository();
  await git("tag", "v0.2.0");
  await expect(createRelease(root, { version: "0.2.0", notes: "" }, build)).rejects.toThrow("the tag v0.2.0 exists");
  expect(await git("log", "--format=%s")).toBe("chore: begin\n");
});

test("a release is rejected with uncommitted changes", async () => {
  const { root } = await repository();
  writeFileSync(join(root, "package.json"), "{}");
  await expect(createRelease(root, { version: "0.2.0", notes: "" }, build)).rejects.toThrow(
    "there are uncommitted changes",
  );
});
