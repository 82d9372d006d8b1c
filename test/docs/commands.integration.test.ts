import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { runProcess } from "../../src/system/process.ts";
import { shownCommands } from "./commands.ts";
import { root } from "../../src/system/paths.ts";

const shown = shownCommands(root);

describe("commands that need no cluster run as documented", () => {
  let folder: string;
  beforeAll(() => void (folder = mkdtempSync(join(tmpdir(), "commands-"))));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  const words = (line: string) =>
    line
      .replace(/^npm run (\S+) --/, "$1")
      .replace(/--(out|bundle) \S+/, `--$1 ${join(folder, "out")}`)
      .split(" ");
  const cheap = [
    ...new Set(
      shown.map(({ line }) => line).filter((line) => /^npm run (render|plan) -- --stack prod(?! --for)/.test(line)),
    ),
  ];

  it.each(cheap)("runs %s", async (line) => {
    rmSync(join(folder, "out"), { recursive: true, force: true });
    const ended = await runProcess(process.execPath, [join(root, "src/cli/main.ts"), ...words(line)], { cwd: root });
    expect(ended.stderr + ended.stdout).not.toMatch(/^quorum: /m);
    expect(ended.code).toBe(0);
    if (/--(out|bundle) /.test(line)) expect(readdirSync(join(folder, "out")).length).toBeGreaterThan(3);
  });
});
