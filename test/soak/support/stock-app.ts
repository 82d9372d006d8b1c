import { once } from "node:events";
import { Agent, get, type IncomingMessage } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { newestEdition } from "../../../src/config/schema/editions.ts";
import type { OwnHosts } from "../../e2e/support/own-hosts.ts";
import type { Sections } from "../../e2e/support/own-stack.ts";
import { appImages, noMonitoring, smallMesh } from "./small-sections.ts";

const hostname = "stock.example.com";

/** How often each answer came. */
export type Answers = Record<string, number>;

/** The sections of a stack with test/fixtures/stock-app in a mesh behind Traefik, with more keys for its services. */
export function stockSections(keys: Readonly<Partial<Record<"stock" | "kiosk" | "db", Sections>>> = {}): Sections {
  const build = (RELEASE: string) => ({ context: "test/fixtures/stock-app", network: "host", args: { RELEASE } });
  const resources = { cpuMillis: 10, memoryMiB: 64, memoryLimitMiB: 256 };
  // On a busy machine, probes with the default timeout would restart the pods, which fails requests.
  const probes = { timeoutSeconds: 30 };
  const common = {
    image: "stock-1",
    replicas: 1,
    resources,
    env: { PGHOST: "db", PGUSER: "postgres" },
    secrets: { generated: { PGPASSWORD: "db/password" } },
  };
  const server = { ...common, port: 8080, protocol: "http", probes, calls: ["db"] };
  const client = { ...common, command: ["sleep", "infinity"], ports: [], probes: { ...probes, command: ["true"] } };
  return {
    edition: newestEdition,
    images: { ...appImages, builds: { "stock-1": build("1"), "stock-2": build("2") } },
    storage: { provisioner: "local-path", retain: false },
    monitoring: noMonitoring,
    mesh: smallMesh,
    ingress: { controller: "traefik" },
    security: { generatedSecrets: { db: {} } },
    services: {
      db: {
        image: "postgres:15",
        env: { PGDATA: "/var/lib/postgresql/data/pgdata" },
        resources,
        probes,
        secrets: { generated: { POSTGRES_PASSWORD: "db/password" } },
        volumes: { data: { mountPath: "/var/lib/postgresql/data", storageGiB: 1, backup: false } },
        ...keys.db,
      },
      stock: { ...server, ports: { grpc: 9090, "tcp-feed": 7000 }, ingress: { hostname }, ...keys.stock },
      kiosk: { ...server, expose: { port: 9378 }, ...keys.kiosk },
      office: { ...client, calls: ["stock", "db"] },
      till: {
        ...client,
        env: {},
        calls: [{ service: "stock", methods: ["GET", "POST"], paths: ["/items", "/shop.Stock/Count"] }],
      },
    },
    jobs: {
      migrate: { like: "stock", command: ["node", "stock.cjs", "migrate"], before: ["stock", "kiosk"] },
      report: {
        like: "stock",
        command: ["node", "stock.cjs", "report"],
        schedule: "@daily",
        calls: ["stock", "db"],
      },
    },
  };
}

/** Sends requests from a service's pod, in a protocol of the app's client.cjs. */
export async function askFrom(own: OwnHosts, from: string, url: string, count = 1, method = "GET"): Promise<Answers> {
  const command = ["node", "client.cjs", url, String(count), method];
  return JSON.parse(
    await own.kubectl(["exec", "-n", "apps", `deploy/${from}`, "-c", from, "--", ...command]),
  ) as Answers;
}

/** A client outside the cluster. It connects to a load balancer's node port, as the load balancer would. */
export class Visitor {
  readonly #url: string;

  private constructor(url: string) {
    this.#url = url;
  }

  /** A visitor of the namespace's only load balancer. */
  static async of(own: OwnHosts, namespace: string): Promise<Visitor> {
    const path = 'jsonpath={.items[?(@.spec.type=="LoadBalancer")].spec.ports[0].nodePort}';
    const port = await own.kubectl(["get", "services", "-n", namespace, "-o", path]);
    return new Visitor(`http://${own.hosts[0]?.address}:${port}/items`);
  }

  /** Sends each request on a new connection. */
  async ask(count: number): Promise<Answers> {
    const seen: Answers = {};
    for (let sent = 0; sent < count; sent++) await this.#one(seen, false);
    return seen;
  }

  /** Sends requests on new connections and on a kept one, until `change` has ended. */
  async during(change: () => Promise<unknown>): Promise<Answers> {
    const seen: Answers = {};
    const kept = new Agent({ keepAlive: true });
    let hasEnded = false;
    const clients = [false as const, kept].map(async (agent) => {
      while (!hasEnded) await Promise.all([this.#one(seen, agent), sleep(50)]);
    });
    try {
      await change();
    } finally {
      hasEnded = true;
      await Promise.all(clients);
      kept.destroy();
    }
    return seen;
  }

  async #one(seen: Answers, agent: Agent | false): Promise<void> {
    let answer: string;
    try {
      const request = get(this.#url, { agent, headers: { host: hostname }, signal: AbortSignal.timeout(60_000) });
      const [response] = (await once(request, "response")) as [IncomingMessage];
      answer = `${response.statusCode} ${await text(response)}`;
    } catch (error) {
      answer = `error ${(error as Error).message}`;
    }
    seen[answer] = (seen[answer] ?? 0) + 1;
  }
}
