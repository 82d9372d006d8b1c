import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { packageRoot } from "../../src/system/paths.ts";
import { runProcess } from "../../src/system/process.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { temporaryDirectory, temporaryWorkspace } from "../support/temporary-files.ts";

/** A copy of quorum without a Pulumi.yaml, whose commands therefore work on the project of their directory. */
const installed = mkdtempSync(join(tmpdir(), "quorum-engine-"));

beforeAll(() => {
  const filter = (path: string) => !path.includes("dashboards-ui");
  for (const name of ["src", "components", "policy", "data", "index.ts", "package.json"])
    cpSync(join(packageRoot, name), join(installed, name), { recursive: true, filter });
  symlinkSync(join(packageRoot, "node_modules"), join(installed, "node_modules"));
  // The launcher of a checkout would install its packages.
  writeFileSync(join(installed, "src/cli/launch.js"), 'await import("./main.ts");\n');
});
afterAll(() => rmSync(installed, { recursive: true }));

const stackFile = (value: string) => `config:
  quorum:edition: 3
  quorum:platform: shared
  quorum:controlPlane: { mode: existing, context: team }
  quorum:images: { registry: registry.example.com, digests: allowed }
  quorum:monitoring: { prometheus: { enabled: false } }
  quorum:services:
    web: { image: "busybox@sha256:${"a".repeat(64)}", user: 1000, port: 8080, env: { V: ${value} } }
`;

/** A cluster, and runners that have the Pulumi CLI. Each command runs in a new clone. */
function runners() {
  const [cluster, home] = [temporaryDirectory(), temporaryDirectory()];
  const calls = join(home, "calls");
  fakeProgram(
    "kubectl",
    `exec "${process.execPath}" "${join(packageRoot, "test/engine/fixtures/stored-kubectl.ts")}" "$@"`,
  );
  fakeProgram(
    "pulumi",
    `echo "$1" >>${calls}
case "$1 $2" in
  "stack --show-name") [ -e ${home}/created ] || { echo "error: no stack named 'staging' found" >&2; exit 6; };;
  "stack init") touch ${home}/created;;
  "stack export") echo '{"deployment": {}}';;
  "stack output" | "config --json") echo '{}';;
esac`,
  );
  const run = async (line: string, { value = "one", backend = "" } = {}) => {
    const { root } = temporaryWorkspace({
      "Pulumi.yaml": `name: shop\nruntime: nodejs\nmain: ${join(installed, "index.ts")}\nconfig: { quorum:owner: shop-1 }\n`,
      "Pulumi.staging.yaml": stackFile(value),
    });
    const login = { PULUMI_HOME: home, PULUMI_BACKEND_URL: backend, PULUMI_ACCESS_TOKEN: "" };
    const env = { ...login, CI: "true", FAKE_CLUSTER: cluster };
    const args = [join(installed, "src/cli/launch.js"), ...line.split(" ")];
    const { code, stdout, stderr } = await runProcess(process.execPath, args, { cwd: root, env });
    return { code, text: stdout + stderr, hasLocalState: existsSync(join(root, ".quorum/state")) };
  };
  return { run, pulumiCalls: () => (existsSync(calls) ? readFileSync(calls, "utf8") : "") };
}

const succeeds = (text: string) => ({ code: 0, text: expect.stringContaining(text) as string, hasLocalState: false });

test("without a login, each delivery continues the last one, although Pulumi is installed", async () => {
  const { run, pulumiCalls } = runners();
  expect(await run("deliver staging")).toEqual(succeeds("engine: direct"));
  expect(await run("preview --stack staging --images-from staging --expect-no-changes")).toEqual(
    succeeds("engine: direct (the cluster has the stack's inventory)"),
  );
  // A login does not switch the engine either.
  expect(await run("deliver staging", { value: "two", backend: "s3://state" })).toEqual(succeeds("1 changed"));
  expect(pulumiCalls()).toBe("");
}, 120_000);

test("a stack of the Pulumi CLI tells other machines its backend, until --engine switches it", async () => {
  const { run } = runners();
  expect(await run("up --stack staging", { backend: "s3://state" })).toEqual(succeeds("engine: Pulumi CLI"));
  expect(await run("up --stack staging")).toMatchObject({
    code: 1,
    text: expect.stringContaining("run pulumi login s3://state") as string,
  });
  expect(await run("up --stack staging --engine direct")).toEqual(succeeds("is deployed"));
  expect(await run("output --stack staging controlPlane.mode", { backend: "s3://state" })).toEqual(
    succeeds("existing"),
  );
}, 120_000);
