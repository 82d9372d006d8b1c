import { createServer } from "node:http";
import { beforeAll, describe, expect, it, vi } from "vitest";
import { listen, startTraefik, fetchText } from "../support/real-traefik.ts";
import { hangMillis } from "../../support/hang-timeout.ts";
import { ensurePart } from "../../../src/local/toolchain/programs.ts";

const host = "a.example.com";

/** The path settings of each service on the hostname, by service name. */
const paths: Record<string, { readonly path: string; readonly rewritePath?: string }> = {
  all: { path: "/" },
  api: { path: "/api", rewritePath: "/" },
  socket: { path: "/api/ws" },
  dotted: { path: "/api/v1.2/", rewritePath: "/new" },
  below: { path: "/api/v1.2/a" },
};

/** Responds with its service name and the path that it receives. */
const serviceCalled = (name: string) => listen(createServer(({ url }, answer) => answer.end(`${name} ${url ?? ""}`)));

beforeAll(() => ensurePart("traefik", console.log));

describe("requests through Traefik, to services whose paths overlap", () => {
  let port = 0;

  beforeAll(async () => {
    const services = Object.fromEntries(
      Object.entries(paths).map(([name, one]) => [
        name,
        { port: 80, ingress: { hostname: host, api: "Ingress" as const, ...one } },
      ]),
    );
    const pods = await Promise.all(Object.keys(paths).map(async (name) => [name, [await serviceCalled(name)]]));
    ({ httpPort: port } = await startTraefik({ services, pods: Object.fromEntries(pods) }));
    await vi.waitFor(async () => expect(await fetchText(port, host, "/")).toBe("all /"), {
      timeout: hangMillis,
      interval: 200,
    });
  });

  it.each([
    ["/shop", "all /shop"],
    ["/apis", "all /apis"],
    ["/api", "api /"],
    ["/api/users?a=1", "api /users?a=1"],
    ["/api/ws", "socket /api/ws"],
    ["/api/ws/7", "socket /api/ws/7"],
    ["/api/wsx", "api /wsx"],
    ["/api/v1.2", "dotted /new/"],
    ["/api/v1.2/b", "dotted /new/b"],
    ["/api/v1x2/b", "api /v1x2/b"],
    ["/api/v1.2/a/b", "below /api/v1.2/a/b"],
  ])("%s reaches %s", async (path, answer) => {
    expect(await fetchText(port, host, path)).toBe(answer);
  });
});
