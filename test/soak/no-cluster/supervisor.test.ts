import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { packageRoot } from "../../../src/system/paths.ts";
import { RealCli } from "../../e2e/support/real-engine/real-cli.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { sourceCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { broken } from "../../support/stored-cluster.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

const runInClone = sourceCopy();
const pulumi = join(import.meta.dirname, "../../e2e/support/real-engine/pulumi.ts");

/** Applies objects to the fake cluster. It fails at a broken one, and sends Ctrl-C to its CLI at one that asks for that. */
const provider = `async function apply(outs) {
  const input = JSON.stringify(outs);
  child_process.execFileSync("kubectl", ["apply", "-f", "-"], { input });
  if (input.includes("ctrl-c")) process.kill(process.ppid, "SIGINT");
  if (/ctrl-c|${broken}/.test(input)) throw new Error("the provider gives up");
  return { id: outs.metadata.name, outs };
}
const diff = async (id, urn, olds, news) => (olds.metadata.name === news.metadata.name ? {} : { changes: true, replaces: ["metadata"] });
const methods = { version: "4.34.2", diff, create: (urn, inputs) => apply(inputs), update: (id, urn, olds, news) => apply(news) };
require("${packageRoot}/node_modules/@pulumi/pulumi/provider/server.js").main(methods, process.argv.slice(1));`;

const pod = { image: `busybox@sha256:${"a".repeat(64)}`, user: 1000 };
const up = "up --yes --skip-preview";

/** A stack on the fake cluster, which the packaged CLI deploys. */
async function liveStack() {
  const { cluster } = await fakeKubectl();
  const cli = new RealCli("packaged");
  onTestFinished(() => cli.stop());
  await cli.start("stand-in");
  const plugin = fakeProgram("pulumi-resource-kubernetes", `exec node -e '${provider}' -- "$@"`);
  const env = {
    ...cli.env,
    PATH: `${join(plugin, "..")}:${cli.env["PATH"]}`,
    PULUMI_BACKEND_URL: `file://${temporaryDirectory()}`,
    // A kubectl that was built for the local cluster would be preferred to the fake one.
    XDG_CACHE_HOME: temporaryDirectory(),
  };
  const run = async (line: string, V: string, jobs: object = {}, security: object = {}) => {
    const stack = {
      ...{ edition: 4, platform: "shared", controlPlane: { mode: "existing", context: "team" } },
      ...{ monitoring: { prometheus: { enabled: false } }, services: { web: { ...pod, port: 80, env: { V } } }, jobs },
      security,
    };
    const { text } = await runInClone(`${line} --stack live`, { "Pulumi.live.yaml": stack }, env, pulumi);
    await expect.poll(() => cluster.objects.map(({ kind }) => kind), { timeout: 120_000 }).not.toContain("Lease");
    return text;
  };
  const live = (kind: string, name: string) =>
    JSON.stringify(cluster.objects.find((object) => object.kind === kind && object.metadata.name.endsWith(name)));

  await run("stack init", "first");
  return { cluster, run, live };
}

test("the new run of a job has its new command, also with a CLI that reuses ignored fields", async () => {
  const { cluster, run } = await liveStack();
  const jobs = () => JSON.stringify(cluster.objects.filter(({ kind }) => kind === "Job"));
  for (const command of ["first-seed", "second-seed"]) {
    const text = await run(up, "first", { seed: { ...pod, command: [command] } });
    expect(jobs(), text).toContain(command);
  }
  const before = jobs();
  const moved = { ...pod, command: ["second-seed"], placement: { nodeSelector: { disk: "ssd" } } };
  expect(await run(up, "second", { seed: moved })).toContain("release 3 is deployed");
  expect(jobs()).toBe(before);
});

test("pulumi up repeats a failed Job of the platform, without the deadline of an earlier release", async () => {
  const { cluster, run } = await liveStack();
  const deploy = () => run(up, "first", {}, { generatedSecrets: { db: {} } });
  const jobs = () => cluster.objects.filter(({ kind }) => kind === "Job");
  await deploy();
  const status = { conditions: [{ type: "Failed", status: "True", reason: "DeadlineExceeded" }] };
  cluster.put(...jobs().map((job) => ({ ...job, spec: { ...job.spec, activeDeadlineSeconds: 240 }, status })));
  expect(await deploy()).toMatch(/has failed, and runs again[^]*\d+ unchanged/);
  expect(jobs()).toMatchObject([{ status: { conditions: [{ type: "Complete" }] } }]);
  expect(JSON.stringify(jobs())).not.toContain("activeDeadlineSeconds");
});

test("under Pulumi's engine, a failed resource is rolled back and retried, and Ctrl-C leaves an unfinished release", async () => {
  const { run, live } = await liveStack();
  expect(await run(up, "first")).toContain("release 1 is deployed");

  await run(up, "second", { seed: { ...pod, command: [broken], calls: ["web"] } });
  await expect.poll(() => live("ConfigMap", "shop-1.2"), { timeout: 120_000 }).toContain("failed");
  expect(live("Deployment", "web")).toContain('"first"');

  expect(await run(`${up} --target **:LimitRange::**`, "second")).toContain("release 3 is partly deployed");
  expect(await run(up, "second")).toContain("release 4 is deployed");
  expect(live("Deployment", "web")).toContain('"second"');

  await run(up, "ctrl-c");
  expect(live("ConfigMap", "shop-1.5")).toContain("unfinished");
  expect(live("Deployment", "web")).toContain('"ctrl-c"');

  // Pulumi's state lacks the cancelled write.
  expect(await run(up, "second")).toContain("release 6 is deployed");
  expect(live("Deployment", "web")).toContain('"second"');
});
