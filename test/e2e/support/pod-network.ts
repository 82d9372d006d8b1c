import { readdirSync, readFileSync } from "node:fs";
import { runProcess } from "../../../src/system/process.ts";

/** An address and a port. */
export interface Target {
  readonly ip: string;
  readonly port: number;
}

/**
 * Runs in Node inside the pod's network: prints whether each target was reached. A refused connection counts as
 * reached, since the pod itself responded.
 */
const program = `
const { connect } = require("node:net");
const { targets, millis, width } = JSON.parse(require("node:fs").readFileSync(0, "utf8"));
// A mesh's rules in the pod lead whatever it calls to its proxy, but for what the proxy's own user calls.
process.setgid(1337);
process.setuid(1337);
const reached = ({ ip, port }) => new Promise((resolve) => {
  const socket = connect({ host: ip, port });
  const end = (answer) => { socket.destroy(); resolve(answer); };
  setTimeout(end, millis, false).unref();
  socket.on("connect", () => end(true)).on("error", ({ code }) => end(code === "ECONNREFUSED"));
});
(async () => {
  const all = [];
  while (all.length < targets.length) all.push(...await Promise.all(targets.slice(all.length, all.length + width).map(reached)));
  console.log(JSON.stringify(all));
})();
`;

/** A process of a pod: local hosts are part of this machine, so all their processes are visible here. */
function processOf(podUid: string): number {
  for (const entry of readdirSync("/proc").filter((name) => /^\d+$/.test(name))) {
    try {
      if (readFileSync(`/proc/${entry}/cgroup`, "utf8").includes(podUid)) return Number(entry);
    } catch {
      // It has exited in the meantime.
    }
  }
  throw new Error(`no process of pod ${podUid} runs on this machine`);
}

/**
 * Connects from a pod's own address, regardless of the binaries in its image; returns for each target whether it succeeded.
 *
 * @param width number of parallel connections
 */
export async function connectFrom(
  podUid: string,
  targets: readonly Target[],
  millis: number,
  width = targets.length,
): Promise<boolean[]> {
  const args = [`--net=/proc/${processOf(podUid)}/ns/net`, process.execPath, "--eval", program];
  const { code, stdout, stderr } = await runProcess("nsenter", args, {
    input: JSON.stringify({ targets, millis, width }),
  });
  if (code !== 0) throw new Error(`connecting from pod ${podUid} ended with ${code}\n${stderr}`);
  return JSON.parse(stdout) as boolean[];
}
