import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { describe, expect, test } from "vitest";
import { diff } from "../../../src/cli/commands/diff.ts";
import { parseConfig } from "../../../src/config/parse.ts";
import { compareBuilds } from "../../../src/cli/diff/build-facts.ts";
import { stackSections } from "../../support/stack-sections.ts";
import { linkOutside, withRevision } from "../../../src/cli/diff/base.ts";
import { renderCheckout } from "../../../src/cli/diff/render-checkout.ts";
import { readRendered } from "../../../src/cli/diff/rendered.ts";
import { failureOf } from "../../support/failure.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import { runCommand } from "../../support/commands/run-command.ts";

const quorum = (...args: string[]) => runCommand(args);
const leftOver = () => readdirSync(tmpdir()).filter((name) => name.startsWith("quorum-diff-"));

/** A repository with one commit of the given files. */
function repository(files: Readonly<Record<string, string>>): string {
  const directory = temporaryDirectory();
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(join(directory, name, ".."), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  const git = (...args: string[]) =>
    execFileSync("git", ["-c", "user.name=t", "-c", "user.email=t@example.com", ...args], { cwd: directory });
  git("init", "--quiet");
  git("add", ".");
  git("commit", "--quiet", "--message", "first");
  return directory;
}

/** Fake launcher of another commit: records its arguments, and renders one object of that commit. */
const launcher = `import { mkdirSync, writeFileSync, existsSync } from "node:fs";
const out = process.argv[process.argv.indexOf("--out") + 1];
mkdirSync(out, { recursive: true });
writeFileSync(out + "/.quorum-render", JSON.stringify({ stack: "dev", files: ["1.yaml"] }));
writeFileSync(out + "/1.yaml", "apiVersion: v1\\nkind: ConfigMap\\nmetadata:\\n  name: " + (existsSync("node_modules/mark") ? "shared" : "own") + "\\n");
`;

describe("the base", () => {
  test("is rendered by its own code in a temporary directory", async () => {
    const directory = repository({ "package.json": '{"type":"module"}', "src/cli/launch.js": launcher });
    writeFileSync(join(directory, "src/cli/launch.js"), "process.exit(9)");
    const out = join(temporaryDirectory(), "out");
    let place = "";
    await withRevision(directory, "HEAD", async (checkout) => {
      place = checkout.directory;
      expect(checkout.commit).toMatch(/^[0-9a-f]{40}$/);
      await renderCheckout(checkout, { root: directory, stack: "dev", out, log: () => undefined });
    });
    expect(existsSync(place)).toBe(false);
    expect([...readRendered(out, "--base").objects.keys()]).toEqual(["/ConfigMap||own"]);
    expect(
      execFileSync("git", ["worktree", "list"], { cwd: directory, encoding: "utf8" }).trim().split("\n"),
    ).toHaveLength(1);
  });

  test("shares this checkout's packages only if both lock files and the installation match", async () => {
    const lock = '{"lockfileVersion":3}';
    const directory = repository({
      "package.json": '{"type":"module"}',
      "package-lock.json": lock,
      "src/cli/launch.js": launcher,
      ".gitignore": "node_modules",
    });
    mkdirSync(join(directory, "node_modules"));
    writeFileSync(join(directory, "node_modules/mark"), "");
    const nameWith = async (stamp: string) => {
      writeFileSync(join(directory, "node_modules/.quorum-lock"), stamp);
      const out = join(temporaryDirectory(), "out");
      await withRevision(directory, "HEAD", (checkout) =>
        renderCheckout(checkout, { root: directory, stack: "dev", out, log: () => undefined }),
      );
      return [...readRendered(out, "--base").objects.keys()][0];
    };
    const { createHash } = await import("node:crypto");
    expect(await nameWith(createHash("sha256").update(lock).digest("hex"))).toBe("/ConfigMap||shared");
    expect(await nameWith("another")).toBe("/ConfigMap||own");
    // Removing the copy keeps the packages that it only linked to.
    expect(existsSync(join(directory, "node_modules/mark"))).toBe(true);
  });

  test.each([
    [
      "does not render",
      { "src/cli/launch.js": 'console.error("quorum: it is broken"); process.exit(1)' },
      /^stack dev does not render as of [0-9a-f]{10}, so there is nothing to compare with; .*Its output:\n {2}quorum: it is broken$/s,
    ],
    [
      "has no render",
      { "a.txt": "" },
      /^--base is [0-9a-f]{10}, but that commit has no lock file with quorum's version/,
    ],
  ])("that %s fails with one clear error, and leaves nothing behind", async (_, files, message) => {
    const directory = repository(files);
    const before = leftOver();
    const render = () =>
      withRevision(directory, "HEAD", (checkout) =>
        renderCheckout(checkout, { root: directory, stack: "dev", out: join(directory, "out"), log: () => undefined }),
      );
    expect(await failureOf(render)).toMatch(message);
    expect(leftOver()).toEqual(before);
  });

  test.each(["nowhere", "--output=x", "HEAD^9"])("%j, which is not a commit, is rejected by name", async (revision) => {
    const directory = repository({ "a.txt": "" });
    expect(await failureOf(() => withRevision(directory, revision, async () => undefined))).toContain(
      `--base is "${revision}", but it must be a commit of this repository`,
    );
  });
});

describe("a project in a directory of the repository", () => {
  const files = {
    Dockerfile: "FROM scratch\n",
    ".gitattributes": "k8s export-ignore\n",
    ".gitignore": "node_modules\n",
    "shop/Dockerfile": "FROM scratch\n",
    "shop/main.py": "1",
    "k8s/queue.yaml": "kind: Queue\n",
    "deploy/Pulumi.yaml": "",
  };
  const { app } = parseConfig(stackSections("dev")).images.builds;
  const compare = (project: string, context: string, more = {}) =>
    withRevision(project, "HEAD", ({ directory }) => {
      const builds = (changes: object) => (app === undefined ? {} : { shop: { ...app, context, ...changes } });
      return compareBuilds(builds({}), builds(more), { base: directory, head: project });
    });

  test.each(["..", "../shop"])("reports the changes of the build context %s, and only those", async (context) => {
    const top = repository(files);
    const project = join(top, "deploy");
    mkdirSync(join(project, "node_modules"));
    writeFileSync(join(project, "node_modules/index.js"), "");
    expect(await compare(project, context)).toEqual({ builds: [], notes: [] });
    expect((await compare(project, context, { target: "test" })).builds).toMatchObject([{ what: "shop" }]);
    writeFileSync(join(top, "shop/new.py"), "");
    expect(await compare(project, context)).toEqual({
      builds: [],
      notes: [`The build context ${context} of image shop has untracked files or a submodule, which are not compared.`],
    });
    writeFileSync(join(top, "shop/main.py"), "2");
    expect((await compare(project, context)).builds).toMatchObject([{ what: "shop" }]);
  });

  test("has the base's version of every file of the repository, and today's of those outside it", async () => {
    const top = repository(files);
    const [project, beside] = [join(top, "deploy"), repository({ Dockerfile: "FROM beside\n" })];
    const outside = relative(project, beside);
    writeFileSync(join(top, "k8s/queue.yaml"), "changed");
    await withRevision(project, "HEAD", async (checkout) => {
      expect(await linkOutside(project, checkout, ["../k8s", outside, "../../missing", "text"])).toEqual([outside]);
      const read = (path: string) => readFileSync(join(checkout.directory, path), "utf8");
      expect([read("../k8s/queue.yaml"), read(`${outside}/Dockerfile`)]).toEqual(["kind: Queue\n", "FROM beside\n"]);
    });
    expect(existsSync(join(beside, "Dockerfile"))).toBe(true);
    expect(await compare(project, outside)).toEqual({
      builds: [],
      notes: [expect.stringContaining("is not compared, as it or its Dockerfile is not in this Git repository")],
    });
  });
});

describe("npx quorum diff", () => {
  test("reports a stack that the base does not have as entirely new", async () => {
    const directory = temporaryDirectory();
    const edited = join(directory, "Pulumi.fresh.yaml");
    cpSync(join(packageRoot, "Pulumi.prod.yaml"), edited);
    const shown = await quorum("diff", "--stack", "fresh", "--base", "HEAD", "--config-file", edited);
    expect(shown.stdout).toMatch(/## Stack `fresh`: \d+ added/);
    expect(shown.stdout).toContain("The stack is new: HEAD has no Pulumi.fresh.yaml");
    expect(shown.stdout).toContain("**Control plane**: is new: quorum 2, tolerates the failure of 1");
    expect(shown.stdout.length).toBeLessThanOrEqual(65_536);
  });

  test.each<[string[], RegExp]>([
    [[], /diff needs --base REV, the revision to compare with, or --base-dir DIR/],
    [
      ["--base", "no-such-revision"],
      /^--base is "no-such-revision", but it must be a commit of this repository[^\n]*$/,
    ],
    [
      ["--base-dir", "/nonexistent"],
      /--base-dir is "\/nonexistent", but it must be a directory that `npx quorum render` has written/,
    ],
    [["--base", "HEAD", "--head-dir", "x"], /--head-dir has only manifests; set the stack file/],
  ])("%j is rejected", async (args, message) => {
    expect(await failureOf(() => diff(["--stack", "prod", ...args]))).toMatch(message);
  });

  test("a symlink in an untrusted directory is not followed", () => {
    const directory = temporaryDirectory();
    writeFileSync(join(directory, ".quorum-render"), "{}");
    symlinkSync("/etc/hostname", join(directory, "1.yaml"));
    expect(readRendered(directory, "--head-dir").objects.size).toBe(0);
  });
});

test("a change that strands a volume is reported, and fails unless it is allowed", async () => {
  const directory = temporaryDirectory();
  const db = { image: "postgres:18", volumes: { data: { mountPath: "/var/lib/postgresql", storageGiB: 1 } } };
  const stackWith = (name: string, more: object = {}) => {
    const config = {
      ...more,
      "quorum:platform": "shared",
      "quorum:controlPlane": { mode: "existing", context: "none" },
      "quorum:images": { registry: "registry.example.com", digests: "allowed" },
      "quorum:services": { [name]: db },
    };
    writeFileSync(join(directory, `${name}.yaml`), JSON.stringify({ config }));
    return ["--stack", "shop", "--config-file", join(directory, `${name}.yaml`)];
  };
  await quorum("render", ...stackWith("db"), "--out", join(directory, "base"));
  const compare = ["diff", ...stackWith("postgres"), "--base-dir", join(directory, "base")];
  const refused = await quorum(...compare);
  expect(refused.code).toBe(3);
  expect(refused.stderr).toContain("quorum:services.postgres.volumes.data would start with the new, empty claim");
  const allowed = await quorum(...compare, "--allow-empty-volumes");
  expect(allowed.code).toBe(0);
  expect(allowed.stdout).toContain("set claimName: db-data");
  stackWith("postgres", { "quorum:allowEmptyVolumes": { "apps/db-data": "apps/postgres-data" } });
  const consented = await quorum(...compare);
  expect(consented.code).toBe(0);
  expect(consented.stdout).toMatch(/given up in the stack file\W+quorum:services.postgres.*are in apps\/db-data$/m);
  expect(consented.stdout).not.toContain("refused");
}, 240_000);
