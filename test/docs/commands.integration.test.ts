import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { shownCommands } from "./commands.ts";
import { packageRoot } from "../../src/system/paths.ts";
import { runCommand } from "../support/commands/run-command.ts";

const shown = shownCommands(packageRoot);

describe("commands that need no cluster run as documented", () => {
  let directory: string;
  beforeAll(() => void (directory = mkdtempSync(join(tmpdir(), "commands-"))));
  afterAll(() => rmSync(directory, { recursive: true, force: true }));
  const words = (line: string) =>
    line
      .replace(/^npx quorum /, "")
      .replace(/--(out|bundle) \S+/, `--$1 ${join(directory, "out")}`)
      .split(" ");
  const cheap = [
    ...new Set(
      shown.map(({ line }) => line).filter((line) => /^npx quorum (render|plan) --stack prod(?! --for)/.test(line)),
    ),
  ];

  it.each(cheap)("runs %s", async (line) => {
    rmSync(join(directory, "out"), { recursive: true, force: true });
    const ended = await runCommand(words(line));
    expect(ended.stderr + ended.stdout).not.toMatch(/^quorum: /m);
    expect(ended.code).toBe(0);
    if (/--(out|bundle) /.test(line)) expect(readdirSync(join(directory, "out")).length).toBeGreaterThan(3);
  });
});
