import { spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test, vi } from "vitest";
import { healthPath, pagesServerConfig } from "../../src/plan/catalog/pages-server.ts";
import { binaryPath } from "../../src/local/toolchain/programs.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";
import { freePort } from "../support/free-port.ts";
import { hangMillis } from "../support/hang-timeout.ts";
import { isMissing } from "../support/missing-program.ts";

const caddy = binaryPath("caddy", "caddy");

test.skipIf(isMissing(caddy))("a query waits while Prometheus is replaced", async () => {
  const [port, metricsPort, prometheusPort] = [await freePort(), await freePort(), await freePort()];
  const file = join(temporaryDirectory(), "caddy.json");
  const prometheus = `http://127.0.0.1:${prometheusPort}`;
  const config = JSON.stringify(pagesServerConfig({ port, metricsPort, prometheus }));
  expect(config).toContain('"try_duration":"10s"');
  writeFileSync(file, config.replaceAll('"try_duration":"10s"', `"try_duration":"${hangMillis}ms"`));
  const server = spawn(caddy, ["run", "--config", file], { stdio: "ignore" });
  onTestFinished(() => void server.kill());
  const address = `http://127.0.0.1:${port}`;
  await vi.waitFor(async () => expect((await fetch(`${address}${healthPath}`)).ok).toBe(true), { timeout: hangMillis });

  const asked = fetch(`${address}/dashboards/prometheus/api/v1/query`, { method: "POST", body: "query=up" });
  const first = await Promise.race([asked, new Promise((resolve) => setTimeout(resolve, 1000, "waits"))]);
  expect(first).toBe("waits");
  const replaced = createServer((question, answer) => void text(question).then((body) => answer.end(body)));
  replaced.listen(prometheusPort, "127.0.0.1");
  onTestFinished(() => void replaced.close());
  const answer = await asked;
  expect([answer.status, await answer.text()]).toEqual([200, "query=up"]);
});
