import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { collector, criLine, RunningAgent } from "./running-agent.ts";
import { hangMillis } from "../../support/hang-timeout.ts";
import { isMissing } from "../../support/missing-program.ts";

const escapes: Readonly<Record<string, string>> = { n: "\n", t: "\t", e: "\u001b", "\\": "\\" };

/** Log entries of common programs, with their level. */
const entries = readFileSync(join(import.meta.dirname, "log-lines.tsv"), "utf8")
  .split("\n")
  .filter((line) => line !== "" && !line.startsWith("#"))
  .map((line) => {
    const [program = "", level = "", text = ""] = line.split("\t");
    return { program, level, text: text.replaceAll(/\\(.)/g, (whole, name: string) => escapes[name] ?? whole) };
  });

const container = (pod: string) => `pods/apps_${pod}_2a1b3a5b-29fe-4e55-8a9b-6851b4602554/web/0.log`;
const written = (text: string) => text.split("\n").map((line) => criLine(line));

describe.skipIf(isMissing(collector))("log entries of common programs", () => {
  let agent: RunningAgent;
  const recordsOf = (pod: string) => agent.arrived.filter(({ labels }) => labels["pod"] === pod);

  beforeAll(async () => {
    agent = new RunningAgent();
    for (const [index, { text }] of entries.entries()) agent.write(container(`p${index}`), written(text).join(""));
    await agent.start();
    await vi.waitFor(() => {
      for (const [index, { text }] of entries.entries()) {
        const last =
          text
            .trimEnd()
            .split("\n")
            .at(-1)
            ?.replaceAll(/\u001b\[[\d;]*m/g, "") ?? "";
        expect(recordsOf(`p${index}`).at(-1)?.text.endsWith(last), text).toBe(true);
      }
    }, hangMillis);
  });
  afterAll(() => agent.end());

  test.each(entries.map((entry, index) => ({ ...entry, index })))("$program: $level", ({ index, level, text }) => {
    const records = recordsOf(`p${index}`);
    expect(records.map(({ fields }) => fields["level"]).find((one) => one !== undefined) ?? "-").toBe(level);
    // Only colors and empty lines are missing.
    const kept = text.replaceAll(/\u001b\[[\d;]*m/g, "").replaceAll(/\n(?=\n)/g, "");
    expect(records.map((record) => record.text).join("\n")).toBe(kept);
  });
});
