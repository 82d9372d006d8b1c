import { expect } from "vitest";
import { parse } from "yaml";
import { shellQuote, valueAt } from "../../../../src/plan/util/index.ts";
import { internet } from "../../../e2e/support/rented/internet.ts";
import type { Step } from "../journey/journey.ts";
import { databasePassword } from "../journey/shop.ts";
import type { Story } from "./story.ts";

const up = "npx quorum up --yes";
const apiKey = "controlPlane/network/apiSourceRanges";
/** Two addresses of the router, on which all commands run. */
const [office, cafe] = [internet, "10.211.0.2"];
const soon = { timeout: 120_000, interval: 2000 };

/** Answers each datagram with its sender's address, and its probes over HTTP. */
const echo = [
  'const socket = require("dgram").createSocket("udp4")',
  'socket.on("message", (_, { address, port }) => socket.send(address, port, address)).bind(5683)',
  'require("http").createServer((_, response) => response.end()).listen(8080)',
  'process.on("SIGTERM", () => process.exit())',
].join("; ");

/** TCP and UDP ports of the server, and the limit of its API to some addresses. */
export function portSteps(step: Step, { fixture: { shop }, server }: Story): void {
  /** Gives the router's new connections to the server this source. */
  const moveTo = (address: string): Promise<string> =>
    shop.typed(
      `ip address replace ${cafe}/32 dev lo; ip route replace ${server.address} dev ${server.name} src ${address}`,
    );
  const from = async <Result>(address: string, work: () => Promise<Result>): Promise<Result> => {
    await moveTo(address);
    return work().finally(() => moveTo(office));
  };
  /** The client's address as PostgreSQL sees it, or the driver's error. */
  const askDatabase = async (): Promise<string> => {
    const url = `postgres://postgres:${databasePassword}@${server.address}:15432/shop`;
    const script = `new (require("pg").Pool)({ connectionString: "${url}", connectionTimeoutMillis: 5000 })
      .query("SELECT host(inet_client_addr()) AS address")
      .then(({ rows }) => rows[0].address, ({ message }) => message)
      .then((text) => { console.log(text); process.exit(); })`;
    return (await shop.typed(`NODE_PATH=app/vendor node -e ${shellQuote(script)}`)).trim();
  };
  const sendDatagram = (): Promise<string> =>
    shop.typed(`echo hello | socat -t 3 - UDP:${server.address}:5683 || true`);
  const reachesApi = async (host: string = server.address): Promise<boolean> => {
    const curl = `curl -ks --noproxy '*' --max-time 10 -o /dev/null -w '%{http_code}' 'https://${host}:6443/livez'`;
    return (await shop.typed(`${curl} || true`)) !== "000";
  };
  const deploy = async (keys: Readonly<Record<string, unknown>>): Promise<string> => {
    shop.edit(keys);
    await shop.commit();
    return shop.shown(up);
  };

  step("the server opens a TCP and a UDP port, and its API, only to the office", async () => {
    await moveTo(office);
    expect([await from(cafe, reachesApi), await reachesApi(`[${server.ipv6}]`)]).toEqual([true, true]);
    const output = await deploy({
      [apiKey]: [office],
      "services/db/expose": { hostPorts: [{ port: 15_432, targetPort: 5432 }], sourceRanges: [office] },
      "services/echo": {
        image: valueAt(parse(shop.read("Pulumi.prod.yaml")), ["config", "quorum:services", "web", "image"]),
        command: ["node", "-e", echo],
        port: 8080,
        user: "1000",
        resources: { cpuMillis: 10, memoryMiB: 32, memoryLimitMiB: 256 },
        expose: { hostPorts: ["5683/UDP"], sourceRanges: [office] },
      },
    });
    expect(output).toContain(`tcp://${server.address}:15432`);
    // A pod has written the addresses of these ports, so pods still reach the API.
    await expect.poll(askDatabase, soon).toBe(office);
    await expect.poll(sendDatagram, soon).toBe(office);
    expect(await from(cafe, askDatabase)).toContain("timeout");
    expect(await from(cafe, sendDatagram)).toBe("");
    expect([await reachesApi(), await from(cafe, reachesApi), await reachesApi(`[${server.ipv6}]`)]).toEqual([
      true,
      false,
      false,
    ]);
  });

  step("up does not shut out its own machine", async () => {
    expect(await shop.withKeys({ [apiKey]: [cafe] }, () => shop.exits(1, up))).toContain(office);
    expect([await reachesApi(), await from(cafe, reachesApi)]).toEqual([true, false]);
  });

  step("an address that the list omits is told the key, and gets back in by an up with SSH", async () => {
    await from(cafe, async () => {
      expect(await shop.exits(1, "npx quorum history")).toContain("apiSourceRanges");
      await deploy({ [apiKey]: [cafe] });
      await shop.shown("npx quorum history");
    });
    expect(await reachesApi()).toBe(false);

    // Now the office is shut out, and removes all of these keys.
    await deploy({ [apiKey]: undefined, "services/db/expose": undefined, "services/echo": undefined });
    expect([await reachesApi(), await from(cafe, reachesApi)]).toEqual([true, true]);
    await expect.poll(askDatabase, soon).toContain("ECONNREFUSED");
  });
}
