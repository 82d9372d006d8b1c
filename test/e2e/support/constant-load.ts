// Runs here and, as source code, in a pod that has none of this project's files.
import { readFileSync } from "node:fs";
import { Agent, get } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";

export interface Load {
  sent: number;
  /** The number of failed calls, by reason. */
  failed: Record<string, number>;
}

/**
 * Sends requests until `going` returns false, which receives their number: two workers keep their connections, two open
 * one for each request.
 */
export async function load(url: string, going: (sent: number) => boolean): Promise<Load> {
  const result: Load = { sent: 0, failed: {} };
  const call = (agent: Agent) =>
    new Promise<void>((done) => {
      result.sent++;
      const fail = (reason: string) => {
        result.failed[reason] = (result.failed[reason] ?? 0) + 1;
        done();
      };
      const failBy = (error: NodeJS.ErrnoException) => fail(error.code ?? error.message);
      const request = get(url, { agent, timeout: 10_000 }, (answer) => {
        answer.resume();
        answer.on("end", () => (answer.statusCode === 200 ? done() : fail(`status ${answer.statusCode}`)));
        answer.on("error", failBy);
      });
      request.on("timeout", () => request.destroy(new Error("timeout")));
      request.on("error", failBy);
    });
  const workers = [true, true, false, false].map(async (keepAlive) => {
    const agent = new Agent({ keepAlive, maxSockets: 1 });
    while (going(result.sent)) {
      await call(agent);
      await sleep(20);
    }
    agent.destroy();
  });
  await Promise.all(workers);
  return result;
}

/**
 * The same as a Node program for a pod, which prints the load as JSON. `going` is an expression in which `sent` is the
 * number of calls so far.
 */
export function loadProgram(url: string, going: string): string[] {
  const text = readFileSync(import.meta.filename, "utf8");
  const script = `${text}\nconsole.log(JSON.stringify(await load(${JSON.stringify(url)}, (sent) => ${going})));`;
  return ["node", "--input-type=module-typescript", "--eval", script];
}
