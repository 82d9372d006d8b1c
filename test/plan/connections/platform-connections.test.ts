import { describe, expect, test } from "vitest";
import { type Endpoint, isPeer } from "../../../src/plan/calls/peers.ts";
import { catalogGraph } from "../../../src/plan/connections/platform-connections.ts";
import type { PlatformInputs } from "../../../src/plan/catalog/platform-parts.ts";

const network = { inside: [], apiServers: ["10.0.0.1"], nodes: ["10.0.0.1"], apiPorts: [6443] };
const name = (one: Endpoint) => (isPeer(one) ? one.app : one.kind);
const connectionsOf = (stack: Partial<PlatformInputs>, prometheus = true) => {
  const needs = { ingress: { controller: "existing" }, monitoring: { prometheus: { enabled: prometheus } } } as const;
  const { parties, connections } = catalogGraph({ ...needs, ...stack }, network);
  return {
    parties: parties.map(({ place, app }) => `${place}/${app}`),
    connections: connections.map(({ from, to, port }) => `${name(from)} → ${name(to)}: ${port}`),
  };
};

describe("connections of the components in the platform table", () => {
  const exposed = { enabled: true, expose: {} };
  const traefik = { controller: "traefik", expose: { httpPort: 80, httpsPort: 443 } } as const;

  test("are empty if the stack has none of them", () => {
    const harbor = { registry: { kind: "harbor" }, ui: { headlamp: { enabled: false } } } as const;
    expect(connectionsOf({ ...harbor, mesh: { mode: "existing", kiali: exposed } })).toEqual({
      parties: [],
      connections: [],
    });
  });

  test.each([
    [
      "ingress/traefik",
      { ingress: traefik },
      [
        "traefik → api-server: 6443",
        "outside → traefik: 80",
        "outside → traefik: 443",
        "prometheus-server → traefik: 9000",
      ],
    ],
    ["ui/headlamp", { ui: { headlamp: exposed } }, ["headlamp → api-server: 6443", "outside → headlamp: 4466"]],
    [
      "monitoring/kiali",
      { mesh: { mode: "install", kiali: exposed } },
      ["kiali → api-server: 6443", "outside → kiali: 20001"],
    ],
    ["registry/registry", { registry: { kind: "distribution" } }, ["outside → registry: 5000"]],
  ] satisfies [string, Partial<PlatformInputs>, string[]][])("of %s match its row", (peer, stack, connections) => {
    expect(connectionsOf(stack)).toEqual({ parties: [peer], connections });
  });

  test("admit no ingress if nothing is exposed or scraped", () => {
    expect(connectionsOf({ ingress: { controller: "traefik" }, ui: { headlamp: { enabled: true } } }, false)).toEqual({
      parties: ["ingress/traefik", "ui/headlamp"],
      connections: ["traefik → api-server: 6443", "headlamp → api-server: 6443"],
    });
  });
});
