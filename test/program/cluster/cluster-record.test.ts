import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeEach, expect, it, vi } from "vitest";
import { type ClusterRecordFile, readRecord } from "../../../src/config/record-file.ts";
import { record } from "../../support/recorder.ts";
import { runnableSections } from "../../support/stack-sections.ts";

const cluster = vi.hoisted(() => ({ answers: {}, failing: [] as string[] }));
vi.mock("../../../src/program/cluster/cluster-reads.ts", () => ({
  withCluster: (_cluster: unknown, use: (kubectl: object) => unknown) =>
    Promise.resolve(use({ path: "kubectl", args: [] })),
  readPath: (_kubectl: unknown, path: string) =>
    cluster.failing.some((start) => path.startsWith(start))
      ? Promise.reject(new Error("forbidden"))
      : Promise.resolve(Object.entries(cluster.answers).find(([known]) => path.startsWith(known))?.[1]),
  readKinds: () => Promise.resolve([]),
  readAll: () => Promise.resolve([]),
}));
vi.resetModules();

const directory = mkdtempSync(join(tmpdir(), "quorum-record-"));
const file = join(directory, "cluster.dev.yaml");
const answers = {
  "/version": { gitVersion: "v1.36.2" },
  "/api/v1/nodes?limit": { metadata: {}, items: [{ metadata: { name: "n1" } }, { metadata: { name: "n2" } }] },
  "/api/v1/nodes/n1/proxy": { kubeletconfig: { clusterDNS: ["10.96.0.10"] } },
  "/api/v1/pods?limit": { metadata: { remainingItemCount: 30 }, items: [{ metadata: { name: "p" } }] },
  "/apis/apps/v1/daemonsets": {
    items: [{ metadata: { name: "cilium" }, spec: { template: { spec: { containers: [] } } } }],
  },
  "/apis/storage.k8s.io/v1/storageclasses": { items: [] },
};
const policy = "/apis/networking.k8s.io/v1/namespaces/apps/networkpolicies/allow-dns";

beforeEach(() => {
  vi.stubEnv("CI", "");
  Object.assign(cluster, { answers, failing: [] });
});
afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  rmSync(file, { force: true });
});

afterAll(() => rmSync(directory, { recursive: true, force: true }));

let runs = 0;
const run = (preview: boolean, recorded?: ClusterRecordFile) =>
  record(() => import(/* @vite-ignore */ `../../../index.ts?record=${++runs}`), {
    stack: "dev",
    preview,
    cluster: { file, record: recorded },
    config: {
      ...runnableSections("dev"),
      monitoring: { alertmanager: { unattended: true } },
      controlPlane: { mode: "existing", context: "none" },
      storage: { className: "standard" },
    },
  });
const inputsOf = ({ resources }: Awaited<ReturnType<typeof run>>) =>
  Object.fromEntries(resources.map(({ urn, inputs }) => [urn, inputs]));

it("is written by the first up, and used for every later plan", async () => {
  vi.spyOn(console, "log").mockReturnValue();
  const previewed = await run(true);
  expect(existsSync(file)).toBe(false);
  await run(false);
  const recorded = readRecord(file);
  expect(recorded).toMatchObject({ kubernetes: "1.36", nodes: 2, policyEnforcer: "cilium" });
  const planned = inputsOf(previewed);
  expect(inputsOf(await run(true, recorded))).toEqual(planned);

  const foreign = {
    metadata: { namespace: "ingress-nginx", labels: { "app.kubernetes.io/name": "ingress-nginx" } },
    spec: { containers: [{ ports: [{ name: "metrics", containerPort: 10_254 }] }] },
  };
  const lines = vi.spyOn(console, "log").mockReturnValue();
  cluster.answers = { ...answers, "/api/v1/pods?labelSelector=app": { items: [foreign] } };
  expect(inputsOf(await run(true, recorded))).toEqual(planned);
  expect(lines.mock.calls.flat().join("\n")).toContain("cluster.dev.yaml has scrape: [], but the cluster has");
  // In CI, while one node is down with its pods.
  lines.mockClear();
  vi.stubEnv("CI", "true");
  const fewer = { metadata: { remainingItemCount: 12 }, items: [{ metadata: { name: "p" } }] };
  const second = { "/api/v1/nodes/n2/proxy": answers["/api/v1/nodes/n1/proxy"], "/api/v1/pods?limit": fewer };
  Object.assign(cluster, { answers: { ...answers, ...second }, failing: ["/api/v1/nodes/n1/proxy"] });
  expect(inputsOf(await run(true, recorded))).toEqual(planned);
  // An account without read permissions, or a cluster without its nodes.
  cluster.failing = ["/"];
  expect(inputsOf(await run(true, recorded))).toEqual(planned);
  expect(lines.mock.calls.flat().join("\n")).not.toContain("cluster.dev.yaml");
});

it("is not written in CI or for an already deployed stack, and the command is suggested", async () => {
  const lines = vi.spyOn(console, "log").mockReturnValue();
  vi.stubEnv("CI", "true");
  await run(false);
  vi.stubEnv("CI", "");
  cluster.answers = { ...answers, [policy]: { metadata: {} } };
  await run(false);
  expect(existsSync(file)).toBe(false);
  const output = lines.mock.calls.flat().filter((line) => String(line).includes("npx quorum inspect --stack dev"));
  expect(output).toHaveLength(2);
});

it("is required once the stack was planned with it", async () => {
  cluster.answers = { ...answers, [policy]: { metadata: { annotations: { "quorum.dev/cluster-record": "1" } } } };
  await expect(run(true)).rejects.toThrow(/cluster\.dev\.yaml is missing, but the stack was planned by it; restore it/);
});

it("has the cluster's identity, and Pulumi's own commands stop in another cluster", async () => {
  vi.spyOn(console, "log").mockReturnValue();
  const withId = (uid: string) => ({ "/api/v1/namespaces/kube-system": { metadata: { uid } }, ...answers });
  cluster.answers = withId("first");
  await run(false);
  const recorded = readRecord(file);
  expect(recorded).toMatchObject({ format: 3, id: "first" });
  await run(true, recorded);
  cluster.answers = withId("second");
  await expect(run(true, recorded)).rejects.toThrow(/has id first, but the cluster of context "none" has second/);
});

it("reports each invalid key of an edited file", () => {
  writeFileSync(file, "format: 1\npolicyEnforcer: flannel\nnode: 3\n");
  expect(() => readRecord(file)).toThrow(
    /policyEnforcer is "flannel", but it must be one of cilium, .*\n.*node is not a known key; did you mean nodes\?/,
  );
});
