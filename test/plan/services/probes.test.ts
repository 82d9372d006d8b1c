import { describe, expect, it } from "vitest";
import { planProbes, type ProbedService } from "../../../src/plan/services/probes.ts";

const connect = { tcpSocket: { port: "portapi" } };
const get = (path: string, more: object = {}) => ({ httpGet: { path, port: "portapi", ...more } });

describe("a service is probed", () => {
  it.each<[string, ProbedService, object | undefined, object | undefined]>([
    ["with a TCP connection", { port: 80 }, connect, connect],
    ["not at all without a port", {}, undefined, undefined],
    ["not at all for UDP", { port: 514, protocol: "udp" }, undefined, undefined],
    ["not at all if probes are disabled", { port: 80, probes: false }, undefined, undefined],
    [
      "on its first TCP port",
      { ports: { dns: { port: 53, protocol: "UDP" }, web: { port: 80 } } },
      { tcpSocket: { port: "web" } },
      { tcpSocket: { port: "web" } },
    ],
    ["on a path for readiness", { port: 80, probes: { path: "/healthz" } }, get("/healthz"), connect],
    [
      "with its hostname",
      { port: 80, probes: { path: "/healthz" }, hostname: "shop.example.com" },
      get("/healthz", { httpHeaders: [{ name: "Host", value: "shop.example.com" }] }),
      connect,
    ],
    ["on two paths", { port: 80, probes: { readinessPath: "/r", livenessPath: "/l" } }, get("/r"), get("/l")],
    ["with gRPC", { port: 50051, probes: { grpc: true } }, { grpc: { port: 50_051 } }, connect],
    [
      "elsewhere with HTTPS",
      { port: 80, probes: { path: "/h", port: 8443, scheme: "HTTPS" } },
      { httpGet: { path: "/h", port: 8443, scheme: "HTTPS" } },
      { tcpSocket: { port: 8443 } },
    ],
    ["with a command, without a port", { probes: { command: ["ready"] } }, { exec: { command: ["ready"] } }, undefined],
    ["like the sample app", { role: "web", port: 80 }, get("/health"), get("/api/job/alive/check")],
    [
      "only on its own path",
      { role: "web", port: 80, probes: { readinessPath: "/healthz" } },
      get("/healthz"),
      connect,
    ],
  ])("%s", (_, service, ready, alive) => {
    const { startupProbe, readinessProbe, livenessProbe } = planProbes(service);
    for (const probe of [startupProbe, readinessProbe]) {
      if (ready === undefined) expect(probe).toBeUndefined();
      else expect(probe).toMatchObject(ready);
    }
    if (alive === undefined) expect(livenessProbe).toBeUndefined();
    else expect(livenessProbe).toMatchObject(alive);
  });

  it("has a longer timeout for an exec probe", () => {
    const timeout = (probes: object) => planProbes({ port: 80, probes }).readinessProbe?.timeoutSeconds;
    expect([{}, { command: ["ready"] }, { command: ["ready"], timeoutSeconds: 2 }].map(timeout)).toEqual([1, 10, 2]);
  });

  it("has five minutes to start if its image is unknown", () => {
    expect(planProbes({ port: 80 }).startupProbe).toMatchObject({ periodSeconds: 1, failureThreshold: 300 });
    expect(planProbes({ port: 80, role: "web" }).startupProbe).toMatchObject({ failureThreshold: 60 });
  });
});
