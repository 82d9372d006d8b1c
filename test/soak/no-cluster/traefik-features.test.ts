import { once } from "node:events";
import { createServer, request } from "node:http";
import { connect, createServer as createHttp2Server, type ServerHttp2Stream } from "node:http2";
import { setTimeout as wait } from "node:timers/promises";
import { beforeAll, describe, expect, it, vi } from "vitest";
import { appProtocolOf } from "../../../src/plan/services/protocol.ts";
import type { IngressesArgs } from "../../../components/workload/ingresses.ts";
import { serviceArgs } from "../../../components/workload/service.ts";
import { ask, listen, namespace, startTraefik, fetchText } from "../support/real-traefik.ts";
import { hangMillis } from "../../support/hang-timeout.ts";
import { ensurePart } from "../../../src/local/toolchain/programs.ts";

type Services = IngressesArgs["services"];
type Ingress = NonNullable<Services[string]["ingress"]>;

const nginx = "nginx.ingress.kubernetes.io";
const rule = (hostname: Ingress["hostname"], more: Partial<Ingress> = {}) => ({
  port: 80,
  ingress: { hostname, path: "/", api: "Ingress" as const, ...more },
});
/** Longer than the controllers' default request timeout. */
const longSeconds = 62;

const services: Services = {
  shop: rule(["example.com", "www.example.com"]),
  tenants: rule("*.example.org"),
  own: rule("own.example.org"),
  sticky: { ...rule("sticky.example.com"), affinitySeconds: 600 },
  slow: rule("slow.example.com"),
  small: rule("small.example.com", {
    annotations: { [`${nginx}/proxy-request-buffering`]: "on", [`${nginx}/proxy-body-size`]: "1k" },
  }),
  api: rule("api.example.com", {
    annotations: {
      [`${nginx}/enable-cors`]: "true",
      [`${nginx}/cors-allow-origin`]: "https://www.example.com",
    },
  }),
  old: rule("old.example.com", { annotations: { [`${nginx}/permanent-redirect`]: "https://new.example.com/" } }),
  hurried: rule("hurried.example.com", { annotations: { [`${nginx}/proxy-read-timeout`]: "1" } }),
  secure: rule("secure.example.com", { tls: { issuer: "letsencrypt" } }),
  grpc: rule("grpc.example.com", { api: "HTTPRoute" }),
};

/** Reads the request and responds with its name after the requested delay; echoes WebSocket messages. */
function pod(name: string, address?: string): Promise<number> {
  const server = createServer((asked, answer) => {
    const { url = "", method } = asked;
    const millis = Number(new URL(url, "http://pod").searchParams.get("seconds") ?? 0) * 1000;
    asked.resume().on("end", () => setTimeout(() => answer.end(`${name} ${method ?? ""} ${url}`), millis).unref());
  });
  server.on("upgrade", (_, socket) => {
    socket.write("HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n");
    socket.pipe(socket).on("error", () => undefined);
  });
  return listen(server, address);
}

/** Serves only HTTP/2 without TLS, like a gRPC server. */
function grpcPod(): Promise<number> {
  const server = createHttp2Server();
  server.on("stream", (stream: ServerHttp2Stream) => {
    stream.respond({ ":status": 200, "content-type": "application/grpc" }, { waitForTrailers: true });
    stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" }));
    stream.end();
  });
  return listen(server);
}

beforeAll(() => ensurePart("traefik", console.log));

describe("common ingress features, through Traefik", () => {
  let port = 0;

  beforeAll(async () => {
    const names = Object.keys(services).filter((name) => name !== "grpc");
    const pods: Record<string, number[]> = { grpc: [await grpcPod()], "cm-acme-http-solver-x": [await pod("solver")] };
    for (const name of names) pods[name] = [await pod(name)];
    pods["sticky"]?.push(await pod("other", "127.0.0.2"), await pod("third", "127.0.0.3"));
    const made = serviceArgs("grpc", {
      ...{ namespace, image: "grpc", port: 80, protocol: "grpc", besideProxy: true, throughGateway: true },
    });
    // As cert-manager creates it during an HTTP-01 challenge.
    const challenge = {
      metadata: { name: "cm-acme-http-solver-x", namespace, annotations: { "kubernetes.io/ingress.class": "traefik" } },
      spec: {
        ingressClassName: "traefik",
        rules: [
          {
            host: "secure.example.com",
            http: {
              paths: [
                {
                  path: "/.well-known/acme-challenge/t0ken",
                  pathType: "Exact",
                  backend: { service: { name: "cm-acme-http-solver-x", port: { number: 80 } } },
                },
              ],
            },
          },
        ],
      },
    };
    ({ httpPort: port } = await startTraefik({
      services,
      pods,
      ports: { grpc: (made.spec as { ports: object[] }).ports },
      others: { ingresses: [challenge] },
    }));
    await vi.waitFor(async () => expect(await fetchText(port, "example.com", "/")).toContain("shop"), {
      timeout: hangMillis,
      interval: 200,
    });
  });

  it.each([
    ["example.com", "shop"],
    ["www.example.com", "shop"],
    ["a.example.org", "tenants"],
    ["own.example.org", "own"],
    ["a.b.example.org", "404"],
    ["example.org", "404"],
  ])("%s is %s", async (host, name) => {
    expect((await fetchText(port, host, "/")).split(" ")[0]).toBe(name);
  });

  it("pins a client with a session cookie to one pod, and balances the others", async () => {
    const first = await ask(port, "sticky.example.com", "/");
    const cookie = first.headers["set-cookie"]?.[0] ?? "";
    expect(cookie).toMatch(/Max-Age=600/);
    const again = Array.from({ length: 12 }, () => ask(port, "sticky.example.com", "/", { headers: { cookie } }));
    expect(new Set((await Promise.all(again)).map(({ body }) => body))).toEqual(new Set([first.body]));
    const others = Array.from({ length: 12 }, () => ask(port, "sticky.example.com", "/"));
    expect(new Set((await Promise.all(others)).map(({ body }) => body)).size).toBe(3);
  });

  it("accepts uploads of any size, unless an annotation limits it", async () => {
    const upload = (host: string, bytes: number) =>
      ask(port, host, "/", { method: "POST" }, Buffer.alloc(bytes)).then(({ status }) => status);
    expect(await upload("slow.example.com", 20_000_000)).toBe(200);
    expect(await upload("small.example.com", 1000)).toBe(200);
    expect(await upload("small.example.com", 2000)).toBe(413);
  });

  it("responds to CORS preflight requests", async () => {
    const asked = (origin: string) =>
      ask(port, "api.example.com", "/", {
        method: "OPTIONS",
        headers: { origin, "access-control-request-method": "POST" },
      });
    const { headers } = await asked("https://www.example.com");
    expect(headers["access-control-allow-origin"]).toBe("https://www.example.com");
    expect((await asked("https://elsewhere.example")).headers["access-control-allow-origin"]).toBeUndefined();
  });

  it("redirects as annotated, and to HTTPS if there is a certificate", async () => {
    expect(await ask(port, "old.example.com", "/a")).toMatchObject({
      status: 301,
      headers: { location: "https://new.example.com/" },
    });
    const { status, headers } = await ask(port, "secure.example.com", "/a");
    expect([status, headers.location]).toEqual([308, "https://secure.example.com/a"]);
  });

  it("routes ACME challenges to cert-manager's solver, without TLS", async () => {
    expect(await fetchText(port, "secure.example.com", "/.well-known/acme-challenge/t0ken")).toContain("solver GET");
  });

  it("times out a silent service after the annotated duration", async () => {
    expect((await ask(port, "hurried.example.com", "/?seconds=50")).status).toBe(504);
  });

  it("uses HTTP/2 for a gRPC mesh service behind an HTTPRoute", async () => {
    expect(appProtocolOf("grpc", true)).toBe("grpc");
    const session = connect(`http://127.0.0.1:${port}`);
    const stream = session.request({
      ...{ ":method": "POST", ":path": "/shop.Cart/List", ":authority": "grpc.example.com" },
      ...{ "content-type": "application/grpc", te: "trailers" },
    });
    stream.end();
    const trailers = once(stream, "trailers");
    const [headers] = (await once(stream, "response")) as [{ readonly ":status": number }];
    expect(headers[":status"]).toBe(200);
    stream.resume();
    expect((await trailers)[0]).toMatchObject({ "grpc-status": "0" });
    session.close();
  });

  it.concurrent("waits more than a minute for a response", async () => {
    expect(await fetchText(port, "slow.example.com", `/?seconds=${longSeconds}`)).toContain("slow GET");
  });

  it.concurrent("accepts an upload that takes more than a minute", async () => {
    const sent = request({ host: "127.0.0.1", port, method: "POST", headers: { host: "slow.example.com" } });
    const answered = once(sent, "response");
    sent.write("a".repeat(1000));
    await wait(longSeconds * 1000);
    sent.end("b".repeat(1000));
    const [{ statusCode }] = (await answered) as [{ readonly statusCode: number }];
    expect(statusCode).toBe(200);
  });

  it.concurrent("keeps a WebSocket open that is idle for more than a minute", async () => {
    const headers = { host: "slow.example.com", connection: "Upgrade", upgrade: "websocket" };
    const sent = request({ host: "127.0.0.1", port, headers, agent: false });
    sent.end();
    const [, socket] = (await once(sent, "upgrade")) as [unknown, NodeJS.ReadWriteStream];
    await wait(longSeconds * 1000);
    socket.write("still there?");
    const [text] = (await once(socket, "data")) as [Buffer];
    expect(text.toString()).toBe("still there?");
    socket.end();
  });
});
