import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { request as plainRequest } from "node:http";
import { Agent, request as tlsRequest } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ensureImages } from "../../../src/local/local-images.ts";
import { run } from "../../../src/system/run.ts";
import { editedDev, eventually, kubectl, setPath, succeed, tryKubectl } from "../../e2e/support/quorum.ts";
import { addGatewayKinds } from "../support/gateway-kinds.ts";

const httpPort = 8081;
const httpsPort = 443;
const directory = mkdtempSync(join(tmpdir(), "quorum-ingress-"));
const names = { metricsdemo: "shop.example.com", gate: "gate.example.com" };
let definitions: string[] = [];

function withIngress(): string {
  const small = { image: "app", role: "web", replicas: 1, scrape: false, resources: { cpuMillis: 10 } };
  const hostname = names.metricsdemo;
  return editedDev("ingress", (config) => {
    setPath(config, ["quorum:ingress"], { controller: "traefik", expose: { httpPort, httpsPort } });
    setPath(config, ["quorum:services", "metricsdemo", "ingress"], { hostname, tls: {} });
    setPath(config, ["quorum:services", "cart"], {
      ...small,
      ingress: {
        hostname,
        path: "/cart",
        rewritePath: "/",
        tls: { secretName: "metricsdemo-tls" },
        basicAuth: { anna: "open sesame" },
      },
    });
    setPath(config, ["quorum:services", "live"], {
      ...small,
      ingress: { hostname, path: "/cart/live", tls: { secretName: "metricsdemo-tls" } },
    });
    setPath(config, ["quorum:services", "gate"], {
      ...small,
      ingress: { hostname: names.gate, path: "/in", rewritePath: "/", api: "HTTPRoute", tls: {} },
    });
  });
}

async function certificate(service: keyof typeof names): Promise<void> {
  const [key, file] = [join(directory, `${service}.key`), join(directory, `${service}.crt`)];
  const name = names[service];
  const curve = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2"];
  const subject = ["-subj", `/CN=${name}`, "-addext", `subjectAltName=DNS:${name}`];
  await run("openssl", ["req", "-x509", ...curve, ...subject, "-keyout", key, "-out", file]);
  await kubectl(["create", "secret", "tls", `${service}-tls`, "-n", "apps", "--key", key, "--cert", file]);
}

beforeAll(async () => {
  definitions = await addGatewayKinds(kubectl);
  expect(await ensureImages(["traefik"], () => undefined)).toEqual([]);
  await Promise.all([certificate("metricsdemo"), certificate("gate")]);
  await succeed(["up", "--config-file", withIngress()]);
});

afterAll(async () => {
  try {
    await succeed(["up"]);
  } finally {
    await tryKubectl(["delete", "secret", "metricsdemo-tls", "gate-tls", "-n", "apps", "--ignore-not-found"]);
    await tryKubectl(["delete", "--ignore-not-found", ...definitions]);
    rmSync(directory, { recursive: true, force: true });
  }
});

interface Answer {
  readonly status: number;
  readonly location: string | undefined;
  readonly body: string;
}

interface Asked {
  readonly user?: string;
  /** Sends the request without TLS. */
  readonly plain?: boolean;
  readonly agent?: Agent;
}

/**
 * A request as a browser would send it if the hostname resolved to this machine. With TLS the certificate must match
 * the hostname.
 */
function ask(service: keyof typeof names, path: string, { user, plain, agent }: Asked = {}): Promise<Answer> {
  const host = names[service];
  const headers = { host, ...(user && { authorization: `Basic ${Buffer.from(user).toString("base64")}` }) };
  const place = { host: "127.0.0.1", path, headers, timeout: 5000 };
  return new Promise((resolve, reject) => {
    const sent = plain
      ? plainRequest({ ...place, port: httpPort })
      : tlsRequest({
          ...place,
          port: httpsPort,
          servername: host,
          ca: readFileSync(join(directory, `${service}.crt`)),
          agent: agent ?? false,
        });
    sent.on("error", reject).on("timeout", () => sent.destroy(new Error("no response in 5 s")));
    sent.on("response", (answer) => {
      let body = "";
      answer.setEncoding("utf8").on("data", (chunk: string) => (body += chunk));
      answer.on("error", reject);
      answer.on("end", () => resolve({ status: answer.statusCode ?? 0, location: answer.headers.location, body }));
    });
    sent.end();
  });
}

const ready = { status: 200, body: '{"status":"ready"}' };

describe("an Ingress", () => {
  test("serves its hostname with the matching certificate", async () => {
    const answer = await eventually("the first answer", 20, async () => {
      const got = await ask("metricsdemo", "/health");
      return got.status === 200 ? got : undefined;
    });
    expect(answer).toMatchObject(ready);
  });

  test("redirects HTTP to HTTPS, and serves no other hostname", async () => {
    expect(await ask("metricsdemo", "/health?a=1", { plain: true })).toMatchObject({
      status: 308,
      location: "https://shop.example.com/health?a=1",
    });
    const stranger = await fetch(`http://127.0.0.1:${httpPort}/health`);
    expect(stranger.status).toBe(404);
  });

  test("requires basic authentication, and rewrites the path", async () => {
    expect(await ask("metricsdemo", "/cart/health")).toMatchObject({ status: 401 });
    expect(await ask("metricsdemo", "/cart/health", { user: "anna:open sesam" })).toMatchObject({ status: 401 });
    expect(await ask("metricsdemo", "/cart/health", { user: "anna:open sesame" })).toMatchObject(ready);
    // Not below /cart, so it goes to the other service, which requires no password.
    expect(await ask("metricsdemo", "/cartoon")).toMatchObject({
      status: 404,
      body: expect.stringContaining("requestId"),
    });
  });

  test("routes a request to the service with the longest path, also below a rewritten path", async () => {
    // The other service requires a password, and this one has no such path.
    for (const path of ["/cart/live", "/cart/live/health"])
      expect(await ask("metricsdemo", path)).toMatchObject({
        status: 404,
        body: expect.stringContaining("requestId"),
      });
    expect(await ask("metricsdemo", "/cart/lively")).toMatchObject({ status: 401 });
  });

  test("reports its address", async () => {
    const address = await kubectl([
      "get",
      "ingress",
      "cart",
      "-n",
      "apps",
      "-o",
      "jsonpath={.status.loadBalancer.ingress[0].ip}",
    ]);
    expect(address).toBe("127.0.0.1");
  });
});

describe("an HTTPRoute", () => {
  test("serves its hostname with its own certificate, and rewrites the path", async () => {
    const answer = await eventually("the first answer", 20, async () => {
      const got = await ask("gate", "/in/health");
      return got.status === 200 ? got : undefined;
    });
    expect(answer).toMatchObject(ready);
    expect(await ask("gate", "/inn")).toMatchObject({ status: 404 });
    expect(await ask("gate", "/in/health", { plain: true })).toMatchObject({
      status: 301,
      location: "https://gate.example.com/in/health",
    });
  });
});

describe("the ingress controller", () => {
  test("reads Secrets only in the namespaces that it serves", async () => {
    const can = async (namespace: string) => {
      const asked = ["auth", "can-i", "list", "secrets", "--as=system:serviceaccount:ingress:traefik"];
      return (await tryKubectl([...asked, ...namespace.split(" ")])).stdout.trim();
    };
    expect(await can("-n apps")).toBe("yes");
    expect(await can("-n monitoring")).toBe("no");
    expect(await can("-n kube-system")).toBe("no");
    expect(await can("--all-namespaces")).toBe("no");
  });

  test("is restarted under load without a failed request, on new and on keep-alive connections", async () => {
    let rolling = true;
    let asked = 0;
    const failed: string[] = [];
    const load = async (agent?: Agent) => {
      while (rolling) {
        const answer = await ask("metricsdemo", "/health", agent && { agent }).then(
          ({ status }) => String(status),
          (error: Error) => error.message,
        );
        asked++;
        if (answer !== "200") failed.push(answer);
      }
    };
    const kept = new Agent({ keepAlive: true, maxSockets: 1 });
    const clients = [load(), load(kept)];
    await kubectl(["rollout", "restart", "deployment/traefik", "-n", "ingress"]);
    await kubectl(["rollout", "status", "deployment/traefik", "-n", "ingress", "--timeout=120s"]);
    rolling = false;
    await Promise.all(clients);
    kept.destroy();
    expect(failed).toEqual([]);
    expect(asked).toBeGreaterThan(100);
  });
});
