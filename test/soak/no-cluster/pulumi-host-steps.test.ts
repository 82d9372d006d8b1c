import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { binaryPath, ensurePart } from "../../../src/local/toolchain/programs.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { FakeRegistry } from "../../support/fake-registry.ts";
import { sourceCopy } from "../../support/installed-copy.ts";
import { fakeKubectl, fakeSsh } from "../../support/served-programs.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

/*
 * Which host steps Pulumi's real engine runs. The hosts, the cluster and the providers are stand-ins.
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

async function openStack(acceptsAgent: boolean) {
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
  fakeProgram("pulumi", `exec ${binaryPath("pulumi", "pulumi")} "$@"`);
  fakeProgram("pulumi-language-nodejs", `exec node ${standIn("language-host.ts")} "$@"`);
  fakeProgram("pulumi-resource-command", `exec node ${standIn("command-provider.ts")} "$@"`);
  fakeProgram("pulumi-resource-kubernetes", `exec node -e '${provider}' -- "$@"`);
  const backend = temporaryDirectory();
  const env = {
    ...{
      PULUMI_BACKEND_URL: `file://${backend}`,
      PULUMI_CONFIG_PASSPHRASE: "test",
    },
    ...{ PULUMI_SKIP_UPDATE_CHECK: "true", PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "true", SSH_AUTH_SOCK: "" },
    // This server is no proxy, so no public registry is asked.
    HTTPS_PROXY: `http://${registry.host}`,
  };
  const run = async (
    line: string,
    VERSION: string,
    { ssh = true, isPlain = false, certSans = [] as string[], fails = false } = {},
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
      images: { registry: registry.host },
      services: { web: { image, port: 8080, env: { VERSION } } },
      monitoring: { prometheus: { enabled: false }, metricsServer: { enabled: false } },
    };
    const files = { "Pulumi.live.yaml": stack, "cluster.live.yaml": "format: 1\n" };
    const result = await runInClone(`${line} --stack live`, files, env, isPlain ? standIn("pulumi.ts") : undefined);
    expect(result.code !== 0, result.text).toBe(fails);
    return result.text;
  };
  const version = () => /"VERSION","value":"(\w+)"/.exec(JSON.stringify(cluster.objects))?.[1];
  return { run, cluster, scripts, version, stateFile: join(backend, ".pulumi/stacks/shop/live.json") };
}

test("steps that only a newer quorum changes wait for an up with SSH", async () => {
  const { run, cluster, scripts, version, stateFile } = await openStack(true);
  await run("up --engine cli", "1");
  writeFileSync(stateFile, readFileSync(stateFile, "utf8").replaceAll("catch_all", "earlier"));
  const records = cluster.objects.filter(({ metadata }) => metadata.name === "quorum-hosts");
  cluster.put(...records.map((record) => ({ ...record, data: { format: "1", steps: "earlier" } })));

  expect([await run("up", "2", { ssh: false }), version()]).toEqual([expect.stringContaining("pending on a"), "2"]);
  await run("rollback", "2", { ssh: false });
  expect(version()).toBe("1");
  const [plainUp, plain] = ["up --yes --skip-preview", { ssh: false, isPlain: true }];
  expect([await run(plainUp, "3", plain), version()]).toEqual([expect.stringContaining("pending on a"), "3"]);
  expect(await run(plainUp, "4", { ...plain, certSans: ["api.example.com"], fails: true })).toContain(
    "changes the hosts",
  );

  expect(await run("up", "3")).not.toContain("pending on");
  expect(scripts.filter((script) => script.includes("catch_all"))).toHaveLength(1);
}, 900_000);

test("hosts that need the SSH configuration get their steps from ssh", async () => {
  const { run, version } = await openStack(false);
  expect(await run("up --engine cli", "1")).toContain("the host steps run with ssh");
  await run("up", "2", { ssh: false });
  expect(version()).toBe("2");
}, 900_000);
