// Runs in a project of `sourceCopy`. It does for each example what `quorum policy` does, in one process, as each start costs seconds.
import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { setTimeout } from "node:timers/promises";
import { parse } from "yaml";
import type * as Policy from "../../../src/engine/session/enforce-policy.ts";
import type * as Stacks from "../../../src/engine/stack-file/load-stack.ts";
import type { Example } from "./blocks.ts";

const [input = "", output = ""] = process.argv.slice(2);
const installed = dirname((parse(readFileSync("Pulumi.yaml", "utf8")) as { main: string }).main);
// The copy must not ask chart repositories whether they respond.
writeFileSync(
  join(installed, "src/local/charts.ts"),
  "export const isServed = async () => true, istioCharts = async () => '.', certManagerModuleChart = istioCharts;",
);
const { Stack } = (await import(join(installed, "src/engine/stack-file/load-stack.ts"))) as typeof Stacks;
const policy = (await import(join(installed, "src/engine/session/enforce-policy.ts"))) as typeof Policy;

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
