import { afterEach, expect, it, vi } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import type { StackContext } from "../../src/program/context.ts";
import { record } from "../support/recorder.ts";
import { stackSections } from "../support/stack-sections.ts";

const cluster = vi.hoisted((): { objects: Record<string, object>; forbidden: boolean } => ({
  objects: {},
  forbidden: false,
}));
vi.mock("../../src/program/cluster/cluster-reads.ts", () => {
  const answer = (value: unknown) =>
    cluster.forbidden ? Promise.reject(new Error("forbidden")) : Promise.resolve(value);
  return {
    withCluster: (_cluster: unknown, use: (kubectl: object) => unknown) => use({ path: "kubectl", args: [] }),
    readKinds: () =>
      answer([
        ...["AuthorizationPolicy", "DestinationRule", "PeerAuthentication", "ServiceEntry", "Sidecar"],
        "VirtualService",
      ]),
    readAll: (_kubectl: unknown, kinds: string) =>
      answer([
        kinds === "nodes"
          ? { status: { nodeInfo: { kubeletVersion: "v1.32.4" } } }
          : {
              webhooks: [
                {
                  clientConfig: { service: { namespace: "istio-system", name: "istiod" } },
                  namespaceSelector: { matchLabels: { "istio-injection": "enabled" } },
                },
              ],
            },
      ]),
    readObject: (_kubectl: unknown, { name }: { name: string }) => answer(cluster.objects[name]),
  };
});
// Modules cached by an earlier test file would query another cluster.
vi.resetModules();
const { checkExistingMesh } = await import("../../src/program/existing-mesh.ts");
afterEach(() => void Object.assign(cluster, { objects: {}, forbidden: false }));

const config = parseConfig({
  ...stackSections("dev"),
  mesh: { mode: "existing", proxyImages: ["docker.io/istio/proxyv2:1.29.0"] },
  services: { web: { image: "nginx:1.29" } },
  jobs: { report: { image: "busybox:1", command: ["true"] }, plain: { image: "busybox:1", mesh: false } },
});
const injector = (values: object) => ({
  "istio-sidecar-injector": {
    data: { values: JSON.stringify({ global: { hub: "docker.io/istio", tag: "1.29.0" }, ...values }) },
  },
});

async function check(
  objects: Record<string, object>,
  stack = config,
): Promise<{ readonly refused: string; readonly said: string }> {
  cluster.objects = objects;
  const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
  let refused = "";
  await record(() =>
    checkExistingMesh({ config: stack, access: {} } as unknown as StackContext).catch((error: unknown) => {
      refused = (error as Error).message;
    }),
  );
  const said = warn.mock.calls.flat().join("\n");
  warn.mockRestore();
  return { refused, said };
}

it("rejects an Istio without istio-cni, with the fix", async () => {
  const { refused } = await check(injector({ pilot: { cni: { enabled: false } } }));
  expect(refused).toContain(
    'quorum:mesh.mode is "existing", but the cluster\'s Istio works without istio-cni, so pods would need NET_ADMIN, and their namespace rejects them; install the chart cni, and set pilot.cni.enabled to true for istiod',
  );
});

it("accepts an Istio with istio-cni, and warns about jobs that would not end", async () => {
  const { refused, said } = await check(injector({ pilot: { cni: { enabled: true } } }));
  expect(refused).toBe("");
  expect(said).toContain("quorum:jobs.report: runs only end at their activeDeadlineSeconds");
});

it("warns about dumps that would not end, also without jobs", async () => {
  const volumes = { data: { mountPath: "/var/lib/postgresql", storageGiB: 1, backup: true } };
  const db = { image: "postgres:18", volumes };
  const stack = parseConfig({
    ...stackSections("dev"),
    mesh: { mode: "existing", proxyImages: ["docker.io/istio/proxyv2:1.29.0"] },
    services: { db, outside: { ...db, mesh: false } },
    jobs: {},
    backup: { repository: "s3:https://s3.example.com/shop", password: "correct horse battery staple" },
  });
  const { said } = await check(injector({ pilot: { cni: { enabled: true } } }), stack);
  expect(said).toContain("quorum:services.db.volumes.data.backup: runs only end");
  expect(said).not.toContain("outside");
});

it("does not fail on settings that it cannot read", async () => {
  cluster.forbidden = true;
  const { refused, said } = await check({});
  expect(refused).toBe("");
  expect(said).toContain("the cluster's mesh is only partly checked: forbidden");
});

it("does not fail on values that it cannot parse", async () => {
  const { refused } = await check({ "istio-sidecar-injector": { data: { values: "{" } } });
  expect(refused).toBe("");
});
