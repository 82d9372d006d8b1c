import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { binaryPath, ensurePart } from "../../../src/local/toolchain/programs.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { FakeRegistry } from "../../support/fake-registry.ts";
import { sourceCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { fakeSsh } from "../../support/served-programs.ts";
import { temporaryDirectory, temporaryWorkspace } from "../../support/temporary-files.ts";
import { isMapping, withoutKeys } from "../../../src/plan/util/index.ts";

/*
 * Which host steps and builds Pulumi's real engine runs. The hosts, Docker, the cluster and the providers are stand-ins.
 */

const runInClone = sourceCopy();
const standIn = (name: string): string => join(import.meta.dirname, "../../e2e/support/real-engine", name);
const kubeconfig = JSON.stringify({
  kind: "Config",
  clusters: [{ name: "a", cluster: { server: "https://fake.invalid" } }],
});
const provider = `const apply = (outs) => {
  child_process.execFileSync("kubectl", ["apply", "--server-side", "-f", "-"], { input: JSON.stringify({ kind: "List", items: [outs] }) });
  return { id: outs.metadata.name, outs };
};
const methods = { version: "4.34.2", create: async (urn, inputs) => apply(inputs), update: async (id, urn, olds, news) => apply(news) };
require("${packageRoot}/node_modules/@pulumi/pulumi/provider/server.js").main(methods, process.argv.slice(1));`;

async function openStack(acceptsAgent: boolean, isBuilt = false) {
  await ensurePart("pulumi", console.log);
  const registry = await FakeRegistry.start();
  onTestFinished(() => registry.stop());
  const image = `${registry.host}/shop:1@${registry.image("shop", "1", ["shop"])}`;
  const { cluster } = await fakeKubectl();
  let hasSsh = true;
  const scripts = await fakeSsh((_, script) => {
    const isProvider = script.startsWith("echo command-provider");
    if (!hasSsh || (!acceptsAgent && (isProvider || script === ""))) return { code: 255, text: "Permission denied\n" };
    return isProvider ? { code: 0, text: `command-provider\n${kubeconfig}\n` } : undefined;
  });
  fakeProgram("ssh-add", `exit ${acceptsAgent ? 0 : 1}`);
  fakeProgram("pulumi", `exec ${binaryPath("pulumi", "pulumi")} "$@"`);
  fakeProgram("pulumi-language-nodejs", `exec node ${standIn("language-host.ts")} "$@"`);
  for (const name of ["command", "docker"])
    fakeProgram(`pulumi-resource-${name}`, `exec node ${standIn(`${name}-provider.ts`)} "$@"`);
  fakeProgram("pulumi-resource-kubernetes", `exec node -e '${provider}' -- "$@"`);
  // Providers run in the directory of the program, which is outside the clones here.
  const context = join(temporaryWorkspace({ "web/Dockerfile": "FROM scratch\nUSER 1000\n" }).root, "web");
  const backend = temporaryDirectory();
  const env = {
    ...{
      PULUMI_BACKEND_URL: `file://${backend}`,
      PULUMI_CONFIG_PASSPHRASE: "test",
    },
    ...{ PULUMI_SKIP_UPDATE_CHECK: "true", PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "true", SSH_AUTH_SOCK: "" },
    QUORUM_TEST_DIAL_MILLISECONDS: "0",
    // A kubectl in the cache would be preferred to the fake one.
    XDG_CACHE_HOME: temporaryDirectory(),
    // This server is no proxy, so no public registry is asked.
    HTTPS_PROXY: `http://${registry.host}`,
  };
  const run = async (
    line: string,
    VERSION: string,
    { ssh = true, isPlain = false, certSans = [] as string[], fails = false, variables = {}, images = {} } = {},
  ) => {
    [hasSsh, scripts.length] = [ssh, 0];
    const hosts = { a: { address: "192.0.2.11" } };
    const stack = {
      edition: 3,
      controlPlane: {
        mode: "kubeadm",
        kubernetesVersion: "1.37.2",
        clusterName: "shop",
        ssh: { agent: true },
        hosts,
        certSans,
      },
      images: { registry: registry.host, ...images, ...(isBuilt && { builds: { web: { context } } }) },
      services: { web: { image: isBuilt ? "web" : image, port: 8080, env: { VERSION } } },
      monitoring: { prometheus: { enabled: false }, metricsServer: { enabled: false } },
    };
    const files = {
      "Pulumi.live.yaml": stack,
      "cluster.live.yaml": "format: 1\n",
    };
    const result = await runInClone(
      `${line} --stack live`,
      files,
      { ...env, ...variables },
      isPlain ? standIn("pulumi.ts") : undefined,
    );
    expect(result.code !== 0, result.text).toBe(fails);
    return result.text;
  };
  const version = () => /"VERSION","value":"(\w+)"/.exec(JSON.stringify(cluster.objects))?.[1];
  return { run, registry, cluster, scripts, version, stateFile: join(backend, ".pulumi/stacks/shop/live.json") };
}

const [plainUp, plain] = ["up --yes --skip-preview", { ssh: false, isPlain: true }];
const withAgent = { isPlain: true, variables: { CI: "" } };

/** Gives each step of a state the inputs of release 0.3.0, which had the script as its command, and the provider's defaults. */
function asEarlierStep(_key: string, value: unknown): unknown {
  if (!isMapping(value) || value["logging"] !== "stderr") return value;
  const connection = { host: "192.0.2.11", port: 22, user: "root", dialErrorLimit: 10, perDialTimeout: 15 };
  const scripts = "stdin" in value && { create: "earlier", update: "earlier" };
  return { ...withoutKeys(value, "stdin", "addPreviousOutputInEnv"), ...scripts, connection };
}

test("steps that only a newer quorum changes wait for an up with SSH", async () => {
  const { run, cluster, scripts, version, stateFile } = await openStack(true);
  await run("up --engine cli", "1");
  writeFileSync(stateFile, JSON.stringify(JSON.parse(readFileSync(stateFile, "utf8"), asEarlierStep)));
  const records = cluster.objects.filter(({ metadata }) => metadata.name === "quorum-hosts");
  cluster.put(...records.map((record) => ({ ...record, data: { format: "1", steps: "earlier" } })));

  expect([await run("up", "2", { ssh: false }), version()]).toEqual([expect.stringContaining("pending on a"), "2"]);
  await run("rollback", "2", { ssh: false });
  expect(version()).toBe("1");
  expect([await run(plainUp, "3", plain), version()]).toEqual([expect.stringContaining("pending on a"), "3"]);
  expect(await run(plainUp, "4", { ...plain, certSans: ["api.example.com"], fails: true })).toContain(
    "changes the hosts",
  );

  expect(await run("preview", "3", withAgent)).not.toMatch(/~ .*kubernetes|replace/);
  expect(await run("up", "3")).not.toMatch(/pending on|AcceptEnv|replace/);
  expect(scripts.filter((script) => script.includes("catch_all"))).toHaveLength(1);
  expect(scripts.filter((script) => script.includes("bash -s update"))).toHaveLength(1);
  await run("preview --expect-no-changes", "3", withAgent);
}, 900_000);

test("hosts that need the SSH configuration get their steps from ssh", async () => {
  const { run, version } = await openStack(false);
  expect(await run("up --engine cli", "1")).toContain("the host steps run with ssh");
  await run("up", "2", { ssh: false });
  expect(version()).toBe("2");
}, 900_000);

test("a step waits for a server that boots, and its error has the cause instead of the script", async () => {
  const { run } = await openStack(false);
  fakeProgram(
    "ssh",
    `echo >>"$0.logins"; logins=$(wc -l <"$0.logins")
[ "$logins" -gt 15 ] || { echo 'Connection refused' >&2; exit 255; }
[ "$logins" -gt 30 ] || { echo 'Permission denied' >&2; exit 255; }
[ -z "$(cat)" ] || { echo command-provider; echo 'a has too little memory' >&2; exit 1; }`,
  );
  await run("stack init", "1", plain);
  const text = await run(plainUp, "1", { ...withAgent, fails: true });
  expect(text).toMatch(/running "bash -s":\s+a has too little memory/);
  expect(text).toContain("no SSH agent has a key");
}, 900_000);

test("colleagues with other Docker contexts share a stack", async () => {
  const { run, registry, stateFile } = await openStack(true, true);
  const digest = registry.image("quorum/web", "live", ["web"]);
  fakeProgram(
    "docker",
    `[ "\${DOCKER_HOST:-$DAEMON}" = "$DAEMON" ] || exit 1
case "$1" in
  context) echo '[{"Name": "colima", "Endpoints": {"docker": {"Host": "'$DAEMON'"}}}]';;
  push) echo 'digest: ${digest}';;
esac`,
  );
  fakeProgram("npx", `echo ${registry.host}/quorum/web@${digest}`);
  const [ada, ben] = ["ada", "ben"].map((name) => `unix://${temporaryDirectory()}/${name}.sock`);
  const state = (): string => readFileSync(stateFile, "utf8");
  const expectNoChange = (DAEMON?: string, images = {}): Promise<string> =>
    run("preview --expect-no-changes", "1", { ...plain, images, variables: { DAEMON, DOCKER_HOST: DAEMON } });

  await run("up --engine cli", "1", { variables: { DAEMON: ada, DOCKER_HOST: undefined } });
  expect(state()).toContain("docker:index/image:Image");
  expect(state()).not.toContain("ada.sock");
  await expectNoChange(ben);

  const text = await run(plainUp, "1", { ...plain, variables: { DAEMON: ben, DOCKER_HOST: undefined } });
  expect(text).toContain(`DOCKER_HOST=${ben}`);
  expect(state()).not.toMatch(/docker:index|ben\.sock/);
  await expectNoChange(ada, { dockerProvider: false });
}, 900_000);
