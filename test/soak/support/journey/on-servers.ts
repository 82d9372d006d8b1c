import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, vi } from "vitest";
import { file, Internet } from "../../../e2e/support/rented/internet.ts";
import type { RentedServer } from "../../../e2e/support/rented/servers.ts";
import { fromGuide } from "../../../e2e/support/rented/small-shop.ts";
import type { Fixture } from "./journey.ts";
import { journeyDirectory } from "./progress.ts";
import { Shop } from "./shop.ts";
import { Site } from "./site.ts";

export interface ServerSettings {
  /** Every server that the journey creates. The shop starts on the first. */
  readonly servers: readonly [RentedServer, ...RentedServer[]];
  /** The names below example.com that point to it, besides `shop`. @default none */
  readonly names?: readonly string[];
  /** Gets the package that sets up the server. @default that of this checkout */
  readonly firstPackage?: () => Promise<string>;
  /** Changes the stack file before the first deployment. @default no change */
  readonly prepare?: (shop: Shop) => Promise<void> | void;
}

/** The shop on a rented server, after parts 1 and 2 of the guide: with HTTPS, backups and a receiver. */
export class OnServers implements Fixture {
  readonly internet: Internet = new Internet();
  readonly shop: Shop = new Shop();
  readonly site: Site = new Site(this.shop, "https://shop.example.com", file("pebble.crt"));
  readonly #settings: ServerSettings;

  constructor(settings: ServerSettings) {
    this.#settings = settings;
  }

  /** Sets the DNS records of all names. */
  pointAt(...servers: readonly RentedServer[]): void {
    const addresses = servers.map(({ address }) => address);
    const names = ["shop", ...(this.#settings.names ?? [])];
    this.internet.setRecords(Object.fromEntries(names.map((name) => [`${name}.example.com`, addresses])));
  }

  async create(): Promise<void> {
    const { internet, shop, site } = this;
    const { servers, firstPackage, prepare } = this.#settings;
    await shop.create(await firstPackage?.());
    await internet.start();
    await internet.startAccounts();
    await servers[0].create();
    this.pointAt(servers[0]);
    await shop.shown(`${fromGuide("quorum init")} --env-file .env`);
    await shop.adaptStack();
    // Up to 0.4.0, the guide kept this exception.
    const ofEtcd = { rule: "backups", object: "quorum:controlPlane.etcd.backup", reason: "backups are not set up yet" };
    await shop.addBackups(firstPackage === undefined ? {} : { policy: { exceptions: [ofEtcd] } });
    await prepare?.(shop);
    await shop.commit();
    await shop.shown(fromGuide("quorum up"));
    await shop.commit();
    await vi.waitFor(() => site.page(), { timeout: 60_000, interval: 1000 });
  }

  async resume(): Promise<void> {
    this.internet.listen();
    await this.shop.upgrade();
  }

  describe(): Promise<string> {
    const warnings = "get events -A --field-selector type=Warning --sort-by .lastTimestamp";
    const commands = ["get pods -A -o wide", warnings].map((command) =>
      this.shop.kubectl(`${command} --request-timeout=5s 2>&1 | tail -n 60`).catch(String),
    );
    return Promise.all(commands).then((texts) => texts.join("\n"));
  }

  async remove(): Promise<void> {
    // Each checkout may have started a Docker daemon.
    for (const entry of readdirSync(journeyDirectory, { withFileTypes: true }).filter((each) => each.isDirectory()))
      for (const name of ["shop", "blog"])
        if (existsSync(join(journeyDirectory, entry.name, name, ".quorum"))) await new Shop(entry.name, name).discard();
    for (const server of this.#settings.servers) await server.remove();
    await this.internet.stop();
  }
}

/** Runs a script as root. @returns its output */
export async function onServer(server: RentedServer, script: string): Promise<string> {
  const { code, stdout, stderr } = await server.trySsh(`set -e\n${script}`);
  expect(code, stderr).toBe(0);
  return stdout;
}
