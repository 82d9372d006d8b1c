import { appendFileSync } from "node:fs";
import { lastLines, type ProcessOptions, type ProcessResult, runProcess } from "./process.ts";

export interface RunOptions extends Pick<ProcessOptions, "cwd" | "env" | "input" | "evenIfInterrupted"> {
  /** A file that also receives the command's output. */
  readonly logFile?: string;
}

/** Runs a command to completion; resolves regardless of its exit code. */
export function tryRun(command: string, args: readonly string[], options: RunOptions = {}): Promise<ProcessResult> {
  const { logFile, ...rest } = options;
  if (logFile === undefined) return runProcess(command, args, rest);
  const log = (text: string) => {
    try {
      appendFileSync(logFile, text);
    } catch {
      // The disk is full: the command itself fails and reports that.
    }
  };
  return runProcess(command, args, { ...rest, onStdout: log, onStderr: log });
}

/** Runs a command and returns its standard output. @throws with the last lines of its output when it fails. */
export async function run(command: string, args: readonly string[], options: RunOptions = {}): Promise<string> {
  const result = await tryRun(command, args, options);
  if (result.code !== 0) {
    const output = lastLines(result.stderr || result.stdout, 15).join("\n");
    const whole = options.logFile === undefined ? "" : `\nall of it: ${options.logFile}`;
    const reason = /no space left on device/i.test(output)
      ? "the disk is full; free some space and run the command again (finished builds are kept)"
      : `it exited with code ${result.code}`;
    throw new Error(`${command} ${args.slice(0, 3).join(" ")}: ${reason}\n${output}${whole}`);
  }
  return result.stdout;
}

/** Runs Git in a directory. @returns its output */
export async function runGit(root: string, args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await runProcess("git", args, { cwd: root });
  if (code !== 0) throw new Error(`git ${args[0] ?? ""} failed: ${stderr.trim()}`);
  return stdout;
}
