import { describe, expect, it } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { localRequirements } from "../../src/local/requirements.ts";
import { runnableSections } from "../support/stack-sections.ts";

const dev = runnableSections("dev");
const portsOf = (more: Record<string, unknown> = {}) =>
  [...localRequirements(parseConfig({ ...dev, ...more }), "dev").ports].sort((a, b) => a - b);

describe("a stack's local requirements", () => {
  it("include a port for each exposed service and component", () => {
    expect(portsOf()).toEqual([3000, 3001, 4466, 9090, 9093, 9376, 9411, 9428]);
  });

  it("exclude the ports of skipped components", () => {
    expect(portsOf({ ui: {}, monitoring: { prometheus: { enabled: false } } })).toEqual([9376]);
  });

  it("include the ports of the ingress controller and the in-cluster registry", () => {
    const ingress = { controller: "traefik", expose: { httpPort: 8090, httpsPort: 8453 } };
    expect(portsOf({ ingress })).toEqual(expect.arrayContaining([8090, 8453]));
    const registry = {
      kind: "distribution",
      hostname: "registry.local",
      port: 8443,
      htpasswd: `robot:$2y$05$${"a".repeat(53)}`,
    };
    expect(portsOf({ registry })).toContain(8443);
  });

  it("are rejected if a service exposes the port of the local registry", () => {
    const services = { web: { image: "app", port: 5000, expose: { port: 5000 } } };
    expect(() => portsOf({ services, jobs: {} })).toThrow(/exposes port 5000, .* set expose.port to another/);
  });

  it("are rejected for a stack with remote hosts", () => {
    expect(() => localRequirements(parseConfig(runnableSections("prod")), "prod")).toThrow(
      /^quorum:controlPlane\.local of stack prod is not true, .*; use a stack that has, such as --stack dev$/,
    );
  });
});
