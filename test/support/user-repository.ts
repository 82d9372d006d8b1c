import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { type ProcessOptions, type ProcessResult, runProcess } from "../../src/system/process.ts";

/** A small app that knows nothing of quorum. It answers with a greeting and its variables `DB_…`. */
export const smallApp = (text: string, port: number): Record<string, string> => ({
  "server.cjs": `const { DB_HOST = "", DB_PASSWORD = "" } = process.env;
require("http").createServer((_, response) => response.end(\`${text} \${DB_HOST} \${DB_PASSWORD}\`.trim())).listen(${port});
process.on("SIGTERM", () => process.exit());
`,
  Dockerfile: `FROM node:24-slim\nWORKDIR /app\nCOPY . .\nUSER 1000\nEXPOSE ${port}\nCMD ["node", "server.cjs"]\n`,
});

/** A PATH without the checkout's pinned Node and tools. */
export const usersPath = (path = process.env["PATH"] ?? ""): string =>
  path
    .split(delimiter)
    .filter((directory) => !directory.includes("node_modules"))
    .join(delimiter);

/** A Git repository outside the checkout, whose commands run with the machine's own Node. */
export class UserRepository {
  readonly directory: string;
  /** More variables for its commands. */
  env: Record<string, string | undefined> = {};

  /** @param parent the directory that has the repository, and that `remove` deletes; by default a new one */
  constructor(name: string, files: Readonly<Record<string, string>> = {}, parent?: string) {
    this.directory = join(parent ?? realpathSync(mkdtempSync(join(tmpdir(), "user-"))), name);
    mkdirSync(this.directory, { recursive: true });
    this.write(files);
  }

  write(files: Readonly<Record<string, string>>): void {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(this.directory, name)), { recursive: true });
      writeFileSync(join(this.directory, name), text);
    }
  }

  read(name: string): string {
    return readFileSync(join(this.directory, name), "utf8");
  }

  /** Runs a line as a user types it. */
  tryShell(line: string, options: ProcessOptions = {}): Promise<ProcessResult> {
    // `npm test` describes the checkout in these.
    const ofCheckout =
      /^(npm_(package|lifecycle)_.*|npm_config_(local_prefix|allow_scripts)|INIT_CWD|NODE_COMPILE_CACHE|QUORUM_MAY_COMPILE)$/;
    const unset = Object.keys(process.env).filter((name) => ofCheckout.test(name));
    const identity = ["AUTHOR", "COMMITTER"].flatMap((role) => [
      [`GIT_${role}_NAME`, "Test"],
      [`GIT_${role}_EMAIL`, "test@example.com"],
    ]);
    const env = {
      ...Object.fromEntries([...unset.map((name) => [name, undefined]), ...identity]),
      ...{ NO_COLOR: "1", npm_config_prefer_offline: "true", npm_config_audit: "false" },
      ...this.env,
      PATH: usersPath(this.env["PATH"]),
    } as Record<string, string | undefined>;
    return runProcess("bash", ["-eo", "pipefail", "-c", line], { ...options, cwd: this.directory, env });
  }

  /** @returns its standard output @throws if it fails */
  async shell(line: string): Promise<string> {
    const { code, stdout, stderr } = await this.tryShell(line);
    if (code !== 0) throw new Error(`${line} ended with ${code}\n${stdout}\n${stderr}`);
    return stdout;
  }

  /** Runs lines on its owner's machine. */
  typed(lines: string): Promise<string> {
    return this.shell(lines);
  }

  /** Like `typed`, but also logs the lines with their duration and output. @returns both of their output streams */
  async shown(lines: string): Promise<string> {
    const began = performance.now();
    const output = await this.typed(`exec 2>&1\n${lines}`);
    console.log(`$ ${lines} (${((performance.now() - began) / 1000).toFixed(0)} s)\n${output}`);
    return output;
  }

  remove(): void {
    rmSync(dirname(this.directory), { recursive: true, force: true });
  }
}
