import { afterAll, beforeAll, expect, test } from "vitest";
import { ensureImages } from "../../../src/local/local-images.ts";
import { ensureOfficialImages } from "../../e2e/support/official-images/build.ts";
import { OwnHosts } from "../../e2e/support/own-hosts.ts";
import { refusal, succeed } from "../../e2e/support/quorum.ts";
import { addGatewayKinds } from "../support/gateway-kinds.ts";
import { type Answers, askFrom, stockSections, Visitor } from "../support/stock-app.ts";

const urls = { http: "http://stock:8080/items", grpc: "grpc://stock:9090/Count", tcp: "tcp://stock:7000" };
/** Proxies and Traefik get a change shortly after the API server. */
const soon = { timeout: 120_000, interval: 1000 };

const canary = (at: number) => ({
  versions: { v1: { weight: 100 }, v2: { image: "stock-2" } },
  canary: { to: "v2", steps: [25, 100], at, judged: false },
});
const promoted = { versions: { v2: { image: "stock-2", weight: 100 } } };

let own: OwnHosts;
/** A client of `stock` through Traefik. */
let visitor: Visitor;
/** A client of `kiosk` through its `expose`. */
let customer: Visitor;

beforeAll(async () => {
  const hosts = { "mesh-75": "10.210.0.75" };
  own = await OwnHosts.make({ name: "mesh-app", hosts, enforcePolicies: true, sections: stockSections() });
  await ensureImages(["node"], console.log);
  await ensureOfficialImages(["postgres"], console.log);
  await own.up();
  [visitor, customer] = [await Visitor.of(own, "ingress"), await Visitor.of(own, "apps")];
});

afterAll(() => own.remove());

async function deploy(keys: Parameters<typeof stockSections>[0]): Promise<string> {
  own.change({ sections: stockSections(keys) });
  const { stdout, stderr } = await own.up();
  return stdout + stderr;
}

const inApps = (...args: string[]) => own.kubectl(["--namespace", "apps", ...args]);
const podsGone = (selector: string) => inApps("wait", "--for=delete", "pods", "-l", selector, "--timeout=300s");
const kinds = (answers: Answers) => Object.keys(answers).sort();

function sql(statement: string, idleSeconds = 0): Promise<Answers> {
  return askFrom(own, "office", `postgres://db?sql=${encodeURIComponent(statement)}&idleSeconds=${idleSeconds}`);
}

/** The answers at each port of `stock`, for a client in the mesh. */
const atEachPort = async (count: number) => ({
  http: await askFrom(own, "office", urls.http, count),
  grpc: await askFrom(own, "office", urls.grpc, count),
  tcp: await askFrom(own, "office", urls.tcp, count),
});
const onlyFrom = (version: string, count: number) => ({
  http: { [`200 http ${version}`]: count },
  grpc: { [`grpc ${version}`]: count },
  tcp: { [`tcp ${version}`]: count },
});

/** Expects a quarter of 300 answers from v2, and the rest from v1. */
function expectQuarter(answers: Answers, port: string): void {
  console.log(answers);
  expect(kinds(answers)).toEqual([`${port} v1`, `${port} v2`]);
  // Four and a half standard deviations: a correct split falls outside once in 150,000 runs.
  expect(Math.abs((answers[`${port} v2`] ?? 0) - 75)).toBeLessThan(34);
}

/** The client `till` may only send GET and POST, to /items and to the gRPC method Count. */
async function expectOnlyDeclaredCalls(): Promise<void> {
  const one = async (url: string, method?: string) => kinds(await askFrom(own, "till", url, 1, method)).join();
  expect(await one(urls.http)).toBe("200 http v1");
  expect(await one(urls.grpc)).toBe("grpc v1");
  expect(await one(urls.http, "DELETE")).toBe("403 RBAC: access denied");
  expect(await one("h2c://stock:9090/shop.Stock/Count", "PUT")).toBe("403 RBAC: access denied");
  expect(await one("grpc://stock:9090/Clear")).toBe("PERMISSION_DENIED RBAC: access denied");
  // Envoy checks a TCP client at its first byte, which follows the server's greeting.
  expect(await one(urls.tcp)).toMatch(/^(tcp |error ECONNRESET)$/);
}

test("without versions, each port answers itself, and only declared requests pass", async () => {
  await expect.poll(() => visitor.ask(10), soon).toEqual({ "200 http v1": 10 });
  expect(await atEachPort(10)).toEqual(onlyFrom("v1", 10));
  await expectOnlyDeclaredCalls();
  expect(kinds(await sql("SELECT price FROM items"))).toEqual(["error 42703"]);
});

test("a canary at step 0 starts after its migration, and gets no request of any client at any port", async () => {
  let output = "";
  const meanwhile = await visitor.during(async () => {
    output = await deploy({ stock: { ...canary(0), route: { timeoutMillis: 30_000 } }, kiosk: canary(0) });
    await podsGone("app=stock,version!=v1,version!=v2");
  });
  console.log(meanwhile);
  expect.soft(kinds(meanwhile)).toEqual(["200 http v1"]);
  // The new release exits if its column is missing.
  const restarts = "jsonpath={.items[*].status.containerStatuses[0].restartCount}";
  expect(await inApps("get", "pods", "-l", "version=v2", "-o", restarts)).toBe("0 0");
  expect(await visitor.ask(300)).toEqual({ "200 http v1": 300 });
  expect(await customer.ask(300)).toEqual({ "200 http v1": 300 });
  expect(await atEachPort(100)).toEqual(onlyFrom("v1", 100));
  await expectOnlyDeclaredCalls();
  expect(output).toMatch(/kiosk\.canary cannot set the shares .*expose, so there v1 gets every request/);
});

test("the cron job calls the gRPC port, and writes to the database", async () => {
  await succeed(["job", "run", "report", "--stack", own.name, "--config-file", own.stackFile()]);
  expect(await sql("SELECT DISTINCT answer FROM reports")).toEqual({ "grpc v1": 1 });
});

test("at the next step, the canary gets its share through Traefik, and at each port in the mesh", async () => {
  const meanwhile = await visitor.during(async () => {
    await deploy({ stock: canary(1), kiosk: canary(0) });
    await expect.poll(() => visitor.ask(20), soon).toHaveProperty(["200 http v2"]);
  });
  expect.soft(kinds(meanwhile)).toEqual(["200 http v1", "200 http v2"]);
  expectQuarter(await visitor.ask(300), "200 http");
  const { http, grpc, tcp } = await atEachPort(300);
  expectQuarter(http, "200 http");
  expectQuarter(grpc, "grpc");
  expectQuarter(tcp, "tcp");
});

test("a step back takes all requests from a canary that crashes", async () => {
  await sql("ALTER TABLE items RENAME price TO cost");
  await inApps("delete", "pods", "-l", "app=stock,version=v2");
  try {
    own.change({ sections: stockSections({ stock: canary(0), kiosk: canary(0) }) });
    expect(refusal(await own.tryUp())).toContain("stock-v2 does not become ready");
    await expect.poll(() => visitor.ask(100), soon).toEqual({ "200 http v1": 100 });
    expect(await atEachPort(50)).toEqual(onlyFrom("v1", 50));
  } finally {
    await sql("ALTER TABLE items RENAME cost TO price");
    await inApps("delete", "pods", "-l", "app=stock,version=v2");
    await inApps("wait", "--for=condition=Ready", "pods", "-l", "app=stock,version=v2", "--timeout=300s");
  }
});

test("at the last step the old version gets no request, and its removal fails none", async () => {
  const stepping = await visitor.during(async () => {
    await deploy({ stock: canary(2), kiosk: canary(2) });
    await expect.poll(() => visitor.ask(50), soon).toEqual({ "200 http v2": 50 });
  });
  console.log(stepping);
  expect.soft(kinds(stepping)).toEqual(["200 http v1", "200 http v2"]);
  expect(await visitor.ask(300)).toEqual({ "200 http v2": 300 });
  expect(await customer.ask(300)).toEqual({ "200 http v2": 300 });
  expect(await atEachPort(100)).toEqual(onlyFrom("v2", 100));

  const removing = await visitor.during(async () => {
    await deploy({ stock: promoted, kiosk: promoted });
    await podsGone("version=v1");
  });
  console.log(removing);
  expect(kinds(removing)).toEqual(["200 http v2"]);
  expect(await atEachPort(10)).toEqual(onlyFrom("v2", 10));
});

test("an HTTPRoute shares the requests among three versions", async () => {
  await addGatewayKinds((args) => own.kubectl(args));
  const versions = {
    v1: { weight: 75 },
    v2: { image: "stock-2", weight: 25 },
    spare: { weight: 0, env: { RELEASE: "3" } },
  };
  const ingress = { hostname: "stock.example.com", api: "HTTPRoute" };
  await deploy({ stock: { versions, ingress }, kiosk: promoted });
  await expect.poll(async () => kinds(await visitor.ask(50)), soon).toEqual(["200 http v1", "200 http v2"]);
  expectQuarter(await visitor.ask(300), "200 http");
});

/** The idle timeouts of the TCP proxies in a pod's Envoy whose cluster matches. */
async function idleTimeouts(service: string, cluster: string): Promise<(string | undefined)[]> {
  const request = ["pilot-agent", "request", "GET", "config_dump?resource=dynamic_listeners"];
  const found = new Set<string | undefined>();
  JSON.parse(await inApps("exec", `deploy/${service}`, "-c", "istio-proxy", "--", ...request), (_, value: unknown) => {
    const filter = (value ?? {}) as { "@type"?: string; cluster?: string; idle_timeout?: string };
    if (filter["@type"]?.endsWith(".TcpProxy") && filter.cluster?.startsWith(cluster)) found.add(filter.idle_timeout);
    return value;
  });
  return [...found];
}

test("idleSeconds of the database ends idle connections, or keeps them at both proxies", async () => {
  const withIdle = (idleSeconds: number) =>
    deploy({ stock: promoted, kiosk: promoted, db: { route: { connections: { idleSeconds } } } });
  const ofClient = () => idleTimeouts("office", "outbound|5432|");
  expect(await sql("SELECT 1", 20)).toEqual({ 1: 1 });

  await withIdle(10);
  await expect.poll(ofClient, soon).toEqual(["10s"]);
  expect(kinds(await sql("SELECT 1", 20))).toEqual([expect.stringMatching(/^error .*connection/i)]);
  expect(await sql("SELECT 1")).toEqual({ 1: 1 });

  await withIdle(28_800);
  await expect.poll(ofClient, soon).toEqual(["28800s"]);
  expect(await idleTimeouts("db", "inbound|5432|")).toEqual(["28800s"]);
});
