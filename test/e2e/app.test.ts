import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { expect, test } from "vitest";
import { eventually, quorum } from "./support/quorum.ts";
import { projectRoot } from "../../src/system/paths.ts";

const launcher = join(projectRoot, "src/cli/launch.js");

test("a developer sees, enters and reads the app without kubectl", async () => {
  const blocked = "fetch('http://prometheus.monitoring:9090').catch(() => undefined)";
  const again = `const ask = () => ${blocked}; ask(); setInterval(ask, 3000); process.stdin.on('end', process.exit).resume()`;
  const caller = spawn("node", [launcher, "exec", "metricsdemo", "--", "node", "-e", again], {
    stdio: ["pipe", "ignore", "ignore"],
  });
  try {
    const report = await eventually("the blocked connection", 90, async () => {
      const { code, stdout } = await quorum(["status", "metricsdemo"]);
      return code === 1 && stdout.includes("is blocked") ? stdout : undefined;
    });
    expect(report).toContain("add prometheus.monitoring:9090 to services.metricsdemo.calls");
    expect(report).toMatch(/^alerts: /m);
  } finally {
    caller.stdin.end();
    await once(caller, "close");
  }
  const [run, logs] = await Promise.all([
    quorum(["run", "metricsdemo", "--", "node", "-e", "console.log(process.env.APP_NAME); process.exit(3)"]),
    quorum(["logs", "metricsdemo", "--tail", "5"]),
  ]);
  expect(run).toMatchObject({ code: 3, stdout: "metricsdemo\n" });
  expect(logs.stdout).toMatch(/^metricsdemo-\w+ \| /m);
});
