import { spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { sendTestAlert } from "../../../src/cli/app/test-alert.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import {
  alertmanagerConfig,
  alertmanagerCredentials,
  alertmanagerFiles,
  credentialsDirectory,
  linkTemplates,
} from "../../../src/plan/monitoring/rules/index.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import { defaults } from "../../plan/monitoring/alertmanager-samples.ts";
import { failureOf } from "../../support/failure.ts";
import { freePort } from "../../support/free-port.ts";
import { isMissing } from "../../support/missing-program.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

const program = binaryPath("alertmanager", "alertmanager");

/** Starts Alertmanager with receivers on loopback: two that accept, one that refuses, one that is silent, and one at a closed port. */
async function start() {
  const received: { path: string; body: string }[] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      received.push({ path: request.url ?? "", body });
      if (request.url === "/revoked/sesame") response.writeHead(403).end("invalid_token");
      else if (request.url !== "/silent") response.end("ok");
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const receivers = {
    team: {
      slack: { apiUrl: `${base}/team`, channel: "#alerts" },
      severities: ["warning"],
      match: { service: "shop" },
    },
    all: { webhook: { url: `${base}/all` } },
    revoked: { webhook: { url: `${base}/revoked/sesame` } },
    silent: { webhook: { url: `${base}/silent` } },
    closed: { webhook: { url: `http://127.0.0.1:${await freePort()}/sesame` } },
  };
  const directory = temporaryDirectory();
  const secrets = join(directory, "secrets");
  mkdirSync(secrets);
  for (const [name, value] of Object.entries(alertmanagerCredentials({ receivers })))
    writeFileSync(join(secrets, name), value);
  const config = alertmanagerConfig({ ...defaults, receivers })
    .replaceAll(credentialsDirectory, secrets)
    .replace(alertmanagerFiles.folder, directory);
  writeFileSync(join(directory, alertmanagerFiles.config), config);
  copyFileSync(join(packageRoot, "data/alertmanager/messages.tmpl"), join(directory, alertmanagerFiles.messages));
  writeFileSync(join(directory, alertmanagerFiles.links), linkTemplates({}));
  const address = `127.0.0.1:${await freePort()}`;
  const flags = [
    `--web.listen-address=${address}`,
    "--cluster.listen-address=",
    "--enable-feature=receiver-name-in-metrics",
  ];
  const child = spawn(program, flags, { cwd: directory });
  onTestFinished(() => {
    child.kill("SIGKILL");
    server.close().closeAllConnections();
  });
  let log = "";
  child.stderr.on("data", (chunk) => (log += String(chunk)));
  const request = async (path: string, json?: unknown) => {
    const post = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(json) };
    return (await fetch(`http://${address}${path}`, json === undefined ? {} : post)).text();
  };
  await vi.waitFor(async () => expect(await request("/metrics")).toContain('receiver_name="team"'), {
    timeout: 30_000,
  });
  const test = (receiver: string, seconds = 30) =>
    sendTestAlert(
      { request, log: () => Promise.resolve(log) },
      { stack: "prod", receiver, seconds, ...(receiver === "team" && receivers.team) },
    );
  return { test, received };
}

describe.skipIf(isMissing(program))("a test notification", () => {
  it("reaches only its receiver, whatever that matches, and can be repeated at once", async () => {
    const { test, received } = await start();
    await test("team");
    await test("team");
    expect(received.map(({ path }) => path)).toEqual(["/team", "/team"]);
    expect(received[0]?.body).toContain("[prod] WARNING TestNotification");
    expect(received[0]?.body).not.toContain("quorum status");
  });

  it("fails with the reason, and without the secret URL, unless the receiver accepts it", async () => {
    const { test } = await start();
    const [revoked, closed, silent, unknown] = await Promise.all(
      [test("revoked"), test("closed"), test("silent", 2), test("newer")].map((running) => failureOf(() => running)),
    );
    expect(revoked).toMatch(/^revoked has not accepted the test notification: .*403.*invalid_token/);
    expect(closed).toMatch(/^closed has not accepted .*connection refused/);
    expect(`${revoked}${closed}`).not.toContain("sesame");
    expect(silent).toContain("silent has not answered within 2 s");
    expect(unknown).toContain("run npx quorum up --stack prod");
  });
});
