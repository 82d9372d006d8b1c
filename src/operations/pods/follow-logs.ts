import { type Kubectl, NoResponseError } from "../../engine/kubernetes/kubectl.ts";
import { pause } from "../../system/process.ts";
import { type Log, printToStderr } from "../../system/output.ts";
import { type Member, readMembers } from "./live-app.ts";
import type { LogLine, PodLogs } from "./pod-logs.ts";
import { paint } from "../../system/terminal.ts";

const colours = ["cyan", "yellow", "green", "magenta", "blue"] as const;

/** Prints lines behind their source, as `web | listening`. */
export function linePrinter(log: Log, members: readonly Member[]): (line: LogLine) => void {
  const sources: string[] = [];
  let width = Math.max(0, ...members.map(({ name }) => name.length));
  return ({ source, text }) => {
    if (!sources.includes(source)) sources.push(source);
    width = Math.max(width, source.length);
    const colour = colours[sources.indexOf(source) % colours.length] ?? "cyan";
    log(`${paint(colour, `${source.padEnd(width)} |`)} ${text}`);
  };
}

/** Follows the members' logs, also those of later pods, until the signal. @throws Interrupted on Ctrl-C */
export async function followMembers(
  kubectl: Kubectl,
  logs: PodLogs,
  members: readonly Member[],
  signal?: AbortSignal,
): Promise<void> {
  let hasWarned = false;
  while (signal?.aborted !== true) {
    const live = await readMembers(kubectl, members, "pods").catch((error: unknown) => {
      if (error instanceof NoResponseError) return [];
      throw error;
    });
    const omitted = logs.follow(live);
    if (omitted > 0 && !hasWarned)
      printToStderr(`warning: ${omitted} more containers are not followed; name fewer services`);
    hasWarned ||= omitted > 0;
    await pause(2000);
  }
}
