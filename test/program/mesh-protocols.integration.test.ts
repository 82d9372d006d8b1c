import { beforeAll, describe, expect, it } from "vitest";
import type { KubeObject } from "../../src/engine/runtime/objects.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";
import { runnableSections } from "../support/stack-sections.ts";

interface Port {
  readonly port: number;
  readonly appProtocol?: string;
}
interface Listener {
  readonly port: { readonly number: number; readonly protocol: string };
}

const cluster = { kind: "StatefulSet", replicas: 3 };
const dev = runnableSections("dev");
const sectionsOf = (services: object, mode = "install") =>
  ({ ...dev, jobs: {}, services, mesh: { mode } }) as typeof dev;

describe("ports of services in a mesh", () => {
  const services = {
    web: { image: "nginx:1.29", port: 8080 },
    db: { image: "postgres:18" },
    named: { image: "docker.io/library/mysql:9", port: 3307, ports: { sql: 3307, x: 33060 } },
    outside: { image: "redis:8", mesh: false },
    flow: { image: "temporalio/auto-setup:1.29" },
    own: { image: "memcached:1", protocol: "http" },
    pages: {
      image: "rabbitmq:4-management",
      port: 15672,
      ports: { amqp: 5672, metrics: 15692 },
      scrape: { port: 15692, path: "/metrics/detailed" },
    },
    native: { image: "clickhouse:25", port: 9000 },
    ui: { image: "neo4j:2026", port: 80, ingress: { hostname: "graph.example.com" } },
    queue: { image: "rabbitmq:4", ...cluster },
    search: { image: "docker.io/opensearchproject/opensearch:3.2.0", port: 9200, ...cluster },
    headless: { image: "redis:8", headless: true, ...cluster },
    app: { image: "app", port: 3000, ...cluster, ports: { gossip: 7946 } },
  };
  let objects: KubeObject[];
  const specOf = (kind: string, name: string) =>
    objects.find((one) => one.kind === kind && one.metadata.name === name)?.["spec"];
  const told = {
    Service: (name: string) =>
      (specOf("Service", name) as { ports: Port[] }).ports.map(({ port, appProtocol = "" }) =>
        `${port} ${appProtocol}`.trim(),
      ),
    Sidecar: (name: string) =>
      (specOf("Sidecar", name) as { ingress: Listener[] }).ingress.map(({ port }) => `${port.number} ${port.protocol}`),
  };

  beforeAll(async () => {
    objects = objectsOf(await runProgram(sectionsOf(services)));
  });

  it.each([
    ["Service", "web", "8080 http"],
    ["Service", "db", "5432 tcp"],
    ["Sidecar", "db", "5432 TCP, 15091 HTTP"],
    ["Service", "named", "3307 tcp, 33060 tcp"],
    ["Service", "outside", "6379 tcp"],
    ["Service", "flow", "7233 grpc"],
    ["Sidecar", "flow", "7233 GRPC, 15091 HTTP"],
    ["Service", "own", "11211 http"],
    ["Service", "pages", "15672 http, 5672 tcp, 15692"],
    ["Sidecar", "pages", "15672 HTTP, 5672 TCP, 15692 HTTP, 15091 HTTP"],
    ["Service", "native", "9000 tcp"],
    ["Service", "ui", "80 http"],
    ["Service", "queue", "5672 tcp"],
    ["Service", "queue-peers", "5672, 4369 tcp, 25672 tcp"],
    ["Sidecar", "queue", "5672 TCP, 4369 TCP, 25672 TCP, 15091 HTTP"],
    ["Service", "search", "9200 http"],
    ["Service", "search-peers", "9200, 9300 tcp"],
    ["Service", "headless", "6379 tcp, 16379 tcp"],
    ["Service", "app-peers", "3000, 7946"],
  ] as const)("%s %s: %s", (kind, name, ports) => {
    expect(told[kind](name).join(", ")).toBe(ports);
  });

  it("lets Prometheus scrape the service's metrics endpoint", () => {
    const { rules } = specOf("AuthorizationPolicy", "pages") as { rules: { to: { operation: object }[] }[] };
    const operation = { methods: ["GET"], paths: ["/metrics/detailed"], ports: ["15692"] };
    expect(rules.flatMap(({ to }) => to)).toContainEqual({ operation });
  });
});
