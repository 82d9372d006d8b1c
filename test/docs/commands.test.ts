import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { commandsOf, shownCommands } from "./commands.ts";
import { findUsage, positionalsOf, usagesOf } from "../../src/cli/options/usages.ts";
import { packageRoot } from "../../src/system/paths.ts";
import { allCommands } from "../../tools/command-table.ts";
import { readArguments } from "../../tools/soak/arguments.ts";
import { selectByNames } from "../../tools/soak/select.ts";

const shown = shownCommands(packageRoot);
const { scripts } = JSON.parse(readFileSync(join(packageRoot, "package.json"), "utf8")) as { scripts: object };
const npmCall = /\b(?:npx quorum (?!-)|npm run (?:-s )?|npm (?=start|test))([\w:-]+)([^|&>]*)/g;

it("commands are extracted from code fences, without comments", () => {
  const text = "```sh\n# a note\nnpm run a   # says why\nb |\n  c\n```\n```yaml\nno: command\n```\n";
  expect(commandsOf("x.md", text).map(({ line }) => line)).toEqual(["npm run a", "b | c"]);
});

it.each([...new Set(shown.map(({ file }) => file))])("%s shows only commands and options that exist", (file) => {
  const calls = shown.filter((one) => one.file === file).flatMap(({ line }) => [...line.matchAll(npmCall)]);
  for (const [line, script = "", tail = ""] of calls) {
    // What follows `--` is the command that `exec` or `run` starts in a container.
    const rest = line.startsWith("npx") ? tail.replace(/ -- .*/, "") : tail;
    expect(scripts, line).toHaveProperty([script]);
    const args = rest.split(/\s+/).filter((word) => !["", "--"].includes(word));
    if (script === "test:soak") {
      const { names, vitest: unknown } = readArguments(args);
      expect(unknown, line).toEqual([]);
      expect(() => selectByNames(packageRoot, names), line).not.toThrow();
      continue;
    }
    const options = [...rest.matchAll(/ --([\w-]+)/g)].map(([, name]) => name);
    const command = allCommands[script];
    const words = positionalsOf(args);
    const usage = command && findUsage(usagesOf(script, command), words);
    if (command !== undefined) expect(usage, line).toBeDefined();
    expect(usage?.options ?? [], line).toEqual(expect.arrayContaining(options));
  }
});
