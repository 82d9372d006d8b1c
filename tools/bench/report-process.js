// Preloaded into the measured Node processes: on exit, each appends the statistics that only it can collect.
// Plain JavaScript, because the launcher may run on a Node version without type stripping.
import { appendFileSync, readFileSync } from "node:fs";

/** Peak of this process only: the peak from getrusage is at least that of the parent process. */
function peakKiB() {
  if (process.platform !== "linux") return process.resourceUsage().maxRSS;
  return Number(/^VmHWM:\s+(\d+)/m.exec(readFileSync("/proc/self/status", "utf8"))?.[1]);
}

/** CPU time of this process and of the children that it has waited for. */
function cpuSeconds() {
  if (process.platform !== "linux") return undefined;
  // After the process name, which may contain spaces: user and system time, then the same for children, in 1/100 s.
  const fields = readFileSync("/proc/self/stat", "utf8")
    .replace(/^.*\) /s, "")
    .split(" ");
  return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / 100;
}

process.on("exit", () => {
  const milliseconds = performance.now() - performance.nodeTiming.bootstrapComplete;
  const report = { script: process.argv[1], milliseconds, peakKiB: peakKiB(), cpuSeconds: cpuSeconds() };
  appendFileSync(process.env.QUORUM_BENCH_REPORTS, `${JSON.stringify(report)}\n`);
});
