import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { fakeProgram } from "../support/fake-program.ts";
import { installedCopy } from "../support/installed-copy.ts";
import { fakeKubectl } from "../support/fake-api/cluster.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";

const runInClone = installedCopy();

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
async function runners() {
  await fakeKubectl();
  const home = temporaryDirectory();
  const calls = join(home, "calls");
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
    const login = { PULUMI_HOME: home, PULUMI_BACKEND_URL: backend };
    const { code, text, root } = await runInClone(line, { "Pulumi.staging.yaml": stackFile(value) }, login);
    return { code, text, hasLocalState: existsSync(join(root, ".quorum/state")) };
  };
  return { run, pulumiCalls: () => (existsSync(calls) ? readFileSync(calls, "utf8") : "") };
}

const succeeds = (text: string) => ({ code: 0, text: expect.stringContaining(text) as string, hasLocalState: false });

test("without a login, each delivery continues the last one, although Pulumi is installed", async () => {
  const { run, pulumiCalls } = await runners();
  expect(await run("deliver staging")).toEqual(succeeds("release 1 is deployed"));
  expect(await run("preview --stack staging --images-from staging --expect-no-changes --verbose")).toEqual(
    succeeds("engine: direct (the cluster has the stack's inventory)"),
  );
  // A login does not switch the engine either.
  expect(await run("deliver staging", { value: "two", backend: "s3://state" })).toEqual(succeeds("1 changed"));
  expect(pulumiCalls()).toBe("");
}, 120_000);

test("a stack of the Pulumi CLI tells other machines its backend, until --engine switches it", async () => {
  const { run } = await runners();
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
