import { randomUUID } from "node:crypto";
import { parse } from "yaml";
import { existingHosts, stopHost } from "../../../../src/local/hosts.ts";
import { shellQuote, valueAt } from "../../../../src/plan/util/index.ts";
import { toolPath } from "../../../../src/local/tools.ts";
import { type Proof, withoutLogin, withProofKeys } from "../proof.ts";
import { readStart, succeed } from "../quorum.ts";
import { repeatDuring } from "../repeat-during.ts";
import { failedVisits } from "./from-router.ts";
import { Internet } from "./internet.ts";
import { fromGuide, SmallShop, smallServer } from "./small-shop.ts";

/** The server on which the story of the guide to rented servers runs, with the shop's repository. */
export interface ShopSite {
  readonly shop: SmallShop;
  /** The shop's hostname. */
  readonly domain: string;
  /** The value of `--host`. */
  readonly login: string;
  start(): Promise<void>;
  stop(): Promise<void>;
  /** Requests the shop during some work, on new connections and without retries. @returns the failed requests */
  failedVisits(work: () => Promise<unknown>): Promise<string[]>;
}

/** A server in a container, behind a router that stands for the internet. */
export class TestSite implements ShopSite {
  readonly internet = new Internet();
  readonly server = smallServer(1);
  readonly shop = new SmallShop();
  readonly domain = "shop.example.com";
  readonly login = `debian@${this.server.address}`;
  /** Stack dev is only kept if it ran before the tests, and two cores cannot run both. */
  readonly #stopped = readStart().wasRunning ? existingHosts() : [];

  async start(): Promise<void> {
    for (const name of this.#stopped) await stopHost(name);
    await this.shop.create();
    await this.internet.start();
    await this.internet.startAccounts();
    await this.server.create();
  }

  async stop(): Promise<void> {
    await this.shop.discard();
    await this.server.remove();
    await this.internet.stop();
    if (this.#stopped.length > 0) await succeed(["start"]);
  }

  /** Gives these names, and no others, an A record for the server. */
  point(...hostnames: string[]): void {
    this.internet.setRecords(Object.fromEntries(hostnames.map((name) => [name, [this.server.address]])));
  }

  failedVisits(work: () => Promise<unknown>): Promise<string[]> {
    return failedVisits([this.server], work);
  }
}

/** The shop on the machine of the person who runs `npm run prove`, with their Docker, SSH keys and network. */
class ProofShop extends SmallShop {
  readonly #proof: Proof;

  constructor(proof: Proof) {
    super("shop", proof.directory);
    this.#proof = proof;
    this.env = withoutLogin(proof);
    // Otherwise npm would install into any project above the temporary directory.
    this.write({ "package.json": '{ "name": "shop", "private": true }\n' });
  }

  override typed(lines: string): Promise<string> {
    return this.shell(lines);
  }

  override async adaptStack(): Promise<void> {
    this.edit({ "ingress/acme/server": "https://acme-staging-v02.api.letsencrypt.org/directory" });
    this.#addProofKeys((key) => key !== "quorum:backup");
    await this.commit();
  }

  /** No receiver can reach the caller, so the stack stays unattended. The bucket's key is never part of a printed line. */
  override async addBackups(): Promise<void> {
    const stack = this.#stack();
    this.addKeys("quorum:backup");
    this.edit({
      "backup/repository": `s3:${this.#proof.bucket?.replace(/\/$/, "")}/quorum-proof-${Date.now()}`,
      "monitoring/alertmanager": valueAt(stack, ["quorum:monitoring", "alertmanager"]),
    });
    this.#addProofKeys((key) => key === "quorum:backup");
    this.env = { ...this.env, BACKUP_PASSWORD: randomUUID() };
    const variables = ["BACKUP_PASSWORD", "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"];
    const lines = fromGuide("secret set").split("\n");
    await this.shown(variables.map((name, index) => `printenv ${name} | ${lines[index]}`).join("\n"));
  }

  override async kubectl(args: string): Promise<string> {
    return this.typed(`${shellQuote(await toolPath("kubectl"))} --kubeconfig .quorum/prod.kubeconfig ${args}`);
  }

  /** Sends every hostname to the server, as most have no record. No client trusts a certificate of the staging server. */
  override curl(args: string): Promise<string> {
    const host = valueAt(this.#stack(), ["quorum:controlPlane", "hosts", "server-1"]);
    const address = String(valueAt(host, ["publicAddress"]) ?? valueAt(host, ["address"]));
    const target = `--insecure --noproxy '*' --connect-to ${shellQuote(`::${address}:`)}`;
    return this.typed(`curl -sS --fail-with-body --connect-timeout 8 --max-time 20 ${target} ${args}`);
  }

  #stack(): unknown {
    return valueAt(parse(this.read("Pulumi.prod.yaml")), ["config"]);
  }

  #addProofKeys(isWanted: (key: string) => boolean): void {
    const keys = Object.fromEntries(Object.entries(this.#proof.keys).filter(([key]) => isWanted(key)));
    this.write({ "Pulumi.prod.yaml": withProofKeys(this.read("Pulumi.prod.yaml"), { keys }) });
  }
}

/** The server of `npm run prove -- --host`, which stays as the story leaves it. */
export function givenSite(proof: Proof): ShopSite {
  const { host: login = "", domain = "shop.example.com" } = proof;
  const shop = new ProofShop(proof);
  const visitDuring = async (work: () => Promise<unknown>): Promise<string[]> => {
    const failed: string[] = [];
    await repeatDuring(work, 400, () =>
      shop.curl(`https://${domain}`).catch((error: Error) => failed.push(error.message)),
    );
    return failed;
  };
  return { shop, domain, login, start: () => shop.install(), stop: () => Promise.resolve(), failedVisits: visitDuring };
}
