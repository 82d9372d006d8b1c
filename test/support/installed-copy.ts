import { chmodSync, cpSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll } from "vitest";
import { stringify } from "yaml";
import { packageRoot } from "../../src/system/paths.ts";
import { type ProcessResult, runProcess } from "../../src/system/process.ts";
import { ensureInstalled } from "./commands/compile.ts";
import { installedRoot } from "./commands/modules.ts";
import { runCommand } from "./commands/run-command.ts";
import { temporaryWorkspace } from "./temporary-files.ts";

type Sections = Readonly<Record<string, unknown>>;

/** What a command has printed on both streams, and the new clone in which it ran. */
export interface CommandRun {
  readonly code: number;
  readonly text: string;
  readonly root: string;
}

/** Runs a command of quorum in a new clone with these files. A mapping is the sections of a stack file, without their prefix. */
export type RunInClone = (
  line: string,
  files: Readonly<Record<string, string | Sections>>,
  env?: Readonly<Record<string, string>>,
  /** Runs instead of the command line, in a process of its own. */
  script?: string,
) => Promise<CommandRun>;

/** Runs commands in the test's process. Programs and scripts get quorum's modules from the global `requireQuorum`. */
export function installedCopy(): RunInClone {
  return inClones(installedRoot, async (args, options, script) => {
    if (script === undefined) return runCommand(args, { ...options, root: installedRoot });
    await ensureInstalled();
    const preload = join(import.meta.dirname, "commands/own-process.ts");
    // Node would spend a tenth of its start on collections while its heap grows.
    return runProcess(process.execPath, ["--min-semi-space-size=32", "--import", preload, script, ...args], options);
  });
}

/** Runs each command in a new process, which takes seconds, from a copy of the sources: for tests in which Node or Pulumi must load them. */
export function sourceCopy(): RunInClone {
  const installed = mkdtempSync(join(tmpdir(), "quorum-installed-"));
  beforeAll(() => {
    const filter = (path: string) => !path.includes("dashboards-ui");
    for (const name of ["src", "components", "policy", "data", "index.ts", "package.json"])
      cpSync(join(packageRoot, name), join(installed, name), { recursive: true, filter });
    symlinkSync(join(packageRoot, "node_modules"), join(installed, "node_modules"));
    // The launcher of a checkout would install its packages.
    writeFileSync(join(installed, "src/cli/launch.js"), 'await import("./main.ts");\n');
  });
  afterAll(() => rmSync(installed, { recursive: true }));
  return inClones(installed, (args, options, script = join(installed, "src/cli/launch.js")) =>
    runProcess(process.execPath, [script, ...args], options),
  );
}

export const projectText = (installed: string): string =>
  `name: shop\nruntime: nodejs\nmain: ${join(installed, "index.ts")}\nconfig: { quorum:owner: shop-1 }\n`;

export const stackText = (sections: Sections): string =>
  stringify({ config: Object.fromEntries(Object.entries(sections).map(([key, value]) => [`quorum:${key}`, value])) });

/** The environment of a clone that has neither a login nor a network. */
export function cloneVariables(root: string): Record<string, string> {
  const noLogin = { PULUMI_HOME: join(root, ".pulumi"), PULUMI_BACKEND_URL: "", PULUMI_ACCESS_TOKEN: "" };
  // Nothing listens there, so no public registry or chart site is asked.
  const offline = { HTTPS_PROXY: "http://127.0.0.1:1", NO_PROXY: "", no_proxy: "" };
  return { ...noLogin, ...offline, CI: "true" };
}

function inClones(
  installed: string,
  run: (
    args: string[],
    options: { cwd: string; env: Record<string, string> },
    script?: string,
  ) => Promise<ProcessResult>,
): RunInClone {
  return async (line, files, env = {}, script) => {
    const texts = Object.entries(files).map(([name, file]) => [
      name,
      typeof file === "string" ? file : stackText(file),
    ]);
    const { root } = temporaryWorkspace({
      "Pulumi.yaml": projectText(installed),
      ...(Object.fromEntries(texts) as object),
    });
    for (const name of Object.keys(files)) if (name.startsWith(".quorum/")) chmodSync(join(root, name), 0o600);
    const variables = { ...cloneVariables(root), NODE_COMPILE_CACHE: join(installed, "compiled"), ...env };
    const { code, stdout, stderr } = await run(line.split(" "), { cwd: root, env: variables }, script);
    return { code, text: stdout + stderr, root };
  };
}
