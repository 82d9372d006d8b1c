import { expect, test } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { templateOf } from "../../src/engine/kubernetes/live-fields.ts";
import { previewShop, shopSections } from "../support/shop-stack.ts";

const image = "registry.example.com/shop:1.0.0";
const parse = (edition: number, shop: object) =>
  parseConfig(shopSections({ edition, services: { shop: { image, user: 1000, ...shop } } }));
const ports = { web: { port: 8080 }, admin: { port: 9000 } };

test("several ports need the main one", () => {
  expect(() => parse(6, { ports })).toThrow(
    "quorum:services.shop.port is missing, but a service with several ports needs its main one; set it to the one for visitors, probes and calls: 9000 (admin) or 8080 (web)",
  );
  expect(parse(6, { ports, port: 8080 }).services["shop"]?.port).toBe(8080);
  expect(parse(6, { ports: { dns: "53/UDP", tcp: 53 } }).services["shop"]?.port).toBe(53);
});

test.each([
  [ports, 8080, "8080 (web) with the direct engine, but 9000 (admin) with Pulumi"],
  [
    { admin: ports.admin, web: ports.web },
    9000,
    "9000 (admin), whose name is the first in the alphabet, and not 8080 (web)",
  ],
])("up to edition 5, the first of %j is the main one, with a warning", (given, port, text) => {
  const { services, warnings } = parse(5, { ports: given });
  expect([services["shop"]?.port, warnings]).toEqual([
    port,
    [expect.stringContaining(`services.shop.port is missing, so the main port is ${text}`)],
  ]);
});

test("protocol selects the main port among entries with its number", async () => {
  const shop = { image, user: 1000, port: 53, protocol: "udp", ports: { "udp-53": "53/UDP", "tcp-53": 53 } };
  const { objects } = await previewShop({ edition: 6, services: { shop } });
  expect(
    objects.find(({ object }) => object.kind === "Service" && object.metadata.name === "shop")?.object,
  ).toMatchObject({
    spec: { ports: [{ protocol: "UDP" }, { protocol: "TCP" }] },
  });
});

test("the process of a service and a job gets each variable expanded, wherever it is written", async () => {
  const env = { A: "$(HOME)/a $$(Z)", DATABASE_URL: "postgres://$(HOST)/shop", HOME: "/$(Z)", HOST: "db", Z: "z" };
  const { objects, warnings } = await previewShop({
    edition: 6,
    monitoring: { prometheus: { enabled: false } },
    services: { shop: { image, port: 80, env } },
    jobs: { seed: { image, env } },
  });
  const expanded = objects.flatMap(({ object }) => {
    const { env: variables } = templateOf(object).spec?.containers[0] ?? {};
    const values: Record<string, string> = {};
    for (const { name, value = "" } of (variables ?? []) as { name: string; value?: string }[])
      values[name] = value.replaceAll(/\$\$|\$\((\w+)\)/g, (text, other) => (other ? (values[other] ?? text) : "$"));
    return variables === undefined ? [] : [values];
  });
  expect(expanded).toMatchObject(Array(2).fill({ A: "/z/a $(Z)", DATABASE_URL: "postgres://db/shop" }));
  expect(warnings).not.toContain("that text");
});

test.each([
  [6, { A: "$(B)", B: "$(A)" }, "env.B has $(A), which leads back to B"],
  [5, { HOST: "db", DATABASE_URL: "$(HOST)" }, "Pulumi sorts them, so with Pulumi the process gets that text"],
])("edition %i warns of %j", (edition, env, text) => {
  expect(parse(edition, { env }).warnings).toEqual([expect.stringContaining(text)]);
});
