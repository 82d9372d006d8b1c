import { readFileSync, symlinkSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { parse, parseDocument, stringify } from "yaml";
import { ensureImages } from "../../../src/local/local-images.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import { kubeconfig, kubectl } from "../../e2e/support/quorum.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { UserRepository } from "../../support/user-repository.ts";
import { checkOutRelease } from "../support/first-release.ts";
import { type LoneApiServer, startApiServer } from "../support/lone-api-server.ts";
import { RealCli } from "../../e2e/support/real-engine/real-cli.ts";
import { removeRemains } from "../support/remove-remains.ts";
import { noMonitoring } from "../support/small-sections.ts";

/** One state on several machines, with the real Pulumi CLI and Kubernetes provider. No machine has the kubeconfig's path of another. */
const cli = new RealCli();

/** The last commit that stored the path of KUBECONFIG in the state. */
const storesPath = "1d39fba4";

const quorum = "node src/cli/main.ts";
const pulumiUp = "pulumi up --yes --skip-preview";

/** A line of Pulumi's summary for anything but an update. */
const recreation = /\d+ (created|replaced|deleted)$/m;

const web = {
  image: "busybox",
  command: ["sh", "-c", "trap exit TERM; busybox httpd -f -p 8080 & wait"],
  port: 8080,
  scrape: false,
  resources: { cpuMillis: 5 },
  volumes: { data: { mountPath: "/data", storageGiB: 1, backup: false } },
};

/** The local cluster's kubeconfig, with another name for its context. */
function kubeconfigWith(context: string): string {
  const file = parse(readFileSync(kubeconfig, "utf8")) as { contexts: object[] };
  return stringify({ ...file, contexts: [{ ...file.contexts[0], name: context }], "current-context": context });
}

/** A team's backend and committed files, and the machines that use them. */
class Team {
  readonly stack: string;
  readonly #backend = new UserRepository("state");
  readonly #machines: UserRepository[] = [];

  constructor(stack: string) {
    this.stack = stack;
  }

  /** Deploys the stack with the code that stores the path, on a machine that is deleted afterwards. */
  async deployEarlier(hasRecord: boolean, access = kubeconfigWith("team"), sections: object = {}): Promise<void> {
    const config = {
      "quorum:owner": "shop-3f9a1c",
      "quorum:platform": "shared",
      "quorum:controlPlane": { mode: "existing", context: "team" },
      "quorum:namespaces": { apps: this.stack, monitoring: `${this.stack}-monitoring` },
      "quorum:images": { registry: "localhost:5000", mirror: "localhost:5000", digests: "allowed" },
      "quorum:storage": { provisioner: "existing", className: "local-path", retain: false },
      "quorum:monitoring": noMonitoring,
      "quorum:services": { web },
      ...sections,
    };
    const first = this.#open(access);
    checkOutRelease(first.directory, storesPath);
    first.write({ [`Pulumi.${this.stack}.yaml`]: stringify({ config }, { aliasDuplicateObjects: false }) });
    if (hasRecord) await first.shell(`${quorum} inspect`);
    await first.shell(`pulumi stack init ${this.stack} && ${pulumiUp}`);
    expect(await first.shell("pulumi stack export")).toContain(first.env["KUBECONFIG"]);
    await this.commit(first);
    first.remove();
  }

  /** A new machine with today's code and the committed files. */
  async machine(access = kubeconfigWith("team")): Promise<UserRepository> {
    const machine = this.#open(access);
    await machine.shell(`cp -r ${packageRoot}/{components,data,policy,src,index.ts,main.js,package.json,package-lock.json} .
      ln -s ${packageRoot}/node_modules . && cp ${this.#backend.directory}/*.yaml .`);
    return machine;
  }

  async commit(machine: UserRepository): Promise<void> {
    await machine.shell(`cp Pulumi.yaml *.${this.stack}.yaml ${this.#backend.directory}`);
  }

  edit(machine: UserRepository, section: string, value: object): void {
    const document = parseDocument(machine.read(`Pulumi.${this.stack}.yaml`));
    document.setIn(["config", `quorum:${section}`], value);
    machine.write({ [`Pulumi.${this.stack}.yaml`]: document.toString() });
  }

  #open(access: string): UserRepository {
    const machine = new UserRepository("shop", { "../kubeconfig": access });
    const home = dirname(machine.directory);
    // A checkout needs the pinned Node, which runs TypeScript.
    symlinkSync(process.execPath, join(home, "node"));
    machine.env = {
      ...cli.env,
      PATH: [home, cli.env["PATH"]].join(delimiter),
      CI: "true",
      KUBECONFIG: join(home, "kubeconfig"),
      PULUMI_HOME: join(home, "pulumi-home"),
      PULUMI_BACKEND_URL: `file://${this.#backend.directory}`,
      PULUMI_STACK: this.stack,
    };
    this.#machines.push(machine);
    return machine;
  }

  /** The UIDs of the stack's objects in the local cluster. */
  uids(): Promise<string> {
    const kinds = "deployments,services,persistentvolumeclaims,networkpolicies,serviceaccounts";
    return kubectl(["get", kinds, "--namespace", this.stack, "--output", "jsonpath={.items[*].metadata.uid}"]);
  }

  async remove(): Promise<void> {
    await removeRemains(this.stack);
    this.removeMachines();
  }

  removeMachines(): void {
    for (const repository of [...this.#machines, this.#backend]) repository.remove();
  }
}

beforeAll(async () => {
  await ensureImages(["busybox"], console.log);
  await cli.start();
});
afterAll(() => cli.stop());

describe.each([
  { name: "plain pulumi up, without a record", up: pulumiUp, stack: "state-plain", hasRecord: false },
  { name: "quorum up, with a record", up: `${quorum} up`, stack: "state-quorum", hasRecord: true },
])("$name", ({ up, stack, hasRecord }) => {
  const team = new Team(stack);
  const isPlain = up === pulumiUp;
  let uids: string;

  beforeAll(async () => {
    await team.deployEarlier(hasRecord);
    uids = await team.uids();
    expect(uids.split(" ").length).toBeGreaterThan(3);
  });
  afterAll(() => team.remove());

  test("removes the path from an old state and replaces nothing; then no machine sees a change", async () => {
    const [second, third] = [await team.machine(), await team.machine()];
    await second.shell(`${quorum} preview`);
    expect(await second.shell(up)).not.toMatch(recreation);
    expect(await team.uids()).toBe(uids);
    expect(await second.shell("pulumi stack export")).not.toContain("kubeconfig");
    for (const machine of [second, third]) await machine.shell("pulumi preview --expect-no-changes");
    await third.shell(`${quorum} preview --expect-no-changes && pulumi refresh --yes --expect-no-changes`);
  });

  test("keeps every object if the context is renamed", async () => {
    const machine = await team.machine(kubeconfigWith("renamed"));
    team.edit(machine, "controlPlane", { mode: "existing", context: "renamed" });
    // So that quorum refreshes the state, which still has the old name.
    if (!isPlain) await kubectl(["scale", "deployment", "web", "--replicas=0", "--namespace", stack]);
    expect(await machine.shell(up)).not.toMatch(recreation);
    expect(await team.uids()).toBe(uids);
    await team.commit(machine);
  });

  test("is deleted from another machine", async () => {
    const machine = await team.machine(kubeconfigWith("renamed"));
    await machine.shell(isPlain ? "pulumi destroy --yes" : `${quorum} down`);
    expect(await team.uids()).toBe("");
  });
});

test.each([
  ["quorum", `${quorum} up`],
  ["Pulumi's commands", `${pulumiUp} && ${pulumiUp} --refresh`],
])("a stack moves with %s to another cluster once that is recorded, and stays in the old one", async (_, up) => {
  const team = new Team("state-move");
  const [from, to] = [await startApiServer(temporaryDirectory()), await startApiServer(temporaryDirectory())];
  onTestFinished(async () => {
    await Promise.all([from.stop(), to.stop()]);
    team.removeMachines();
  });
  const policies = (server: LoneApiServer) =>
    server.kubectl(["get", "networkpolicies", "--namespace", team.stack, "-o", "jsonpath={.items[*].metadata.uid}"]);
  // These clusters have no controllers.
  const unawaited = { metadata: { annotations: { "pulumi.com/skipAwait": "true" } } };
  const sections = { "quorum:services": {}, "quorum:patches": { "ResourceQuota *": unawaited } };
  await team.deployEarlier(true, from.kubeconfig("team"), sections);
  const before = await policies(from);
  expect(before).not.toBe("");

  const machine = await team.machine(to.kubeconfig("team"));
  await expect(machine.shell(up)).rejects.toThrow("the stack is to move to this one, record it");
  await machine.shell(`${quorum} inspect && ${up} && pulumi preview --expect-no-changes`);
  expect((await policies(to)).match(/\S+/g)).toHaveLength(before.split(" ").length);
  expect(await policies(from)).toBe(before);
});

test("quorum down deletes a stack whose state has the path of another machine", async () => {
  const team = new Team("state-down");
  onTestFinished(() => team.remove());
  await team.deployEarlier(false);
  await (await team.machine()).shell(`${quorum} down`);
  expect(await team.uids()).toBe("");
});
