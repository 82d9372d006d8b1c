// Runs in a project of `installedCopy`, and renders each of many stack files with the same modules, to save their evaluation.
import { readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { setTimeout } from "node:timers/promises";
import type * as Renders from "../../../src/engine/session/render-program.ts";
import type * as Stacks from "../../../src/engine/stack-file/load-stack.ts";
import type * as EntryPoint from "../../../src/program/project/entry-point.ts";
import "./offline-charts.ts";

export interface Rendered {
  /** By their kinds and names. No object shows how an image is built, so the entry `builds` has that. */
  readonly objects: Readonly<Record<string, unknown>>;
  /** The warnings, or the error. */
  readonly messages: readonly string[];
}

const [input = "", output = ""] = process.argv.slice(2);
const { Stack, workspace } = requireQuorum<typeof Stacks>("src/engine/stack-file/load-stack.ts");
const { renderObjects } = requireQuorum<typeof Renders>("src/engine/session/render-program.ts");

const program = requireQuorum<typeof EntryPoint>("src/program/project/entry-point.ts").programFile(workspace);

const results: Rendered[] = [];
for (const text of JSON.parse(readFileSync(input, "utf8")) as string[]) {
  writeFileSync("example.yaml", text);
  const messages: string[] = [];
  try {
    const stack = new Stack({ stack: "dev", configFile: resolve("example.yaml") });
    const log = (line: string): void => void (line.startsWith("warning:") && messages.push(line));
    const all = await renderObjects({ config: stack.values(), program, log });
    const named = all.map(({ object }): [string, unknown] => [`${object.kind} ${object.metadata.name}`, object]);
    results.push({ objects: { ...Object.fromEntries(named), builds: stack.config().images.builds }, messages });
  } catch (error) {
    results.push({ objects: {}, messages: [(error as Error).message] });
    // The SDK repeats an error as unhandled rejections, which would fail the next render.
    await setTimeout(50);
  }
}
writeFileSync(output, JSON.stringify(results));
