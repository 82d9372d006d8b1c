import { createServer, type RequestListener, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { afterEach, describe, expect, it } from "vitest";
import { runProcess } from "../../../src/system/process.ts";
import { hangMillis } from "../../support/hang-timeout.ts";
import { packageRoot } from "../../../src/system/paths.ts";

const script = join(packageRoot, "components/programs/call.mjs");
const servers: Server[] = [];

afterEach(() => {
  for (const server of servers.splice(0)) {
    server.closeAllConnections();
    server.close();
  }
});

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener);
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/api/job/run/wakeUp`;
}

async function call(
  url: string,
  { retries = 2, timeoutSeconds = hangMillis / 1000, onlyUnsent = false } = {},
): Promise<{ code: number; lines: string[] }> {
  const env = {
    CALL_URL: url,
    CALL_TIMEOUT_SECONDS: String(timeoutSeconds),
    CALL_RETRIES: String(retries),
    CALL_ONLY_UNSENT: String(onlyUnsent),
    CALL_PAUSE_SECONDS: "0.02",
    CALL_LONGEST_PAUSE_SECONDS: "0.03",
  };
  const { code, stdout } = await runProcess(process.execPath, [script], { env });
  return { code, lines: stdout.trim().split("\n") };
}

/** Responds with each status in order, then repeats the last one. */
function answering(...statuses: number[]): { listener: RequestListener; asked: string[] } {
  const asked: string[] = [];
  const listener: RequestListener = (request, response) => {
    asked.push(`${request.method} ${request.url}`);
    const status = statuses[Math.min(asked.length, statuses.length) - 1] ?? 500;
    response.writeHead(status, status === 301 ? { location: "/elsewhere" } : {});
    response.end(status === 204 ? undefined : "answer");
  };
  return { listener, asked };
}

describe("a job's HTTP call", () => {
  it.each([200, 204])("succeeds on %i with a single GET", async (status) => {
    const { listener, asked } = answering(status);
    const url = await serve(listener);
    const { code, lines } = await call(url);
    expect(code).toBe(0);
    expect(asked).toEqual(["GET /api/job/run/wakeUp"]);
    expect(lines).toEqual([expect.stringMatching(new RegExp(`^GET ${url} attempt 1 of 3: ${status} after \\d+ ms$`))]);
  });

  it.each([301, 404, 500])("fails on %i after all retries", async (status) => {
    const { listener, asked } = answering(status);
    const { code, lines } = await call(await serve(listener));
    expect(code).toBe(1);
    expect(asked).toHaveLength(3);
    expect(asked).not.toContain("GET /elsewhere");
    expect(lines.map((line) => / attempt (\d of 3: \d+) /.exec(line)?.[1])).toEqual(
      [1, 2, 3].map((attempt) => `${attempt} of 3: ${status}`),
    );
  });

  it("succeeds when a retry does", async () => {
    const { listener, asked } = answering(500, 200);
    const { code, lines } = await call(await serve(listener));
    expect(code).toBe(0);
    expect(asked).toHaveLength(2);
    expect(lines).toHaveLength(2);
  });

  it("sends one request if retries are off", async () => {
    const { listener, asked } = answering(500);
    expect((await call(await serve(listener), { retries: 0 })).code).toBe(1);
    expect(asked).toHaveLength(1);
  });

  it("times out without a response", async () => {
    const { code, lines } = await call(await serve(() => undefined), { retries: 0, timeoutSeconds: 0.5 });
    expect(code).toBe(1);
    // A timer may fire up to a millisecond early, and any time later.
    expect(Number(/no response within 0.5 s after (\d+) ms$/.exec(lines[0] ?? "")?.[1])).toBeGreaterThanOrEqual(499);
  });

  it("times out if the response body does not end", async () => {
    const url = await serve((_request, response) => {
      response.writeHead(200);
      response.write("begun");
    });
    expect((await call(url, { retries: 0, timeoutSeconds: 0.5 })).code).toBe(1);
  });

  it("fails when the connection is refused or reset", async () => {
    const url = await serve((request) => {
      request.socket.resetAndDestroy();
    });
    const reset = await call(url, { retries: 0 });
    expect(reset).toMatchObject({ code: 1, lines: [expect.stringMatching(/ECONNRESET|other side closed/)] });
    servers[0]?.close();
    servers[0]?.closeAllConnections();
    const refused = await call(url, { retries: 1 });
    expect(refused.code).toBe(1);
    expect(refused.lines).toHaveLength(2);
    expect(refused.lines[0]).toMatch(/ECONNREFUSED/);
  });
});

describe("a call that is only retried if it was not sent", () => {
  const unconnected =
    "upstream connect error or disconnect/reset before headers. reset reason: remote connection failure";
  const fromEnvoy =
    (body: string, headers = {}): RequestListener =>
    (_request, response) =>
      response.writeHead(503, { server: "envoy", ...headers }).end(body);

  it.each<[string, RequestListener, number]>([
    ["a 500", (_request, response) => response.writeHead(500).end(), 1],
    ["a reset", (request) => request.socket.resetAndDestroy(), 1],
    ["half a body", (_request, response) => response.write("begun", () => response.destroy()), 1],
    [
      "a reset behind the sidecar",
      fromEnvoy(unconnected.replace("remote connection failure", "connection termination")),
      1,
    ],
    [
      "the relayed error of the service's own call",
      fromEnvoy(unconnected, { "x-envoy-upstream-service-time": "3" }),
      1,
    ],
    ["a sidecar without a connection", fromEnvoy(unconnected), 3],
    ["a sidecar without a pod to connect to", fromEnvoy("no healthy upstream"), 3],
  ])("after %s", async (_, listener, expected) => {
    let requests = 0;
    const url = await serve((request, response) => {
      requests++;
      listener(request, response);
    });
    const { code, lines } = await call(url, { onlyUnsent: true });
    expect({ code, requests }).toEqual({ code: 1, requests: expected });
    expect(lines.at(-1)?.includes("so it is not repeated")).toBe(expected === 1);
  });

  it("after a refused connection", async () => {
    const url = await serve(() => undefined);
    servers[0]?.close();
    expect((await call(url, { onlyUnsent: true })).lines).toEqual(
      Array(3).fill(expect.stringContaining("ECONNREFUSED")),
    );
  });
});
