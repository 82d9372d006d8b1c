import { expect } from "vitest";
import { parse } from "yaml";
import { serviceState } from "../../../../src/local/background-service.ts";
import { internalApiName } from "../../../../src/plan/control-plane/layout/index.ts";
import type { RentedServer } from "../../../e2e/support/rented/servers.ts";
import { etcdContainer } from "../broken-etcd.ts";
import { onServer, type OnServers } from "../journey/on-servers.ts";

export const hosts = ["server-1", "server-2", "server-3"] as const;
export type Host = (typeof hosts)[number];

export const patiently = { timeout: 420_000, interval: 2000 };

/** Writes a ConfigMap about twice a second, at the first API server that answers, and prints the name of each acknowledged one. */
const writer = `cd .. && touch writing
for number in $(seq 3000); do
  [ -e writing ] || break
  for address in $ADDRESSES; do
    name=$PREFIX-$number-\${address##*.}
    curl --silent --fail --insecure --max-time 2 --output /dev/null --header @writer.header --json "{\\"metadata\\":{\\"name\\":\\"$name\\"}}" \\
      https://$address:6443/api/v1/namespaces/ledger/configmaps && echo "$name $(date +%s%3N)" >>acknowledged && break
  done
  sleep 0.5
done`;

/** The servers of the stack file. It says which are in use, so a later process finds them too. */
export class Cluster {
  readonly fixture: OnServers;
  readonly #all: readonly RentedServer[];

  /** @param all every server of the journey, the first of which has the number 1 */
  constructor(fixture: OnServers, all: readonly RentedServer[]) {
    this.fixture = fixture;
    this.#all = all;
  }

  #entryOf(host: Host): { readonly address?: string; readonly hostKey?: string } {
    return parse(this.fixture.shop.read("Pulumi.prod.yaml")).config["quorum:controlPlane"].hosts[host] ?? {};
  }

  serverOf(host: Host): RentedServer {
    const { address } = this.#entryOf(host);
    return this.#all.find((server) => server.address === address) ?? expect.fail(`no server has ${address}`);
  }

  get servers(): RentedServer[] {
    return hosts.map((host) => this.serverOf(host));
  }

  /** Creates a server, and gives it to a host of the stack file. */
  async rent(host: Host, number: number): Promise<void> {
    const { shop } = this.fixture;
    const server = this.#all[number - 1] ?? expect.fail(`there is no server ${number}`);
    await server.remove();
    await server.create();
    const hostKey = await shop.hostKeyOf(server);
    shop.edit({
      [`controlPlane/hosts/${host}/address`]: server.address,
      [`controlPlane/hosts/${host}/hostKey`]: hostKey,
    });
  }

  /** Whether `rent` has given that server to the host. It may then have joined, so a repeated step must not create it again. */
  hasRented(host: Host, number: number): boolean {
    const { address, hostKey } = this.#entryOf(host);
    return address === this.#all[number - 1]?.address && hostKey !== undefined;
  }

  /** Starts a server that a failed step has left off. */
  async ensureOn(host: Host): Promise<void> {
    const server = this.serverOf(host);
    if (serviceState(server.name) === "running") return;
    await server.powerOn();
    await this.expectWhole();
    this.fixture.pointAt(...this.servers);
  }

  /** Asks the host that no step loses alone. The kubeconfig has only the first host's address. */
  kubectl(args: string): Promise<string> {
    const { address } = this.serverOf("server-3");
    return this.fixture.shop.kubectl(`--server https://${address}:6443 --tls-server-name ${internalApiName} ${args}`);
  }

  etcdctl(host: Host, args: string): Promise<string> {
    const pki = "/etc/kubernetes/pki/etcd";
    const login = `--endpoints https://127.0.0.1:2379 --cacert ${pki}/ca.crt --cert ${pki}/healthcheck-client.crt --key ${pki}/healthcheck-client.key`;
    return onServer(
      this.serverOf(host),
      `ctr -n k8s.io tasks exec --exec-id test-$$ ${etcdContainer} etcdctl ${login} ${args} </dev/null`,
    );
  }

  /** The status of the member on a host. */
  async member(host: Host): Promise<{ readonly id: string; readonly isLeader: boolean; readonly version: string }> {
    const [, id = "", version = "", ...rest] = (await this.etcdctl(host, "endpoint status")).split(", ");
    return { id, version, isLeader: rest.find((field) => /^(true|false)$/.test(field)) === "true" };
  }

  /** Waits until each server is a Ready node with a healthy member, and serves the shop with its database. */
  async expectWhole(): Promise<void> {
    const { shop } = this.fixture;
    const ready = `get nodes -o 'jsonpath={..conditions[?(@.type=="Ready")].status}'`;
    await expect.poll(() => this.kubectl(ready), patiently).toBe("True True True");
    for (const host of hosts) {
      const { address } = this.serverOf(host);
      await expect.poll(() => this.etcdctl(host, "endpoint health 2>&1"), patiently).toContain("is healthy");
      const ask = () => shop.curl(`--connect-to ::${address}: 'https://shop.example.com/shipped?none'`);
      await expect.poll(ask, patiently).toBe("0");
    }
    expect((await this.etcdctl("server-2", "member list")).match(/, started, /g)).toHaveLength(3);
  }

  /** Creates the account that `underWrites` uses. */
  async prepareWrites(): Promise<void> {
    const { shop } = this.fixture;
    for (const object of [
      "namespace ledger",
      "role writer -n ledger --verb create --resource configmaps",
      "rolebinding writer -n ledger --role writer --serviceaccount ledger:default",
    ])
      await shop
        .kubectl(`create ${object} --dry-run=client -o yaml >../object.yaml`)
        .then(() => shop.kubectl("apply -f ../object.yaml"));
    const token = await shop.kubectl("create token default -n ledger --duration 6h");
    shop.write({ "../writer.header": `Authorization: Bearer ${token.trim()}`, "../acknowledged": "" });
  }

  /** Writes to Kubernetes during some work. No acknowledged write may be lost. @returns the longest pause between two, in seconds */
  async underWrites(work: () => Promise<unknown>): Promise<number> {
    const { shop } = this.fixture;
    const [prefix, addresses] = [`write-${Date.now()}`, this.servers.map(({ address }) => address).join(" ")];
    const times = () =>
      [...shop.read("../acknowledged").matchAll(new RegExp(`${prefix}\\S+ (\\d+)`, "g"))].map(([, time]) =>
        Number(time),
      );
    const writing = shop.typed(`PREFIX=${prefix} ADDRESSES='${addresses}'\n${writer}`);
    const awaitWrite = async (after: number) =>
      expect.poll(() => times().at(-1), { ...patiently, interval: 250 }).toBeGreaterThan(after);
    try {
      await awaitWrite(0);
      await work();
      await awaitWrite(Date.now());
    } finally {
      await shop.shell("rm ../writing");
      await writing;
    }
    await this.expectWrites();
    const pause = Math.max(...times().map((time, index, all) => time - (all[index - 1] ?? time))) / 1000;
    console.log(`${times().length} writes to Kubernetes, at most ${pause.toFixed(1)} s apart`);
    return pause;
  }

  /** Kubernetes has every write that it has ever acknowledged. */
  async expectWrites(): Promise<void> {
    const { shop } = this.fixture;
    const names = new Set((await this.kubectl("get configmaps -n ledger -o 'jsonpath={..metadata.name}'")).split(" "));
    const acknowledged = shop.read("../acknowledged").match(/^\S+/gm) ?? expect.fail("no write was acknowledged");
    expect(acknowledged.filter((name) => !names.has(name))).toEqual([]);
  }
}
