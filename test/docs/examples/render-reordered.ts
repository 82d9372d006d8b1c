// Runs in a project of `installedCopy`, and renders each stack with sorted and with reversed keys.
import { readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { setTimeout } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import type * as Layers from "../../../src/config/extends.ts";
import type * as Renders from "../../../src/engine/session/render-program.ts";
import type * as Stacks from "../../../src/engine/stack-file/load-stack.ts";
import { isMapping, withSortedKeys } from "../../../src/plan/util/values.ts";
import type * as EntryPoint from "../../../src/program/project/entry-point.ts";
import "./offline-charts.ts";

export interface Reordered {
  readonly location: string;
  readonly stack: string;
  readonly file: string;
  readonly edition: number;
  /** What its program adds. */
  readonly added?: Readonly<Record<string, unknown>> | undefined;
  /** Written first. */
  readonly files?: Readonly<Record<string, string>>;
}

const [input = "", output = ""] = process.argv.slice(2);
const { Stack, workspace } = requireQuorum<typeof Stacks>("src/engine/stack-file/load-stack.ts");
const { renderObjects } = requireQuorum<typeof Renders>("src/engine/session/render-program.ts");
const { mergeLayers } = requireQuorum<typeof Layers>("src/config/extends.ts");
const program = requireQuorum<typeof EntryPoint>("src/program/project/entry-point.ts").programFile(workspace);

function reversed<Value>(value: Value): Value {
  if (Array.isArray(value)) return value.map(reversed) as Value;
  if (!isMapping(value)) return value;
  const entries = Object.entries(value).map(([key, item]) => [key, reversed(item)]);
  return Object.fromEntries(entries.reverse()) as Value;
}

async function render({ stack, file, edition, added = {} }: Reordered, order: <Value>(value: Value) => Value) {
  const rewrite = (sections: Readonly<Record<string, unknown>>) =>
    order(withSortedKeys(mergeLayers([sections, added, { "quorum:edition": edition }])));
  const config = new Stack({ stack, configFile: resolve(file), rewrite }).values();
  const all = await renderObjects({ config, program, log: () => undefined });
  return new Map(all.map(({ object, urn }) => [urn, object]));
}

const problems: string[] = [];
for (const each of JSON.parse(readFileSync(input, "utf8")) as Reordered[]) {
  for (const [name, text] of Object.entries(each.files ?? {})) writeFileSync(name, text);
  try {
    const [first, second] = [await render(each, (value) => value), await render(each, reversed)];
    for (const [urn, { kind, metadata }] of new Map([...first, ...second]))
      if (!isDeepStrictEqual(first.get(urn), second.get(urn)))
        problems.push(`${each.location}: ${kind} ${metadata.name}`);
  } catch (error) {
    problems.push(`${each.location}: ${(error as Error).message}`);
    // The SDK repeats an error as unhandled rejections, which would fail the next render.
    await setTimeout(50);
  }
}
writeFileSync(output, JSON.stringify(problems));
