/**
 * Validates, renders and checks against the policy every example of a stack file in README.md and docs/.
 *
 * A YAML block is such an example if its keys are `config` or `quorum:<section>`. With `config` and `quorum:controlPlane`, or with
 * `quorum:extends`, it is a whole file. Any other example extends `minimal` of examples/bases.yaml. A comment before the block, which
 * readers do not see, adds more, in its order:
 *
 *     <!-- example: hosts web -->                 these entries of examples/bases.yaml
 *     <!-- example: previous -->                  the page's previous example, with all that it builds on; `first` is its first one
 *     <!-- example: previous at=services.db -->   the block has only the keys below quorum:services.db
 *
 * If an example refers to a file, add it to examples/files.yaml. Every other YAML block must match `otherFormats` of examples/blocks.ts.
 * An example that is no whole file and does not concern the monitoring is rendered without it, to save time.
 * Helm is a stand-in, so the values of charts are not checked. `QUORUM_PAGES=docs/apps` selects pages by the start of their path.
 */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { packageRoot } from "../../src/system/paths.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { installedCopy } from "../support/installed-copy.ts";
import { examplesOf } from "./examples/blocks.ts";

const runInClone = installedCopy();
const read = (path: string): string => readFileSync(join(packageRoot, path), "utf8");

/** The problems of the pages' YAML blocks, each after its page and line. */
async function problemsOf(pages: Readonly<Record<string, string>>): Promise<string[]> {
  const found = Object.entries(pages).map(([page, text]) => examplesOf(page, text));
  const examples = found.flatMap((page) => page.examples);
  expect(examples.length).toBeGreaterThan(0);
  fakeProgram("helm", read("test/docs/examples/helm.sh"));
  const files = parse(read("test/docs/examples/files.yaml")) as Record<string, string>;
  const { code, text, root } = await runInClone(
    "examples.json problems.json",
    { ...files, "examples.json": JSON.stringify(examples) },
    {},
    join(import.meta.dirname, "examples/render.ts"),
  );
  expect(code, text).toBe(0);
  const failures = JSON.parse(readFileSync(join(root, "problems.json"), "utf8")) as string[];
  return [...found.flatMap((page) => page.problems), ...failures];
}

it("every example of the manual renders", async () => {
  const pages = globSync(["README.md", "docs/**/*.md"], { cwd: packageRoot })
    .filter((page) => page.startsWith(process.env["QUORUM_PAGES"] ?? ""))
    .sort();
  const problems = await problemsOf(Object.fromEntries(pages.map((page) => [page, read(page)])));
  if (problems.length > 0) expect.fail(`see the comment in test/docs/examples.test.ts\n\n${problems.join("\n\n")}`);
});

it("finds broken examples", async () => {
  const block = (text: string, language = "yaml"): string => `\`\`\`${language}\n${text}\n\`\`\`\n`;
  const problems = await problemsOf({
    fragment: block("replicas: 2"),
    language: block("quorum:platform: shared", "text"),
    base: `<!-- example: previous -->\n\n${block("quorum:platform: shared")}`,
    key: `1. In a list:\n\n${block("quorum:services: { a: { image: redis:8, replicaz: 2 } }").replaceAll(/^/gm, "   ")}`,
    valid: `<!-- example: web at=services.web -->\n\n${block("replicas: 2")}`,
    render: block("quorum:patches: { Deployment apps/none: { spec: { paused: true } } }"),
  });
  expect(problems).toEqual(
    [
      /^fragment:1: .*neither/,
      /^language:1: .*yaml/,
      /^base:3: .*previous/,
      /^key:3: .*replicaz/s,
      /^render:1: .*apps\/none/s,
    ].map((pattern): unknown => expect.stringMatching(pattern)),
  );
});
