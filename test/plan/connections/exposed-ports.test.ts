import { expect, it } from "vitest";
import { parseConfig } from "../../../src/config/parse.ts";
import { planConnections } from "../../../src/plan/connections/index.ts";

const planned = (expose: object) => {
  const config = parseConfig({
    controlPlane: { mode: "existing", context: "test" },
    platform: "shared",
    images: { registry: "localhost:5001", digests: "allowed" },
    services: { proxy: { image: "x/proxy:1", port: 80, expose } },
  });
  const { connections } = planConnections(config);
  return {
    ports: config.services["proxy"]?.ports,
    open: connections.flatMap(({ from, port, protocol }) => (from.kind === "outside" ? [`${port}/${protocol}`] : [])),
  };
};

it("external clients can connect to each exposed port, at the container's number", () => {
  const { ports, open } = planned({ port: 8080, ports: [443, "53/UDP", { port: 222, targetPort: 22 }] });
  expect(open).toEqual(["80/TCP", "443/TCP", "53/UDP", "22/TCP"]);
  expect(ports).toEqual({
    "tcp-443": { port: 443, protocol: "TCP" },
    "udp-53": { port: 53, protocol: "UDP" },
    "tcp-22": { port: 22, protocol: "TCP" },
  });
});

it("a port can be exposed only once", () => {
  expect(() => planned({ port: 443, ports: [443] })).toThrow(/expose\.ports\.0 is 443, but .* already has that port/);
});

it("TCP and UDP can share the number of a port", () => {
  expect(planned({ port: 8080, ports: [53, "53/UDP"] }).open).toEqual(["80/TCP", "53/TCP", "53/UDP"]);
});
