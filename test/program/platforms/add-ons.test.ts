import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { type ClusterRecordFile, readRecord, recordText } from "../../../src/config/record-file.ts";
import { parseConfig } from "../../../src/config/parse.ts";
import { clusterWarnings, differencesOf } from "../../../src/plan/cluster/index.ts";
import { runnableSections } from "../../support/stack-sections.ts";
import { paths } from "./answers.ts";
import { recordOf, sheetOf, stack } from "./sheets.ts";

/** The record as a later command reads it from its file. */
async function recorded(platform: string, more: Readonly<Record<string, object>>): Promise<ClusterRecordFile> {
  const directory = mkdtempSync(join(tmpdir(), "quorum-record-"));
  try {
    const file = join(directory, "cluster.test.yaml");
    writeFileSync(file, recordText(await recordOf(sheetOf(platform), more), "test"));
    return readRecord(file) as ClusterRecordFile;
  } finally {
    rmSync(directory, { recursive: true });
  }
}

describe("after the default StorageClass is gone", () => {
  const claims = (phase: string, ...names: string[]) => ({
    items: names.map((name) => ({ metadata: { name }, status: { phase } })),
  });
  const withClaims = (apps: object) =>
    recorded("eks-vpc-cni", {
      "/api/v1/namespaces/apps/persistentvolumeclaims": apps,
      "/api/v1/namespaces/monitoring/persistentvolumeclaims": claims(
        "Bound",
        ...["prometheus", "alertmanager", "grafana", "loki"].map((name) => `data-${name}-0`),
      ),
    });
  const withDb = (db: object) => ({ ...stack, services: { ...stack.services, db: { ...stack.services.db, ...db } } });

  it("bound claims are unchanged", async () => {
    const cluster = await withClaims(claims("Bound", "db-data", "data-db-0"));
    for (const kind of ["Deployment", "StatefulSet"])
      expect(parseConfig(withDb({ kind }), { cluster }).storage.className).toBeUndefined();
  });

  it.each([
    ["a pending claim", claims("Pending", "db-data"), { kind: "Deployment" }],
    ["an additional pod", claims("Bound", "data-db-0"), { kind: "StatefulSet", replicas: 2 }],
  ])("%s is rejected, with a fix that changes no other claim", async (_title, apps, db) => {
    const cluster = await withClaims(apps);
    expect(() => parseConfig(withDb(db), { cluster })).toThrow(
      /for the volumes of db; other volumes already have a class, which cannot change: set className of the new ones to gp2/,
    );
  });

  it("a claim is only a difference from the record when it is lost", async () => {
    const [one, two] = [await withClaims(claims("Bound", "a")), await withClaims(claims("Bound", "a", "b"))];
    expect(differencesOf(one, two)).toEqual([]);
    expect(differencesOf(two, one)).toEqual([{ key: "boundClaims", recorded: '["apps/b"]', live: "nothing" }]);
  });
});

describe("an existing Istio", () => {
  const injecting = (key: string, value: string, istiod: string) => ({
    clientConfig: { service: { namespace: "mesh-system", name: istiod } },
    namespaceSelector: { matchExpressions: [{ key, operator: "In", values: [value] }] },
  });
  const defaults = injecting("istio-injection", "enabled", "istiod-1-30");
  const [stable, next] = [
    injecting("istio.io/rev", "stable", "istiod-1-30"),
    injecting("istio.io/rev", "next", "istiod-1-31"),
  ];
  const settings = (release: string, cni: boolean) => {
    const at = (name: string) => `/api/v1/namespaces/mesh-system/configmaps/${name}-${release.replace(".", "-")}`;
    const values = { global: { hub: "registry.example.com/istio", tag: `${release}.0` }, cni: { enabled: cni } };
    return {
      [at("istio")]: { data: { mesh: "trustDomain: example.com" } },
      [at("istio-sidecar-injector")]: { data: { values: JSON.stringify(values) } },
    };
  };
  const withIstio = (webhooks: readonly object[], labels: object = {}) =>
    recorded("kind", {
      [paths.groups]: { groups: [{ name: "networking.istio.io" }] },
      "/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations": {
        items: [{ metadata: { labels }, webhooks }],
      },
      ...settings("1.30", true),
      ...settings("1.31", false),
    });
  const plan = (cluster: ClusterRecordFile, mesh: object, more: object = {}) =>
    parseConfig({ ...stack, mesh, ...more }, { cluster });

  it("gives the stack its namespace, trust domain and proxy image, and its only revision", async () => {
    const proxyImages = ["registry.example.com/istio/proxyv2:1.30.0"];
    expect(plan(await withIstio([defaults, stable, next]), { mode: "existing" })).toMatchObject({
      mesh: { revision: undefined, trustDomain: "example.com", proxyImages },
      namespaces: { mesh: "mesh-system" },
    });
    expect(plan(await withIstio([stable]), { mode: "existing" }).mesh).toMatchObject({
      revision: "stable",
      proxyImages,
    });
  });

  it("does not override the stack file", async () => {
    const mesh = { mode: "existing", trustDomain: "cluster.local", proxyImages: ["example.com/proxy:1"] };
    const namespaces = { mesh: "istio-system" };
    expect(plan(await withIstio([defaults]), mesh, { namespaces })).toMatchObject({ mesh, namespaces });
  });

  it.each([
    [{ mode: "install" }, 'quorum:mesh.mode is "install", but the cluster already has an Istio in mesh-system'],
    [
      { mode: "existing" },
      "quorum:mesh.revision is missing, but the cluster's Istio has no default revision; set it to next or stable",
    ],
    [{ mode: "existing", revision: "old" }, 'quorum:mesh.revision is "old", but'],
    [{ mode: "existing", revision: "next" }, "the cluster's Istio works without istio-cni"],
  ])("rejects %o", async (mesh, message) => {
    const cluster = await withIstio([stable, next]);
    expect(() => plan(cluster, mesh)).toThrow(message);
  });

  it("is not recorded if the stack has installed it", async () => {
    expect((await withIstio([defaults], { "quorum.dev/stack": "test" })).istio).toBeUndefined();
  });

  it("is recorded if another repository's stack with the same name has installed it", async () => {
    const ofOwner = (owner: string) => withIstio([defaults], { "quorum.dev/stack": "test", "quorum.dev/owner": owner });
    expect((await ofOwner("shop-1")).istio).toBeUndefined();
    expect((await ofOwner("blog-2")).istio).toBeDefined();
  });
});

it.each([
  [undefined, /may keep .* set socketLB.hostNamespaceOnly to true and cni.exclusive to false in/],
  [{ "kube-proxy-replacement": "true" }, /keeps .* set socketLB.hostNamespaceOnly to true in/],
  [{ "cni-exclusive": "true" }, /keeps .* set cni.exclusive to false in/],
  [{ "kube-proxy-replacement": "true", "bpf-lb-sock-hostns-only": "true", "cni-exclusive": "false" }, /^$/],
])("a mesh on Cilium with %o names the settings that it lacks", async (data, warning) => {
  const cluster = await recorded(
    "aks-cilium",
    data ? { "/api/v1/namespaces/kube-system/configmaps/cilium-config": { data } } : {},
  );
  const about = (mode: string) =>
    clusterWarnings(parseConfig({ ...stack, mesh: { mode } }, { cluster })).filter((line) => line.includes("Cilium"));
  expect(about("install").join()).toMatch(warning);
  expect(about("off")).toEqual([]);
});

it.each([
  ["routed", 0],
  ["none", 1],
])("the record of own hosts with the plugin %s gives %i warnings about NetworkPolicies", async (plugin, warnings) => {
  const cluster = { ...(await recorded("k3s", {})), policyEnforcer: "none" as const };
  const { controlPlane, ...rest } = runnableSections("dev");
  const config = parseConfig({ ...rest, controlPlane: { ...controlPlane, network: { plugin } } }, { cluster });
  expect(clusterWarnings(config).filter((line) => line.includes("NetworkPolicies"))).toHaveLength(warnings);
});
