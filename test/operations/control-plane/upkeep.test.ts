import { expect, test } from "vitest";
import { containerdArchive, runcVersion } from "../../../src/plan/control-plane/steps/index.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { fakeSsh } from "../../support/served-programs.ts";

const runInClone = installedCopy();
const first = { a: { address: "192.0.2.11" } };
const both = { ...first, c: { address: "192.0.2.13", role: "worker" } };
const answer = (...lines: string[]) => ({ code: 0, text: ["quorum-operation", ...lines, ""].join("\n") });

/** A deployed stack whose hosts report some findings, and give further answers. */
async function deployed(controlPlane: object, findings: readonly string[], respond?: Parameters<typeof fakeSsh>[0]) {
  await fakeKubectl();
  fakeProgram("ssh-keygen", "");
  const scripts = await fakeSsh((address, script) =>
    script.includes("say clock")
      ? answer(...findings, /^echo "(host \w)"$/m.exec(script)?.[1] ?? "")
      : respond?.(address, script),
  );
  const stack = {
    edition: 3,
    controlPlane: {
      mode: "kubeadm",
      install: true,
      kubernetesVersion: "1.37.2",
      clusterName: "shop",
      ssh: { agent: true },
      ...controlPlane,
    },
    monitoring: { prometheus: { enabled: false }, metricsServer: { enabled: false } },
  };
  const run = (line: string, files: Record<string, string> = {}) => {
    scripts.length = 0;
    return runInClone(`${line} --stack live`, {
      "Pulumi.live.yaml": stack,
      "cluster.live.yaml": "format: 1\n",
      ...files,
    });
  };
  const { code, text } = await run("up");
  expect(code, text).toBe(0);
  return { run, sent: (pattern: RegExp) => scripts.flatMap((script) => pattern.exec(script)?.[0] ?? []) };
}

const runs = (version: string) => [
  "etcd answers",
  "release v1.37.2 3.7.0-0",
  `kubelet v${version}`,
  `apiServer v${version}`,
];
const isCheck = (script: string) => script.includes("/applied /p");
const changes = /^switch_(containerd|runc)$|kubeadm upgrade apply/m;

test.each([
  ["1.37.2", []],
  ["1.37.1", ["kubeadm upgrade apply"]],
])("an upgrade from Kubernetes %s replaces containerd first, and then runs %j", async (version, rest) => {
  const { run, sent } = await deployed({ hosts: both }, runs(version), (_, script) =>
    isCheck(script) ? answer(`applied ${version}`, "containerd 1.6.20") : undefined,
  );
  expect((await run("control-plane upgrade 1.37.2 --show")).text).toContain("replaces containerd 1.6.20");
  expect(sent(changes)).toEqual([]);
  expect(await run("control-plane upgrade 1.37.2")).toMatchObject({ code: 0 });
  expect(sent(changes)).toEqual(["switch_containerd", "switch_containerd", ...rest]);
});

test("an upgrade replaces runc on the host that needs it, and nothing else", async () => {
  const { run, sent } = await deployed({ hosts: both }, runs("1.37.2"), (address, script) =>
    isCheck(script) ? answer("applied 1.37.2", address.endsWith(".13") ? "runc 1.1.5" : "") : undefined,
  );
  expect(await run("control-plane upgrade 1.37.2")).toMatchObject({
    code: 0,
    text: expect.stringContaining("c: replaces runc 1.1.5"),
  });
  expect(sent(changes)).toEqual(["switch_runc"]);
});

test("runc's files are copied from binaries", async () => {
  const { run } = await deployed({ hosts: first, binaries: "vendor" }, [], (_, script) =>
    script.includes("runc for") ? answer("runc for arm64") : undefined,
  );
  const files = { [`vendor/runc-${runcVersion}/runc.arm64`]: "a", [`vendor/runc-${runcVersion}/runc.sha256sum`]: "b" };
  expect((await run("up", files)).text).toContain("copying the binaries");
});

test("up lets a host ask for its downloads before the first step", async () => {
  const { sent } = await deployed({ hosts: first }, []);
  expect(sent(/ask required https:..dl.k8s.io|quorum-step/).slice(0, 2)).toEqual([
    "ask required https://dl.k8s.io",
    "quorum-step",
  ]);
});

test("an upgrade changes no host if the last one fails its check", async () => {
  const { run, sent } = await deployed({ hosts: both }, runs("1.37.1"), (address, script) =>
    isCheck(script) ? { ...answer("containerd 1.6.20"), code: address.endsWith(".13") ? 1 : 0 } : undefined,
  );
  expect(await run("control-plane upgrade 1.37.2")).toMatchObject({ code: 1 });
  expect([sent(/\/applied \/p/).length, sent(changes)]).toEqual([2, []]);
});

test("binaries may lack containerd's archive, which is copied if it is there", async () => {
  const { run } = await deployed({ hosts: first, binaries: "vendor" }, [], (_, script) =>
    script.includes("containerd for") ? answer("containerd for arm64") : undefined,
  );
  const archive = `vendor/${containerdArchive("arm64")}`;
  expect((await run("up", { [archive]: "a", [`${archive}.sha256sum`]: "b" })).text).toContain("copying the binaries");
});

test("resize moves the only host after a confirmation, and says what else has the old address", async () => {
  const { run, sent } = await deployed({ hosts: first }, ["address 192.0.2.7"]);
  expect((await run("control-plane resize --show")).text).toContain("move of a from 192.0.2.7 to 192.0.2.11");
  expect(sent(/readdress/)).toEqual([]);
  expect((await run("control-plane resize")).text).toMatch(/the original must be off.*--yes/);
  expect(sent(/readdress/)).toEqual([]);
  const { code, text } = await run("control-plane resize --yes");
  expect(text).toMatch(/the DNS records of all its hostnames must follow[^]*give CI new credentials/);
  expect([code, sent(/readdress/).length]).toEqual([0, 2]);
});
