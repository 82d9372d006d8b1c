import { existsSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test, vi } from "vitest";
import { object } from "../../support/engine-objects.ts";
import { fakeProgram, fakePulumi } from "../../support/fake-program.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import type { ApiHandler } from "../../support/fake-api/requests.ts";
import { fakeSsh } from "../../support/served-programs.ts";
import type { StoredCluster, StoredObject } from "../../support/stored-cluster.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

vi.setConfig({ testTimeout: 120_000 });

const runInClone = installedCopy();
const image = `registry.invalid/worker@sha256:${"a".repeat(64)}`;
const data = { mountPath: "/data", storageGiB: 2, backup: false };
const worker = { image, volumes: { data } };
const stack = {
  edition: 4,
  policy: { mandatory: ["no-plain-secrets"] },
  images: { registry: "registry.invalid" },
  monitoring: { prometheus: { enabled: false }, metricsServer: { enabled: false } },
  controlPlane: {
    ...{ mode: "kubeadm", kubernetesVersion: "1.37.2", clusterName: "live", ssh: { agent: true } },
    hosts: {
      one: { address: "192.0.2.11", cpus: 4, memoryMiB: 8192, diskGiB: 80 },
      two: { address: "192.0.2.12", cpus: 4, memoryMiB: 8192, diskGiB: 80, role: "worker" },
    },
  },
  services: { worker },
};
const withWorker = (keys: object): object => ({ services: { worker: { ...worker, ...keys } } });
const violation = withWorker({ env: { DB_PASSWORD: "in-the-clear" } });

/** Hosts that record no step, so that each `up` has all of them to run. */
async function openHosts() {
  const api: { intercept: ApiHandler } = { intercept: () => undefined };
  const [{ cluster, writes }, scripts] = await Promise.all([
    fakeKubectl((request) => api.intercept(request)),
    fakeSsh(),
  ]);
  fakeProgram("ssh-keygen", "");
  const run = async (line: string, change: object = {}, env = {}, script?: string) => {
    scripts.length = writes.length = 0;
    const files = { "Pulumi.live.yaml": { ...stack, ...change }, "cluster.live.yaml": "format: 1\n" };
    const result = await runInClone(line, files, env, script);
    return { ...result, hasRunSteps: scripts.some((text) => /^echo quorum-step/m.test(text)) };
  };
  return { api, cluster, writes, run };
}

/** The cluster after the first deployment, which runs only once. */
let deployed: readonly StoredObject[] | undefined;

async function openDeployed(): ReturnType<typeof openHosts> {
  const hosts = await openHosts();
  if (deployed === undefined) expect(await hosts.run("up --stack live")).toMatchObject({ code: 0, hasRunSteps: true });
  hosts.cluster.put(...(deployed ??= hosts.cluster.objects));
  return hosts;
}

describe.each([
  { of: "a violation of the policy", change: violation, says: "violates the policy, so nothing was changed" },
  {
    of: "a stack that is too large",
    change: withWorker({ resources: { memoryMiB: 32_768 } }),
    says: "the size of stack",
  },
  { of: "a patch without an object", change: { patches: { "Service apps/none": { spec: {} } } }, says: "apps/none" },
])("on new hosts, $of", ({ change, says }) => {
  test.each(["", " --yes", " --engine cli"])("stops up%s before the first host step", async (flags) => {
    const { run, writes } = await openHosts();
    const started = join(temporaryDirectory(), "started");
    fakePulumi({ up: `touch ${started}` });
    const login = flags.includes("cli") && { PULUMI_BACKEND_URL: "s3://state" };
    const { code, text, hasRunSteps } = await run(`up --stack live${flags}`, change, login || {});
    expect(text).toContain(says);
    expect(code).not.toBe(0);
    // Pulumi's plan needs the Lease, which is no part of the stack.
    const lease = flags.includes("cli")
      ? ["create", "delete"].map((verb) => `${verb} leases quorum-system/quorum-live`)
      : [];
    expect([hasRunSteps, existsSync(started), writes]).toEqual([false, false, lease]);
  });

  test("stops pulumi up before it declares a host step", async () => {
    const { run } = await openHosts();
    const { code, text } = await run(
      "up live",
      change,
      {},
      join(import.meta.dirname, "../../program/fixtures/plain-pulumi.ts"),
    );
    expect(text).toContain(says);
    expect(text).not.toContain("Pulumi runs the step");
    expect(code).toBe(1);
  });
});

test("pulumi up runs the host steps of a stack that passes, and then deploys it", async () => {
  const { run } = await openHosts();
  const { text } = await run("up live", {}, {}, join(import.meta.dirname, "../../program/fixtures/plain-pulumi.ts"));
  expect(text).toMatch(/Pulumi runs the step[^]*release 1 is deployed/);
});

test.each<{ of: string; change?: object; arrange?: (cluster: StoredCluster) => void; says: string }>([
  { of: "a violation of the policy", change: violation, says: "violates the policy, so nothing was changed" },
  { of: "an empty volume", change: withWorker({ volumes: { files: data } }), says: "quorum:allowEmptyVolumes" },
  {
    of: "a smaller volume",
    change: withWorker({ volumes: { data: { ...data, storageGiB: 1 } } }),
    says: "cannot shrink",
  },
  {
    of: "a foreign object",
    change: { services: { worker, extra: { image } } },
    arrange: (cluster) => cluster.put(object("ServiceAccount", "extra", { namespace: "apps" })),
    says: "does not belong to the stack",
  },
  {
    of: "another run's Lease",
    arrange: (cluster) => {
      const spec = { holderIdentity: "a colleague", leaseDurationSeconds: 3600, renewTime: new Date().toISOString() };
      const apiVersion = "coordination.k8s.io/v1";
      cluster.put(object("Lease", "quorum-live", { apiVersion, namespace: "quorum-system", spec }));
    },
    says: "is being changed by a colleague",
  },
])("on a cluster, $of stops up before the first host step", async ({ change, arrange, says }) => {
  const { cluster, run, writes } = await openDeployed();
  arrange?.(cluster);
  const { text, hasRunSteps } = await run("up --stack live --timeout 2", change);
  expect(text).toContain(says);
  expect([hasRunSteps, writes]).toEqual([false, []]);
});

test.each([
  ["dial tcp 192.0.2.11:6443: connect: connection refused", ""],
  ["tls: failed to verify certificate: x509: certificate has expired", " --engine direct"],
])("host steps can repair a cluster for which kubectl's proxy says: %s", async (failure, flags) => {
  const { api, run } = await openDeployed();
  let isRepaired = false;
  await fakeSsh((_, script) => void (isRepaired ||= /^echo quorum-step/m.test(script)));
  api.intercept = () => (isRepaired ? undefined : { code: 500, body: failure, headers: { "audit-id": undefined } });
  expect((await run(`up --stack live${flags}`, violation)).text).toContain("violates the policy");
  expect(isRepaired).toBe(false);
  const { code, text } = await run(`up --stack live${flags}`);
  expect([code, isRepaired], text).toEqual([0, true]);
});

test.each(["direct", "cli"])(
  "the app's policy does not keep an operation from running the host steps: %s",
  async (engine) => {
    const { run } = await openHosts();
    expect(await run("up --stack live", { ...violation, policy: {} })).toMatchObject({ code: 0 });
    fakePulumi();
    const login = engine === "cli" ? { PULUMI_BACKEND_URL: "s3://state" } : {};
    const { text, hasRunSteps } = await run(
      `control-plane replace two --stack live --yes --engine ${engine}`,
      violation,
      login,
    );
    expect(text).toContain("violates the policy, so only the hosts were changed");
    expect(hasRunSteps).toBe(true);
  },
);
