import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { stringify } from "yaml";
import { runProcess } from "../../../src/system/process.ts";
import { OwnStack } from "../../e2e/support/own-stack.ts";
import { kubectl, pods, succeed, verbose } from "../../e2e/support/quorum.ts";
import { projectRoot } from "../../../src/system/paths.ts";

/** Files of a checkout that are not copied: they are generated, or belong to a running stack. */
const notCopied = /^(\.git|\.quorum|(.*\/)?node_modules|coverage|dist)$/;
/** Another team's fork of this project. */
const fork = mkdtempSync(join(tmpdir(), "team-"));
const uids = async () => (await pods()).map(({ uid }) => uid).sort();
let before: string[];

async function inFork(...args: string[]): Promise<string> {
  const ended = await runProcess("node", [join(fork, "src/cli/launch.js"), ...verbose(args)], { cwd: fork });
  if (ended.code !== 0) throw new Error(`${args.join(" ")} ended with ${ended.code}\n${ended.stdout}\n${ended.stderr}`);
  return ended.stdout;
}

beforeAll(async () => {
  cpSync(projectRoot, fork, { recursive: true, filter: (source) => !notCopied.test(relative(projectRoot, source)) });
  symlinkSync(join(projectRoot, "node_modules"), join(fork, "node_modules"));
  writeFileSync(join(fork, "Pulumi.yaml"), "name: quorum\nruntime:\n  name: nodejs\n");
  const stack = new OwnStack("team");
  // Without images to build, a fork needs no Docker daemon.
  const images = { ...stack.images, builds: {} };
  writeFileSync(join(fork, "Pulumi.dev.yaml"), stringify({ config: stack.sections({ images }) }));
  before = await uids();
});
afterAll(() => rmSync(fork, { recursive: true, force: true }));

describe("a fork with its own stack dev on the same cluster", () => {
  test("creates its objects, and neither stack plans to remove the other's", async () => {
    expect(await inFork("up")).toMatch(/\d+ created, 0 changed, 0 deleted/);
    expect(readFileSync(join(fork, "Pulumi.yaml"), "utf8")).toMatch(/^config:\n {2}quorum:owner: team-/m);
    expect((await succeed(["preview"])).stdout).toMatch(/0 to be created, 0 to be changed, 0 to be deleted/);
    expect(await inFork("preview")).toMatch(/0 to be created, 0 to be changed, 0 to be deleted/);
  });

  test("deletes only its own objects", async () => {
    expect(await inFork("down")).toMatch(/\d+ deleted, 0 kept/);
    expect(await kubectl(["get", "namespaces", "--output", "name"])).not.toContain("team-apps");
    expect((await succeed(["preview"])).stdout).toMatch(/0 to be created, 0 to be changed, 0 to be deleted/);
    expect(await uids()).toEqual(before);
  });
});
