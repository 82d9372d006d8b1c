import { spawn } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { newStack } from "../../../src/cli/commands/new.ts";
import { readImages } from "../../../src/import/images/read-images.ts";
import { clusterStateDir } from "../../../src/local/cluster-project.ts";
import { ensureImages, localImageLocation } from "../../../src/local/local-images.ts";
import { registryPort } from "../../../src/local/local-registry.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { Repository } from "../../../src/oci/repository.ts";
import { projectRoot, stateDir } from "../../../src/system/paths.ts";
import { Browser } from "../../../tools/docs/browser.ts";
import { mapLines, nodeText, saveScreenshot, selectNode } from "../../e2e/support/map-page.ts";
import { ensureOfficialImages } from "../../e2e/support/official-images/build.ts";
import { eventually } from "../../e2e/support/quorum.ts";
import { UserRepository } from "../../support/user-repository.ts";
import { WatchedStack } from "../support/outages.ts";

const name = "mapped";
const namespaces = { apps: name, monitoring: `${name}-monitoring` };
const file = join(projectRoot, `Pulumi.${name}.yaml`);
const kubeconfig = join(clusterStateDir(), "dev.kubeconfig");

/** Answers 500 unless its database accepts a connection. */
const server = `process.on("SIGTERM", () => process.exit());
require("http").createServer((_, response) => {
  const socket = require("net").connect({ host: new URL(process.env.DATABASE_URL).hostname, port: 5432, timeout: 2000 });
  const end = (status) => (socket.destroy(), response.writeHead(status).end());
  socket.on("connect", () => end(200)).on("error", () => end(500)).on("timeout", () => end(500));
}).listen(8080);
`;
const compose = `services:
  web:
    build: .
    ports: ["8094:8080"]
    environment: { DATABASE_URL: "postgres://postgres:a-password@db/postgres" }
  db:
    image: postgres:15
    environment: { POSTGRES_PASSWORD: a-password }
    volumes: [data:/var/lib/postgresql/data]
volumes: { data: {} }
`;

it("the map of an imported app shows its database, healthy and down", async ({ onTestFinished }) => {
  await ensureOfficialImages(["postgres"], console.log);
  await ensureImages(["node", "blackbox-exporter", "postgres-exporter"], console.log);
  const source = new UserRepository(name, {
    Dockerfile: `FROM ${localImageLocation("node").reference}\nCOPY server.js /srv/\nUSER 1000\nEXPOSE 8080\nCMD ["node", "/srv/server.js"]\n`,
    "server.js": server,
    "compose.yaml": compose,
  });
  const stack = new WatchedStack(name, file, kubeconfig, namespaces);
  // The first `up` of a stack that is not local adds an owner to this file.
  const projectFile = join(projectRoot, "Pulumi.yaml");
  const project = readFileSync(projectFile);
  onTestFinished(async () => {
    try {
      await stack.quorum("down", "--yes");
    } finally {
      await stack.kubectl("delete", "namespace", ...Object.values(namespaces), "--ignore-not-found", "--wait=false");
      await stack.kubectl(
        "delete",
        "configmap",
        `quorum-inventory-${name}`,
        "-n",
        "quorum-system",
        "--ignore-not-found",
      );
      for (const path of [file, join(projectRoot, `cluster.${name}.yaml`), join(stateDir, `secrets.${name}.yaml`)])
        rmSync(path, { force: true });
      writeFileSync(projectFile, project);
      source.remove();
    }
  }, 600_000);

  // The local registry answers for the public ones.
  await source.shell("git init");
  const open = (_registry: string, path: string) => Promise.resolve(new Repository(`localhost:${registryPort}`, path));
  await newStack([name, "--from", source.directory], undefined, (expected, sources) =>
    readImages(expected, { ...sources, open }),
  );
  stack.edit({
    "monitoring.dashboards.enabled": true,
    // The host also runs stack dev.
    "monitoring.prometheus.cpuMillis": 10,
    "monitoring.collector.gateway.cpuMillis": 10,
    "services.db.volumes.data.storageGiB": 1,
    storage: { retain: false },
  });
  await stack.quorum("up", "--timeout", "900");

  const target = ["-n", namespaces.monitoring, "port-forward", "service/dashboards", ":8080"];
  const forward = spawn(binaryPath("kubernetes", "kubectl"), ["--kubeconfig", kubeconfig, ...target]);
  onTestFinished(() => void forward.kill());
  let output = "";
  forward.stdout.setEncoding("utf8").on("data", (text: string) => (output += text));
  const address = await eventually("a forwarded port", 30, () => Promise.resolve(/127\.0\.0\.1:\d+/.exec(output)?.[0]));
  const browser = await Browser.start();
  onTestFinished(() => browser.end());
  const page = await browser.open(`http://${address}/dashboards/`, { width: 1400, height: 900 });
  const shows = (id: string, text: RegExp) =>
    expect.poll(() => nodeText(page, id), { timeout: 300_000, interval: 2000 }).toMatch(text);

  await stack.until("database:up:max == 1", 1);
  await stack.until("site:up:bool == 1 and site:proven:bool == 1", 1);
  await shows("services.web", /^✓ web (\d) of \1 ready/);
  await shows("services.db", /^✓ db database 1 of 1 ready$/);
  expect(await mapLines(page)).toEqual(
    expect.arrayContaining(["visitors → web: not measured", "web → db: not measured"]),
  );
  await saveScreenshot(page, "map-imported-healthy");

  const template = { spec: { containers: [{ name: "db", command: ["false"] }] } };
  const patch = { spec: { strategy: { type: "Recreate", rollingUpdate: null }, template } };
  await stack.kubectl("patch", "deployment", "db", "--patch", JSON.stringify(patch));
  await shows("services.db", /^✕ db database 0 of 1 ready login check fails$/);
  await shows("services.web", /^✕ web .*site check fails/);
  await saveScreenshot(page, "map-imported-database-down");
  expect(await selectNode(page, "services.db")).toMatchObject({
    Database: `/dashboards/d/quorum-databases?var-namespace=${name}&var-service=db`,
    Pods: `/dashboards/d/quorum-pods?var-namespace=${name}&var-workload=db`,
  });
});
