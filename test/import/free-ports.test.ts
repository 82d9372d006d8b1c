import { expect, it } from "vitest";
import { withFreePorts } from "../../src/import/stack/free-ports.ts";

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
  expect(withFreePorts({ services: { api, other } }, true)).toEqual({
    sections: { services: { api: expected, other } },
    todos: [
      {
        service: "api",
        text: expect.stringContaining("taken by the local cluster's registry, so it has 5002 outside"),
      },
    ],
  });
});

it("a port inside the cluster stays", () => {
  const sections = { services: { api: { port: 5000, expose: { port: 80 } } } };
  expect(withFreePorts(sections, true)).toEqual({ sections, todos: [] });
});

it("the first service keeps a port, and no other loses its own to the one that moves", () => {
  const at = (port: number) => ({ expose: { port } });
  const services = {
    api: at(3000),
    admin: at(3000),
    site: at(3001),
    flask: at(5000),
    dns: { protocol: "udp", ...at(3000) },
  };
  expect(withFreePorts({ services }, false)).toEqual({
    sections: { services: { ...services, admin: { servicePort: 3000, ...at(3002) } } },
    todos: [{ service: "admin", text: expect.stringContaining("port 3000 is taken by api, so it has 3002 outside") }],
  });
});
