import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test, vi } from "vitest";
import { chooseEngine, describeEngine, type EngineName } from "../../src/engine/choose-engine.ts";
import { markPulumiStack, readEngineRecord } from "../../src/engine/inventory/engine-record.ts";
import { inventoryObject } from "../../src/engine/inventory/inventory.ts";
import { plainHome } from "../../src/engine/inventory/stack-home.ts";
import { findPulumi } from "../../src/program/project/find-pulumi.ts";
import { openPulumi } from "../../src/engine/pulumi-cli/pulumi-cli.ts";
import type { KubeObject } from "../../src/engine/runtime/objects.ts";
import { FakeCluster } from "../support/fake-kubectl.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { loginTo } from "../support/pulumi-login.ts";
import { temporaryDirectory, temporaryWorkspace } from "../support/temporary-files.ts";

const claim = { stack: "dev", owner: "shop-1", existing: undefined };
const inventory = (owner?: string) => inventoryObject(plainHome("dev", owner), { entries: [], outputs: {} });
const workload = (manager: string, owner = "shop-1") =>
  ({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: {
      name: "web",
      namespace: "apps",
      labels: { "quorum.dev/stack": "dev", "quorum.dev/owner": owner },
      managedFields: [{ manager, operation: "Apply" }],
    },
  }) as KubeObject;
const used = [{ type: "pulumi:pulumi:Stack" }, { type: "kubernetes:core/v1:Namespace" }];

interface Machine {
  readonly requested?: EngineName;
  readonly objects?: readonly KubeObject[];
  /** The backend that the last `up` of the Pulumi CLI has recorded. */
  readonly recorded?: string;
  readonly login?: string;
  readonly isInBackend?: boolean;
  /** The resources of a state that an earlier release has left in the checkout. */
  readonly localState?: readonly object[];
  readonly isInstalled?: boolean;
}

async function choose({
  requested,
  objects = [],
  recorded,
  login,
  isInBackend,
  localState,
  isInstalled = true,
}: Machine) {
  const workspace = temporaryWorkspace({ "Pulumi.yaml": "name: shop\n" });
  loginTo(login);
  fakeProgram("pulumi", isInBackend === true ? "true" : "echo \"error: no stack named 'dev' found\" >&2; exit 6");
  if (!isInstalled) for (const name of ["PATH", "PULUMI_HOME"]) vi.stubEnv(name, "/nowhere");
  if (localState !== undefined) {
    const file = join(workspace.stateDir, "state/.pulumi/stacks/shop/dev.json");
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, JSON.stringify({ version: 3, checkpoint: { latest: { resources: localState } } }));
  }
  const cluster = new FakeCluster(objects);
  cluster.onWrite = (write) => cluster.put(...write.objects);
  if (recorded !== undefined) await markPulumiStack(cluster.kubectl, claim, recorded);
  const readRecord = () => readEngineRecord(cluster.kubectl, claim);
  return chooseEngine({ requested, workspace, project: "shop", stack: "dev", readRecord }).finally(vi.unstubAllEnvs);
}

const [login, local] = ["s3://state", ".quorum/state"];

test.each<[string, Machine, string]>([
  ["a new stack without a login", {}, "direct"],
  ["a new stack with a login", { login }, "user"],
  ["a new stack with a login, but no CLI", { login, isInstalled: false }, "direct"],
  ["a stack with an inventory", { objects: [inventory("shop-1")], login, isInBackend: true }, "direct"],
  ["a stack with an inventory of format 1", { objects: [inventory()], login }, "direct"],
  [
    "a new stack beside that of another repository",
    { objects: [inventory("b"), workload("pulumi-k", "b")], login },
    "user",
  ],
  ["a stack that has lost its inventory", { objects: [workload("quorum")], login }, "direct"],
  ["a stack in the backend", { objects: [workload("pulumi-kubernetes")], login, isInBackend: true }, "user"],
  ["such a stack after dev", { objects: [inventory("shop-1")], recorded: login, login, isInBackend: true }, "user"],
  ["a local state", { objects: [workload("pulumi-kubernetes")], localState: used }, "own"],
  ["a local state after a login", { recorded: local, localState: used, login }, "own"],
  ["the empty local state of a preview", { localState: [] }, "direct"],
  ["a local state after the switch", { objects: [inventory("shop-1")], localState: used }, "direct"],
  ["a switch to the direct engine", { requested: "direct", recorded: login }, "direct"],
  ["a switch to the CLI", { requested: "cli", objects: [inventory("shop-1")], localState: used, login }, "user"],
  ["a state that was moved to a backend", { requested: "cli", recorded: local, login, isInBackend: true }, "user"],
  ["a stack that Pulumi has deleted", { requested: "cli", recorded: login, login }, "user"],
  ["a preview of the CLI without a login", { requested: "cli" }, "scratch"],
])("the state of %s", async (_, machine, expected) => {
  const choice = await choose(machine);
  expect(choice.engine === "cli" ? choice.backend : choice.engine).toBe(expected);
  expect(describeEngine(choice).join("\n").includes("move it into the cluster")).toBe(expected === "own");
});

test.each<[Machine, string]>([
  [{ recorded: login }, "with its state in s3://state; install the CLI, and run pulumi login s3://state"],
  [{ recorded: login, login: "gs://other", isInBackend: true }, "run pulumi login s3://state"],
  [{ recorded: login, localState: used }, "run pulumi login s3://state"],
  [{ recorded: login, requested: "cli", login: "gs://other" }, "run pulumi login s3://state"],
  [{ recorded: login, login, isInstalled: false }, "install the CLI"],
  [{ recorded: local, login }, ".quorum/state of another checkout"],
  [{ objects: [workload("pulumi-kubernetes")] }, "run once: npx quorum up --stack dev --engine direct"],
  [{ localState: used, isInstalled: false }, "has its state in .quorum/state, but the Pulumi CLI is not installed"],
  [{ requested: "cli", isInstalled: false }, "--engine is cli, but the Pulumi CLI is not installed"],
])("a machine without the stack's state switches no engine: %#", async (machine, message) => {
  await expect(choose(machine)).rejects.toThrow(message);
});

test("no new stack gets a state in the checkout", async () => {
  const workspace = temporaryWorkspace({});
  const session = () => Promise.reject(new Error("unused"));
  const settings = { program: "pulumi", workspace, stack: { stack: "dev" }, session, log: () => undefined };
  await expect(openPulumi({ ...settings, backend: "scratch" })).rejects.toThrow("has no login");
});

describe("the Pulumi CLI", () => {
  const find = (env: Record<string, string>) =>
    findPulumi({ env: { PULUMI_HOME: "/nowhere", ...env }, platform: "linux" });

  function install(...path: string[]): string {
    mkdirSync(join(...path), { recursive: true });
    writeFileSync(join(...path, "pulumi"), "");
    return join(...path, "pulumi");
  }

  test("is found on the PATH, unless an npm package has put it there", () => {
    const [ofNpm, real] = [install(temporaryDirectory(), "node_modules", ".bin"), install(temporaryDirectory())];
    expect(find({ PATH: `/nowhere:${dirname(ofNpm)}:${dirname(real)}` })).toBe(real);
  });

  test("is also found in PULUMI_HOME, the latest version first", () => {
    const home = temporaryDirectory();
    install(home, "versions", "3.99.0", "bin");
    const latest = install(home, "versions", "3.270.0", "bin");
    expect(find({ PULUMI_HOME: home })).toBe(latest);
  });
});
