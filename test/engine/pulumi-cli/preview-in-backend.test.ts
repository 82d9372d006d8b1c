import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { openPulumi } from "../../../src/engine/pulumi-cli/pulumi-cli.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { previewWith } from "../../support/run-engine.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";

/** A user is logged in; `stacks` are the stacks in that backend. */
async function openOn(stacks: string, looksOnly: boolean, { fullName = "dev", token = "none" } = {}) {
  const workspace = temporaryWorkspace({
    "Pulumi.yaml": "name: quorum\nruntime: nodejs\n",
    "Pulumi.dev.yaml": `config: { quorum:images: { registry: r }, quorum:token: ${token} }\n`,
  });
  const calls = join(workspace.stateDir, "calls");
  const program = fakeProgram(
    "pulumi",
    `case "$1 $2" in "config --json" | "stack export") echo '{}';; *) echo "$PULUMI_BACKEND_URL|$*" >>${calls};; esac`,
  );
  const unused = () => Promise.reject(new Error("a program without resources needs no tool"));
  const session = {
    ...{ workspace, timeoutSeconds: 1, log: () => undefined, tools: { kubectl: unused, docker: unused } },
    config: { project: "quorum", stack: "dev", values: {}, secretKeys: [] },
    program: () => Promise.resolve({}),
  };
  const lines: string[] = [];
  const cli = await openPulumi({
    ...{ program, workspace, stack: { stack: "dev" }, fullName, readOnly: looksOnly },
    backend: "user",
    isNew: stacks !== fullName,
    session: () => Promise.resolve(session),
    log: (line) => lines.push(line),
  });
  return { cli, lines, workspace, calls: () => readFileSync(calls, "utf8").trim().split("\n") };
}

test("a preview creates no stack in the user's backend: it uses a temporary local one", async () => {
  const { cli, lines, workspace, calls } = await openOn("other", true, { token: "{ secure: unset }" });
  const directory = join(workspace.stateDir, "preview");
  const here = pathToFileURL(join(directory, "state")).href;
  expect(existsSync(directory)).toBe(true);
  await previewWith(cli.deployer());
  cli[Symbol.dispose]();
  expect(calls()).toEqual([
    `${here}|stack init dev --no-select --non-interactive`,
    // A preview does not show it, so it is not required yet.
    `${here}|config set --secret --path quorum:token --stack dev --non-interactive`,
    `${here}|preview --stack dev --non-interactive`,
  ]);
  expect(lines).toEqual(["your Pulumi backend has no stack dev yet, so all of it is new; up creates it there"]);
  expect(existsSync(directory)).toBe(false);
});

test("a stack that exists in the backend is previewed there, by its full name", async () => {
  const { cli, calls } = await openOn("acme/shop/dev", true, { fullName: "acme/shop/dev" });
  await previewWith(cli.deployer(), true);
  expect(calls()).toEqual(["|preview --json --stack acme/shop/dev --non-interactive"]);
});

test("up creates the stack in the backend", async () => {
  const { calls } = await openOn("other", false, { fullName: "acme/shop/dev" });
  expect(calls()).toEqual(["|stack init acme/shop/dev --no-select --non-interactive"]);
});
