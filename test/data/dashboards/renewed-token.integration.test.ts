import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { stringify } from "yaml";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { prometheusBinary, PrometheusProcess } from "./prometheus-process.ts";
import { hangMillis } from "../../support/hang-timeout.ts";
import { isMissing } from "../../support/missing-program.ts";

// A cluster rotates pod tokens every hour, and rejects the old one.
it.skipIf(isMissing(prometheusBinary))("a running Prometheus sends each rotated token to its targets", async () => {
  const shown: (string | undefined)[] = [];
  const server = createServer(({ headers }, answer) => {
    shown.push(headers.authorization);
    answer.writeHead(200, { "content-type": "text/plain; version=0.0.4" }).end("up_here 1\n");
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const token = join(temporaryDirectory(), "token");
  writeFileSync(token, "first");
  const job = {
    job_name: "api",
    authorization: { credentials_file: token },
    static_configs: [{ targets: [`127.0.0.1:${(server.address() as AddressInfo).port}`] }],
  };
  const prometheus = await PrometheusProcess.start({
    "prometheus.yml": stringify({ global: { scrape_interval: "200ms" }, scrape_configs: [job] }),
  });
  onTestFinished(async () => {
    await prometheus.remove();
    server.closeAllConnections();
    server.close();
  });
  await vi.waitFor(() => expect(shown.filter((one) => one === "Bearer first").length).toBeGreaterThan(1), hangMillis);
  writeFileSync(token, "second");
  await vi.waitFor(() => expect(shown.at(-1)).toBe("Bearer second"), hangMillis);
});
