import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { run } from "../../../src/system/run.ts";
import { OwnHosts } from "../../e2e/support/own-hosts.ts";
import { kubectl, succeed } from "../../e2e/support/quorum.ts";
import { stackSections } from "../../support/stack-sections.ts";
import { RealCli } from "../../e2e/support/real-engine/real-cli.ts";
import { stateDir } from "../../../src/system/paths.ts";

/** The stack file of dev with Pulumi's real engine, on a host of its own. It runs the images that stack dev has built. */
const host = "real-1";
const otherKey = join(stateDir, "test-other-key");
const cli = new RealCli();
let own: OwnHosts;

/** The builds of stack dev, each with the digest that runs. */
async function builtImages(): Promise<Record<string, object>> {
  const images = await kubectl(["get", "deployments", "-A", "-l", "quorum.dev/stack=dev", "-o", "jsonpath={..image}"]);
  const built = [...images.matchAll(/\/quorum\/([a-z-]+):dev@(sha256:\w+)/g)];
  return Object.fromEntries(built.map(([, name = "", digest]) => [name, { context: "app", digest }]));
}

beforeAll(async () => {
  const dev = stackSections("dev");
  const sections = { ...dev, storage: {}, images: { ...dev["images"], builds: await builtImages() } };
  own = await OwnHosts.make({ name: "real-dev", hosts: { [host]: "10.210.0.79" }, enforcePolicies: true, sections });
  own.engine = "cli";
  await cli.start();
  await succeed(["up", ...own.flags()], cli.env);
});

afterAll(async () => {
  await cli.run(own.name, "stack", "rm", "--yes", "--force");
  cli.stop();
  await own.remove();
  for (const file of [otherKey, `${otherKey}.pub`]) rmSync(file, { force: true });
});

interface Preview {
  readonly changeSummary: Readonly<Record<string, number>>;
  readonly diagnostics?: readonly { readonly severity: string; readonly message: string }[];
}

/** `RealCli` causes these with any program: its providers are on the PATH, and the one for Kubernetes is older than the SDK. */
const providerWarnings = [
  /^warning: using pulumi-resource-\w+ from \$PATH at \S+\/real-engine-/,
  /^warning: resource plugin kubernetes is expected to have version \S+ but has 4\.24\.1;/,
];

async function expectQuietPreview(): Promise<void> {
  const { stdout } = await succeed(["preview", "--json", ...own.flags()], cli.env);
  const { changeSummary, diagnostics = [] } = JSON.parse(stdout) as Preview;
  const { same = 0, ...changes } = changeSummary;
  expect(changes).toEqual({});
  expect(same).toBeGreaterThan(200);
  const warnings = diagnostics.filter(({ severity }) => !severity.startsWith("info"));
  expect(warnings.filter(({ message }) => !providerWarnings.some((known) => known.test(message)))).toEqual([]);
}

test("two previews after up have no change and no warning", async () => {
  await expectQuietPreview();
  await expectQuietPreview();
});

test("another SSH key changes nothing, and steps use it once the first one is revoked", async () => {
  await run("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", otherKey]);
  await own.ssh(host, `echo '${readFileSync(`${otherKey}.pub`, "utf8").trim()}' > /etc/quorum/authorized_keys`);
  const ssh = { user: "root", privateKeyFile: otherKey };
  own.change({ controlPlane: { ssh } });
  await expectQuietPreview();
  const { stdout } = await succeed(["up", ...own.flags()], cli.env);
  expect(stdout).toMatch(/\d+ unchanged/);
  expect(stdout).not.toMatch(/\d+ (created|updated|replaced|deleted)/);
  own.change({ each: { [host]: { labels: { "example.com/changed": "yes" } } } });
  expect((await succeed(["up", ...own.flags()], cli.env)).stdout).toMatch(/\d+ updated/);
  expect(await own.kubectl(["get", "nodes", "-l", "example.com/changed", "-o", "name"])).toBe(`node/${host}\n`);
});
