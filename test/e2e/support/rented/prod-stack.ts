import { readFileSync } from "node:fs";
import { type Document, parseDocument } from "yaml";
import { imageCatalog } from "../../../../src/config/parse.ts";
import { loadStack } from "../../../../src/engine/stack-file/load-stack.ts";
import { ensureImages } from "../../../../src/local/local-images.ts";
import { taggedDigest } from "../../../../src/local/local-registry.ts";
import { requiredImages } from "../../../../src/plan/features/index.ts";
import { imageReference } from "../../../../src/plan/images/index.ts";
import { ensureCondaImages } from "../official-images/conda-images.ts";
import { file, internet, storeKey } from "./internet.ts";
import type { RentedServer } from "./servers.ts";
import { stackDifferences } from "./differences.ts";

/** Gets the images that `Internet` serves. @returns the images that cannot be had */
export async function provideImages(...more: string[]): Promise<string[]> {
  await ensureCondaImages(["postgres:18"], console.log);
  return ensureImages([...requiredImages(loadStack("prod")), ...more], console.log);
}

/** An app that answers with its release and the client's address. It also has a stream, a slow page and a large one. */
const shopService = {
  image: `${imageReference(imageCatalog(), "node")}@sha256:${"0".repeat(64)}`,
  command: [
    "node",
    "-e",
    `const server = http.createServer(({ url, headers }, response) => {
  if (url === "/stream") return void setInterval(() => response.write("."), 1000);
  const text = url === "/large" ? "x".repeat(100000) : process.env.RELEASE + " " + headers["x-forwarded-for"];
  if (url === "/slow") response.write("slow ");
  setTimeout(() => response.end(text), url === "/slow" ? 10000 : 0);
}).listen(8080);
server.keepAliveTimeout = 120000;
process.on("SIGTERM", () => server.close(() => process.exit()));`,
  ],
  env: { RELEASE: "first" },
  port: 8080,
  user: 1000,
  replicas: 2,
  probes: "/",
  mesh: false,
  resources: { cpuMillis: 50 },
  ingress: { hostname: "shop.example.com", tls: { issuer: "letsencrypt" } },
};

/** Sets keys of a stack file. @param values by their paths, such as `services/shop/replicas`; undefined removes a key */
export function withKeys(text: string, values: Readonly<Record<string, unknown>>): string {
  const document: Document = parseDocument(text);
  for (const [key, value] of Object.entries(values)) {
    const path = ["config", ...`quorum:${key}`.split("/")];
    if (value === undefined) document.deleteIn(path);
    else document.setIn(path, value);
  }
  return document.toString();
}

/** A release's Pulumi.prod.yaml for these servers, with the shop. */
export function prodStack(
  text: string,
  servers: readonly RentedServer[],
  recipient: string,
  unavailable: readonly string[],
): string {
  const caCertificate = readFileSync(file("site.crt"), "utf8");
  const addressesAndKeys = {
    ...Object.fromEntries(
      servers.map(({ address }, index) => [`controlPlane/hosts/cp-${"abc"[index] ?? ""}/address`, address]),
    ),
    "images/builds/app/digest": taggedDigest("quorum/app", "dev"),
    "mesh/external/msgd/subnets": [`${internet}/32`],
    "backup/caCertificate": caCertificate,
    "controlPlane/etcd/backup/store/s3/caCertificate": caCertificate,
    "controlPlane/etcd/backup/recipients": [recipient],
  };
  const sizes = {
    "services/metricsdemo/replicas": 2,
    "services/metricsdemo/resources/cpuMillis": 50,
    "services/svca/autoscale": { minReplicas: 2, maxReplicas: 3 },
    "services/svcb/versions/v0.2/replicas": 2,
    ...Object.fromEntries(["svca", "svcb", "db"].map((name) => [`services/${name}/resources/cpuMillis`, 50])),
    "mesh/istiod/cpuMillis": 50,
    "mesh/proxy/cpuMillis": 10,
    "monitoring/prometheus/cpuMillis": 50,
    "monitoring/prometheus/scrapeIntervalSeconds": 60,
  };
  // Some images of this stack have no recipe. Its mirror is tested too, as the stack from `init` has none.
  const images = { "images/unavailable": unavailable, "images/mirror": "registry.example.com" };
  const more = { "mesh/build": "stock", "services/shop": shopService };
  const keys = { ...addressesAndKeys, ...sizes, ...stackDifferences(), ...images, ...more };
  return withKeys(text.replaceAll("s3.example.com", "$&:9000"), keys);
}

export const prodSecrets = `backup.password: password-of-the-test-backups
backup.environment.AWS_ACCESS_KEY_ID: ${storeKey}
backup.environment.AWS_SECRET_ACCESS_KEY: ${storeKey}
controlPlane.etcd.backup.store.s3.accessKeyId: ${storeKey}
controlPlane.etcd.backup.store.s3.secretAccessKey: ${storeKey}
monitoring.alertmanager.receivers.pager.pagerduty.routingKey: key-of-no-pager
monitoring.alertmanager.receivers.team.slack.apiUrl: http://hooks.example.com/slack
monitoring.alertmanager.deadMansSwitch.url: http://hooks.example.com/heartbeat
`;
