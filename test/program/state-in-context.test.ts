import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { stateInContext } from "../../src/program/state-in-context.ts";
import { temporaryDirectory, temporaryWorkspace } from "../support/temporary-files.ts";
import { runProgram } from "../support/run-program.ts";
import { runnableSections } from "../support/stack-sections.ts";

const ignoring = (text: string) => ({ ".dockerignore": `/.quorum\n${text}` });

test.each<[string, Record<string, string>, string | undefined]>([
  ["no rule, before the directory exists", ignoring(""), "deploy/.quorum/"],
  ["a rule for some of its files", ignoring("**/*.yaml\n**/*.kubeconfig"), "deploy/.quorum/"],
  ["a later exception", ignoring("**/.quorum\n!**/*.yaml"), "deploy/.quorum/"],
  [
    "an exception for a file that exists",
    { ...ignoring("deploy\n!**/*.crt"), "deploy/.quorum/ca.crt": "" },
    "deploy/.quorum/",
  ],
  [
    "rules of the Dockerfile",
    { ...ignoring("**/.quorum"), "Dockerfile.dockerignore": ".quorum" },
    "Dockerfile.dockerignore",
  ],
  ["another project", { ...ignoring("deploy"), "other/.quorum/passphrase": "" }, "other/.quorum/"],
  ["the suggested line", ignoring("!**/*.yaml\n**/.quorum"), undefined],
  ["a rule for the project", ignoring("deploy"), undefined],
  ["a list of what is included", ignoring("*\n!src\n!package.json"), undefined],
])("a context above the state directory, with %s", (_, files, named) => {
  const { root } = temporaryWorkspace(files);
  const link = join(temporaryDirectory(), "link");
  symlinkSync(root, link);
  for (const context of [root, link]) {
    const problem = stateInContext({ context, dockerfile: join(context, "Dockerfile") }, join(root, "deploy/.quorum"));
    expect(problem).toEqual(named === undefined ? undefined : expect.stringContaining(named));
  }
});

test.each([true, false])(
  "the program stops under every engine (preview: %s), unless a digest is set",
  async (preview) => {
    const sections = runnableSections("dev");
    const run = (app: object) =>
      runProgram({ ...sections, images: { ...sections["images"], builds: { app } } }, { preview });
    const app = { context: ".", dockerfile: "app/Dockerfile" };
    await expect(run(app)).rejects.toThrow(
      /quorum:images.builds.app.context is ".", but .* includes .quorum\/.*\*\*\/.quorum/,
    );
    await run({ ...app, digest: `sha256:${"a".repeat(64)}` });
  },
);
