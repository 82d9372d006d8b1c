import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { stringify } from "yaml";
import { ensureImages } from "../../../src/local/local-images.ts";
import { OwnStack } from "../../e2e/support/own-stack.ts";
import { kubectl, list } from "../../e2e/support/quorum.ts";
import { projectRoot, stateDir } from "../../../src/system/paths.ts";

const stack = new OwnStack("existing");
const directory = mkdtempSync(join(stateDir, "test-existing-"));
const bank = "existing-bank";
const node = (script: string) => ["node", "-e", script];
const answers = (text: string) =>
  node(`require("node:http").createServer((_, answer) => answer.end("${text}")).listen(8080)`);

/** A typical Deployment and its Service, without any quorum-specific settings. */
const program = (name: string, image: string, text: string) =>
  [
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name },
      spec: {
        selector: { matchLabels: { app: name } },
        template: {
          metadata: { labels: { app: name } },
          spec: { containers: [{ name, image, command: answers(text), ports: [{ containerPort: 8080 }] }] },
        },
      },
    },
    {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name },
      spec: { selector: { app: name }, ports: [{ port: 80, targetPort: 8080 }] },
    },
  ]
    .map((object) => stringify(object))
    .join("---\n");

const asker =
  node(`const ask = (url) => fetch(url, { signal: AbortSignal.timeout(3000) }).then((answer) => answer.text(), (error) => error.message);
require("node:http").createServer(async (_, answer) =>
  answer.end((await Promise.all(["http://reports", "http://stock", "http://ledger.${bank}"].map(ask))).join(", "))).listen(3000)`);

beforeAll(async () => {
  await ensureImages(["node"], console.log);
  const [pod] = await list("pods", "apps", "app=metricsdemo");
  const image = String((pod?.spec["containers"] as { image: string }[])[0]?.image);
  writeFileSync(join(directory, "reports.yaml"), program("reports", image, "reports"));
  mkdirSync(join(directory, "stock", "templates"), { recursive: true });
  writeFileSync(
    join(directory, "stock", "Chart.yaml"),
    stringify({ apiVersion: "v2", name: "stock", version: "1.0.0" }),
  );
  writeFileSync(join(directory, "stock", "templates", "all.yaml"), program("stock", image, "{{ .Values.says }}"));
  // Existed before the stack, and does not belong to it.
  await kubectl(["create", "namespace", bank]);
  await kubectl(["apply", "-n", bank, "-f", "-"], program("ledger", image, "ledger"));
  await stack.up({
    services: {
      shop: { image: "node", port: 3000, command: asker, calls: ["reports", "stock", `ledger.${bank}:8080`] },
    },
    manifests: { reports: relative(projectRoot, join(directory, "reports.yaml")) },
    charts: { stock: { chart: relative(projectRoot, join(directory, "stock")), values: { says: "stock" } } },
  });
}, 900_000);
afterAll(async () => {
  await stack.down();
  await kubectl(["delete", "namespace", bank]);
  rmSync(directory, { recursive: true });
}, 600_000);

test("a manifest, a chart and a Service of another namespace run unchanged, and a service calls all three", async () => {
  const page = () => kubectl(["get", "--raw", `/api/v1/namespaces/${stack.apps}/services/shop:3000/proxy/`]);
  await expect.poll(page, { timeout: 120_000, interval: 500 }).toBe("reports, stock, ledger");
  for (const name of ["reports", "stock"])
    expect(await kubectl(["get", "deployment", name, "-n", stack.apps, "-o", "jsonpath={.status.readyReplicas}"])).toBe(
      "1",
    );
});
