import { expect, test } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { appOf } from "../../src/import/import-app.ts";
import type { Ask } from "../../src/import/sources/choices.ts";
import { withCluster } from "../../src/import/stack/cluster-choice.ts";
import { parseDomains, withDomains } from "../../src/import/stack/domains.ts";
import { type Server, serversSection } from "../../src/import/stack/servers.ts";
import { hostPortAddresses } from "../../src/plan/ingress/index.ts";

const server = (reachedAt: string, addresses = [reachedAt]): Server => ({
  ...{ login: { host: reachedAt, port: 2222, user: "debian" }, reachedAt, addresses, hostKey: undefined },
  ...{ architecture: "arm64", cpus: 2, memoryMiB: 3900, diskGiB: 39.2 },
});
const five = ["192.0.2.11", "192.0.2.12", "192.0.2.13", "198.51.100.11", "203.0.113.11"];

test.each<[string, Server[], string[]]>([
  ["NAT, in the default range of Services", [server("203.0.113.11", ["10.96.0.4"])], ["203.0.113.11"]],
  ["SSH through a VPN", [server("10.8.0.2", ["203.0.113.11", "10.8.0.2"])], ["203.0.113.11"]],
  ["addresses that end alike", five.map((address) => server(address)), five],
])("ARM servers with %s make a valid stack", (_, servers, records) => {
  const app = { images: { builds: { web: { context: "." } } }, services: { web: { image: "web", port: 3000 } } };
  const config = parseConfig({
    edition: 4,
    ...withCluster(app, { context: "", domains: [], controlPlane: serversSection("shop", servers) }),
  });
  expect(hostPortAddresses(config)).toEqual(records);
  expect(config.controlPlane).toMatchObject({ ssh: { port: 2222 } });
  expect(Object.values(config.images.builds).map(({ platform }) => platform)).toEqual(["linux/arm64", "linux/arm64"]);
});

test("of two published services, the option or an answer chooses one, and the other stays private", async () => {
  const published = { port: 80, expose: { port: 8080 } };
  const app = { ...appOf(undefined, {}), sections: { services: { admin: published, web: published } } };
  const choose = async (value: string, ask?: Ask) =>
    (await withDomains(app, parseDomains([value]), ask)).sections["services"];
  const expected = {
    admin: { port: 80 },
    web: { port: 80, ingress: { hostname: "shop.example.com", tls: { issuer: "letsencrypt" } } },
  };
  const answers = ["wbe", "web"];
  expect(await choose("web=https://Shop.example.com/")).toEqual(expected);
  expect(await choose("shop.example.com", () => Promise.resolve(answers.shift() ?? ""))).toEqual(expected);
  await expect(choose("shop.example.com")).rejects.toThrow("as in --domain admin=shop.example.com");
  await expect(choose("db=shop.example.com")).rejects.toThrow("use admin or web");
});

test.each(["shop", "*.example.com", "203.0.113.11", "example.com/shop", "example.com:8443"])(
  "%s is no domain",
  (value) => {
    expect(() => parseDomains([value])).toThrow(`--domain is "${value}"`);
  },
);
