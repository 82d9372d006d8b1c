import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { fakeProgram } from "../../support/fake-program.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { fakeSsh } from "../../support/served-programs.ts";
import type { Response } from "../../support/stored-cluster.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

const runInClone = installedCopy();
const run = (line: string, edition: number, files: Record<string, string> = {}) =>
  runInClone(
    `${line} --stack small`,
    {
      "Pulumi.small.yaml": {
        edition,
        images: { registry: "registry.invalid" },
        monitoring: {
          alertmanager: { unattended: true },
          prometheus: { memoryMiB: 1024 },
          metricsServer: { enabled: false },
        },
        controlPlane: {
          mode: "kubeadm",
          kubernetesVersion: "1.37.2",
          clusterName: "small",
          ssh: { agent: true },
          hosts: { one: { address: "192.0.2.11" } },
        },
      },
      ...files,
    },
    // Unit tests keep npm offline, which `plan` would take for its own flag.
    { npm_config_offline: "" },
  );
/** Runs the script that measures a host, as if that had 4 GiB of memory. */
function smallHost(_: string, script: string): Response | undefined {
  if (script.includes("echo quorum-step")) return { code: 1, text: "a step has run" };
  if (!script.includes('echo "size ')) return undefined;
  const meminfo = join(temporaryDirectory(), "meminfo");
  writeFileSync(meminfo, "MemTotal:        4194304 kB\n");
  const programs = "ip() { :; }; nproc() { echo 2; }; df() { echo /dev/sda1 83886080; }";
  const input = script.replace("/proc/meminfo", meminfo).replace('echo "size ', `${programs}; $&`);
  return { code: 0, text: spawnSync("sh", { input, encoding: "utf8" }).stdout };
}

const tooSmall = /hosts have 2872 MiB of memory for pods, but the stack requests \d+ MiB .*quorum:monitoring.zipkin/;

test("up measures a new host, and refuses the stack before any step", async () => {
  const [{ writes }, scripts] = await Promise.all([fakeKubectl(), fakeSsh(smallHost)]);
  fakeProgram("ssh-keygen", "");
  const { code, text } = await run("up", 4);
  expect(text).toMatch(tooSmall);
  expect(code).toBe(1);
  expect([...writes, ...scripts.filter((script) => script.includes("echo quorum-step"))]).toEqual([]);
});

test("plan takes the size of a node from the cluster, and only warns before edition 4", async () => {
  const [{ cluster }] = await Promise.all([fakeKubectl(), fakeSsh()]);
  cluster.put({
    apiVersion: "v1",
    kind: "Node",
    metadata: { name: "one" },
    status: { capacity: { cpu: "2", memory: "4Gi", "ephemeral-storage": "80Gi" } },
  });
  const { code, text } = await run("plan", 3, { ".quorum/small.kubeconfig": "{}" });
  expect(text).toMatch(/memory +\d+ MiB of 2872 MiB[^]*disk +\d+ GiB of 68 GiB/);
  expect(text).toMatch(tooSmall);
  expect(code).toBe(0);
});

test("with unchanged hosts, up refuses a stack that no longer fits before it changes an object", async () => {
  const [{ cluster, writes }] = await Promise.all([fakeKubectl(), fakeSsh()]);
  expect(await run("up --timeout 5", 4)).toMatchObject({
    code: 0,
    text: expect.stringContaining("is deployed") as string,
  });
  cluster.put({
    apiVersion: "v1",
    kind: "Node",
    metadata: { name: "one" },
    status: { capacity: { cpu: "2", memory: "4Gi" } },
  });
  writes.length = 0;
  expect(await run("up", 4)).toMatchObject({ code: 1, text: expect.stringMatching(tooSmall) as string });
  expect(writes).toEqual([]);
});
