import type { OwnHosts } from "../../test/e2e/support/own-hosts.ts";

/** HTTP load that a pod sends to a URL. */
export interface Load {
  /** A Deployment in namespace `apps`, whose container has the same name and includes Node. */
  readonly from: string;
  readonly url: string;
  /** Requests that are started per second, regardless of earlier responses. */
  readonly perSecond: number;
  /** Duration of the measured period. */
  readonly seconds: number;
  /** Duration of the unmeasured warm-up, in which connections are opened and code is compiled. */
  readonly warmUpSeconds: number;
}

export interface LoadResult {
  /** Latencies of the measured requests in seconds, in ascending order. */
  readonly seconds: readonly number[];
  /** Total number of requests, including warm-up. */
  readonly sent: number;
  /** Number of requests by outcome, for outcomes other than status 200. */
  readonly failed: Readonly<Record<string, number>>;
}

/**
 * Open loop: a slow response does not delay later requests, which avoids coordinated omission. Latency is measured from when a request is
 * passed to the HTTP client, so it includes waiting for a connection but not delays of this script's own timer.
 */
const generator = `
import { Agent, request } from "node:http";
const { url, perSecond, seconds, warmUpSeconds } = JSON.parse(process.argv[1]);
setTimeout(() => process.exit(3), (warmUpSeconds + seconds + 20) * 1000).unref();
const agent = new Agent({ keepAlive: true, maxSockets: 32 });
const total = Math.round(perSecond * (warmUpSeconds + seconds)), first = Math.round(perSecond * warmUpSeconds);
const taken = [], failed = {}; let sent = 0;
const began = performance.now();
const send = (index) => new Promise((resolve) => {
  const at = performance.now();
  const end = (problem) => {
    if (problem !== undefined) failed[problem] = (failed[problem] ?? 0) + 1;
    else if (index >= first) taken.push((performance.now() - at) / 1000);
    resolve();
  };
  const asked = request(url, { agent, timeout: 10_000 }, (answer) => {
    answer.resume().on("end", () => end(answer.statusCode === 200 ? undefined : String(answer.statusCode))).on("error", (error) => end(error.code));
  });
  asked.on("timeout", () => asked.destroy(new Error("timeout"))).on("error", (error) => end(error.code ?? error.message)).end();
});
const all = [];
while (sent < total) {
  const due = Math.min(total, Math.floor(((performance.now() - began) / 1000) * perSecond) + 1);
  while (sent < due) all.push(send(sent++));
  await new Promise((resolve) => setTimeout(resolve, 1));
}
await Promise.all(all);
agent.destroy();
console.log(JSON.stringify({ seconds: taken.sort((a, b) => a - b).map((one) => Number(one.toFixed(6))), sent, failed }));`;

/** Sends load to a URL for the given duration, over at most 32 connections. @throws if the generator does not finish in time */
export async function putLoad(own: Pick<OwnHosts, "kubectl">, { from, ...load }: Load): Promise<LoadResult> {
  const node = ["node", "--input-type=module", "--eval", generator, "--", JSON.stringify(load)];
  return JSON.parse(
    await own.kubectl(["exec", "-n", "apps", `deploy/${from}`, "-c", from, "--", ...node]),
  ) as LoadResult;
}
