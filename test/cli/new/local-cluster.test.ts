import { expect, it } from "vitest";
import { withoutRegistryPort } from "../../../src/cli/new/local-cluster.ts";

it.each([
  [{ expose: { port: 5000 } }, { servicePort: 5000, expose: { port: 5002 } }],
  [
    { servicePort: 80, expose: { port: 5000 } },
    { servicePort: 80, expose: { port: 5002 } },
  ],
  [
    { expose: { port: 80, ports: [5000, "53/UDP"] } },
    { expose: { port: 80, ports: [{ port: 5002, targetPort: 5000 }, "53/UDP"] } },
  ],
  [
    { expose: { port: 80, ports: [{ port: 5000, targetPort: 81 }] } },
    { expose: { port: 80, ports: [{ port: 5002, targetPort: 81 }] } },
  ],
])("%j leaves the registry's port for the next free one", (api, expected) => {
  const other = { expose: { port: 5001 } };
  expect(withoutRegistryPort({ services: { api, other } })).toEqual({
    sections: { services: { api: expected, other } },
    notes: [expect.stringContaining("so api is at localhost:5002")],
  });
});

it("a port inside the cluster stays", () => {
  const sections = { services: { api: { port: 5000, expose: { port: 80 } } } };
  expect(withoutRegistryPort(sections)).toEqual({ sections, notes: [] });
});
