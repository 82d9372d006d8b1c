import { globSync, readFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { registryPort } from "../../../src/local/local-registry.ts";
import { dockerHost } from "../../../src/local/tools.ts";
import { attempt } from "../../../src/plan/util/index.ts";
import { kubeconfig, kubectl } from "../../e2e/support/quorum.ts";
import { RealCli } from "../../e2e/support/real-engine/real-cli.ts";
import { UserRepository } from "../../support/user-repository.ts";
import { stopAtFirstFailure } from "../../e2e/support/story.ts";
import { pageIn, proveLine } from "../support/prove.ts";

const [caller, cli] = [new UserRepository("caller"), new RealCli()];
const registry = `localhost:${registryPort}`;
const context = `--context kubernetes-admin@quorum-dev --registry ${registry} --config-file keys.yaml`;
/** The local cluster runs only the images of its own registry. */
const writeKeys = (more = {}) =>
  caller.write({ "keys.yaml": JSON.stringify({ config: { "quorum:images": { mirror: registry }, ...more } }) });
const everything = () => kubectl(["get", "namespaces,persistentvolumes,clusterroles,priorityclasses", "-o", "name"]);
const records = () => kubectl(["get", "configmaps,secrets,leases", "-n", "quorum-system", "-o", "name"]);
let before: string[];

/** Its image has no shell, but the local host shares this machine's kernel. */
async function killPrometheus() {
  const path = 'jsonpath={.status.containerStatuses[?(@.name=="prometheus")].containerID}';
  const [, id] = (await kubectl(["get", "pod", "prometheus-0", "-n", "hello-proof-monitoring", "-o", path])).split(
    "://",
  );
  expect(id).toMatch(/^\w{64}$/);
  const files = globSync("/proc/[0-9]*/cgroup").filter((file) =>
    attempt(() => readFileSync(file, "utf8"))?.includes(String(id)),
  );
  expect(files).toHaveLength(1);
  process.kill(Number(files[0]?.split("/")[2]), "SIGKILL");
}

stopAtFirstFailure();

beforeAll(async () => {
  await cli.start();
  caller.env = { ...cli.env, KUBECONFIG: kubeconfig, DOCKER_HOST: await dockerHost() };
  writeKeys();
  before = [await everything(), await records()];
});

afterAll(() => {
  cli.stop();
  caller.remove();
});

test("without a confirmation, it says what it would change, and changes nothing", async () => {
  const output = await caller.shown(proveLine(context));
  expect(output).toMatch(/hello-proof[^]*nothing was changed[^]*exit code 1/);
  expect([await everything(), await records()]).toEqual(before);
});

test("it passes on the local cluster, and leaves nothing there", async () => {
  const page = pageIn(await caller.shown(proveLine(`${context} --yes`)));
  expect(page).toMatch(/^# quorum on a context: passed[^]*prometheus:\S+ +\| sha256:\w{64} \| \d+ [^]*exit code 0/);
  expect(page).not.toMatch(/\d+\.\d+\.\d+\.\d+|localhost|quorum-dev/);
  expect([await everything(), await records()]).toEqual(before);
});

test("it fails for a container that restarts, and reaches an app without an address as it would on kind", async () => {
  writeKeys({ "quorum:services": { hello: { expose: null } } });
  const ended = caller.shown(proveLine(`${context} --yes`));
  const isMoving = async () => (await kubectl(["get", "jobs", "-n", "hello-proof"])).includes("migrate");
  await vi.waitUntil(isMoving, { timeout: 300_000, interval: 2000 });
  await killPrometheus();
  const page = pageIn(await ended);
  expect(page).toMatch(/hello-proof-monitoring\/prometheus +\| 1 [^]*exit code 1/);
  expect(page.match(/^\|.*(FAILED|not run).*/gm)).toEqual([expect.stringContaining("containers restarted")]);
  expect([await everything(), await records()]).toEqual(before);
});
