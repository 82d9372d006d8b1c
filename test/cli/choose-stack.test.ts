import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { chooseStack, refuseAmbiguous } from "../../src/cli/options/choose-stack.ts";
import { readOptions } from "../../src/cli/options/options.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";
import { createRun } from "../../src/cli/create-run.ts";

afterEach(() => void vi.unstubAllEnvs());

function projectWith(stacks: readonly string[]): string {
  const root = temporaryDirectory();
  for (const name of ["Pulumi.yaml", ...stacks.map((stack) => `Pulumi.${stack}.yaml`)])
    writeFileSync(join(root, name), "");
  return root;
}

test.each([
  [{ stack: "a" }, "b", ["c"], "a"],
  [{}, "b", ["c"], "b"],
  [{}, "", ["c"], "c"],
  [{}, "", ["c", "dev"], "dev"],
  [{ "config-file": "other.yaml" }, "", ["c"], "dev"],
])("with %j, PULUMI_STACK=%s and the files %j, the stack is %s", (given, variable, stacks, expected) => {
  vi.stubEnv("PULUMI_STACK", variable);
  expect(chooseStack(given, projectWith(stacks)).name).toBe(expected);
});

test("several stacks without dev need a choice", () => {
  expect(() => refuseAmbiguous("dev", projectWith(["prod", "shop"]))).toThrow(
    "no stack is selected; add --stack prod or shop, or set PULUMI_STACK",
  );
});

function firstLine(...argv: string[]): string | undefined {
  const lines: string[] = [];
  createRun(readOptions("up", argv), undefined, (line) => lines.push(line));
  return lines[0];
}

test("the first line names the stack and its cluster", () => {
  expect(firstLine("--stack", "dev", "--context", "kind-x")).toBe("stack dev on context kind-x");
  vi.stubEnv("PULUMI_STACK", "acme/shop/prod");
  expect(firstLine()).toMatch(/^stack prod \(from PULUMI_STACK\) on its own hosts/);
});

test("the default does not replace the stack that the Pulumi CLI has selected", () => {
  fakeProgram("pulumi", "echo acme/prod");
  vi.stubEnv("PULUMI_BACKEND_URL", "file:///state");
  expect(() => firstLine()).toThrow(/^the default stack is dev, but pulumi stack select has selected acme\/prod; add/);
  for (const argv of [
    ["--stack", "dev"],
    ["--engine", "direct"],
  ])
    expect(firstLine(...argv)).toMatch(/^stack dev/);
  fakeProgram("pulumi", "echo acme/dev");
  expect(firstLine()).toMatch(/^stack dev/);
});
