import { chmodSync, cpSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll } from "vitest";
import { stringify } from "yaml";
import { packageRoot } from "../../src/system/paths.ts";
import { runProcess } from "../../src/system/process.ts";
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
  /** Runs instead of the command line. */
  script?: string,
) => Promise<CommandRun>;

/** For the tests of a file: a copy of quorum without a Pulumi.yaml, whose commands therefore work on the project of their directory. */
export function installedCopy(): RunInClone {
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
  const project = `name: shop\nruntime: nodejs\nmain: ${join(installed, "index.ts")}\nconfig: { quorum:owner: shop-1 }\n`;
  const textOf = (sections: Sections) =>
    stringify({ config: Object.fromEntries(Object.entries(sections).map(([key, value]) => [`quorum:${key}`, value])) });
  return async (line, files, env = {}, script = join(installed, "src/cli/launch.js")) => {
    const texts = Object.entries(files).map(([name, file]) => [name, typeof file === "string" ? file : textOf(file)]);
    const { root } = temporaryWorkspace({ "Pulumi.yaml": project, ...(Object.fromEntries(texts) as object) });
    for (const name of Object.keys(files)) if (name.startsWith(".quorum/")) chmodSync(join(root, name), 0o600);
    const noLogin = { PULUMI_HOME: join(root, ".pulumi"), PULUMI_BACKEND_URL: "", PULUMI_ACCESS_TOKEN: "" };
    // Nothing listens there, so no public registry or chart site is asked.
    const offline = { HTTPS_PROXY: "http://127.0.0.1:1", NO_PROXY: "", no_proxy: "" };
    const args = [script, ...line.split(" ")];
    const { code, stdout, stderr } = await runProcess(process.execPath, args, {
      cwd: root,
      env: { ...noLogin, ...offline, CI: "true", NODE_COMPILE_CACHE: join(installed, "compiled"), ...env },
    });
    return { code, text: stdout + stderr, root };
  };
}
