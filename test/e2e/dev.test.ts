import { spawn } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { appUrl, editedDev, eventually, readStart, setPath, succeed } from "./support/quorum.ts";
import { projectRoot } from "../../src/system/paths.ts";

const copy = mkdtempSync(join(tmpdir(), "quorum-app-"));

afterAll(async () => {
  rmSync(copy, { recursive: true });
  // Otherwise the next story deletes the stack.
  if (readStart().wasRunning) await succeed(["up"]);
}, 300_000);

test("npx quorum dev deploys a changed line automatically, survives a failed build, and exits on Ctrl-C", async () => {
  cpSync(join(projectRoot, "app"), copy, { recursive: true, filter: (path) => !path.includes("node_modules") });
  const edited = editedDev("dev", (config) => setPath(config, ["quorum:images", "builds", "app", "context"], copy));
  const child = spawn("node", [join(projectRoot, "src/cli/launch.js"), "dev", "--config-file", edited], {
    cwd: projectRoot,
  });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (text: Buffer) => (output += text.toString()));
  const ended = new Promise((resolve) => child.on("exit", resolve));
  const hears = (words: RegExp) =>
    eventually(String(words), 300, () => Promise.resolve(words.exec(output) ?? undefined)).catch((error: unknown) => {
      throw new Error(output, { cause: error });
    });
  const page = async () => (await fetch(appUrl)).text();
  try {
    await hears(/watching .*quorum-app/);
    const file = join(copy, "src", "index-page.ts");
    const code = readFileSync(file, "utf8");
    const marked = (mark: string) => writeFileSync(file, code.replace("<title>", `<title>${mark} `));
    // The registry outlives a run, and no earlier one may have built this content.
    writeFileSync(file, `this is no code (${Date.now()}`);
    await hears(/building .* failed[^]*waiting for the next change/);
    marked("changed");
    const [line] = await hears(/metricsdemo.*: the change is running after [\d.]+ s/);
    console.log(line);
    await hears(/^metricsdemo\S* +\| /m);
    await eventually("the changed page", 30, async () => (await page()).includes("<title>changed ") || undefined);
  } finally {
    child.kill("SIGINT");
  }
  expect(await ended, output).toBe(0);
}, 900_000);
