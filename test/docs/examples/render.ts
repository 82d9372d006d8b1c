// Runs in a project of `installedCopy`. It does for each example what `quorum policy` does, with the same modules, to save their evaluation.
import { readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { setTimeout } from "node:timers/promises";
import type * as Policy from "../../../src/engine/session/enforce-policy.ts";
import type * as Stacks from "../../../src/engine/stack-file/load-stack.ts";
import "./offline-charts.ts";
import type { Example } from "./blocks.ts";

const [input = "", output = ""] = process.argv.slice(2);
const { Stack } = requireQuorum<typeof Stacks>("src/engine/stack-file/load-stack.ts");
const policy = requireQuorum<typeof Policy>("src/engine/session/enforce-policy.ts");

const ignore = (): void => undefined;
const problems: string[] = [];
for (const { location, files, sections } of JSON.parse(readFileSync(input, "utf8")) as Example[]) {
  for (const [name, text] of Object.entries(files)) writeFileSync(name, text);
  try {
    const stack = new Stack({
      stack: "quorum:ephemeral" in sections ? "pr-12" : "dev",
      configFile: resolve("example.yaml"),
    });
    policy.enforce(await policy.evaluateRender(stack, ignore), ignore);
  } catch (error) {
    problems.push(`${location}: ${(error as Error).message}`);
    // The SDK repeats an error as unhandled rejections, which would fail the next example.
    await setTimeout(50);
  }
}
writeFileSync(output, JSON.stringify(problems));
