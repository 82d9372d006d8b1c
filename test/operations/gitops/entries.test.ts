import { describe, expect, test } from "vitest";
import { refuseEntries } from "../../../src/operations/gitops/entries.ts";
import { deliveredBy } from "../../../src/engine/inventory/delivered.ts";
import { findWorkload } from "../../../src/operations/backup/stopped-workload.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { items, ok } from "../../support/fake-api/requests.ts";
import { failureOf } from "../../support/failure.ts";

/** A Deployment as a tool leaves it, and a cluster with the entry objects of these tools. */
const deployment = (metadata: object): KubeObject => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web", namespace: "apps", ...metadata },
  spec: { replicas: 2 },
});
const byArgocd = (id: string) =>
  deployment({ annotations: { "argocd.argoproj.io/tracking-id": `${id}:apps/Deployment:apps/web` } });
const byFlux = deployment({
  labels: { "kustomize.toolkit.fluxcd.io/name": "prod-apps", "kustomize.toolkit.fluxcd.io/namespace": "flux-system" },
});

/** @param entries undefined if the cluster does not have their kinds */
const cluster = (object: KubeObject, entries: readonly object[] | undefined) =>
  fakeClient(
    ({ verb }) => (verb === "get" ? ok(object) : entries && items(entries)),
    entries === undefined ? [] : undefined,
  );
const application = (namespace: string, spec: object = {}) => ({
  kind: "Application",
  metadata: { name: "prod-apps", namespace },
  spec,
});

describe("entry objects", () => {
  test.each([
    [byArgocd("prod-apps"), application("argocd"), "argocd app delete argocd/prod-apps --cascade=false"],
    [byArgocd("team_prod-apps"), application("team"), "argocd app delete team/prod-apps --cascade=false"],
    [
      byFlux,
      {
        kind: "Kustomization",
        metadata: { name: "prod-apps", namespace: "flux-system" },
        spec: { deletionPolicy: "Orphan" },
      },
      "kubectl delete kustomization prod-apps -n flux-system",
    ],
  ])("that exist are listed with the command that keeps the stack", async (object, entry, command) => {
    const message = await failureOf(() => refuseEntries(cluster(object, [entry]), "argocd", [object]));
    expect(message.split("\n").slice(1)).toEqual([`  ${command}`]);
  });

  test("whose deletion would delete the stack get a different deletion policy first", async () => {
    const entry = { kind: "Kustomization", metadata: { name: "prod-apps", namespace: "flux-system" }, spec: {} };
    const message = await failureOf(() => refuseEntries(cluster(byFlux, [entry]), "flux", [byFlux]));
    expect(message).toMatch(/patch kustomization prod-apps .*"Orphan".*\n.*delete kustomization prod-apps/);
  });

  test.each([[[]], [undefined], [[application("other")]]])(
    "of other stacks, or deleted ones, do not block: %j",
    async (entries) => {
      const object = byArgocd("argocd_prod-apps");
      await expect(refuseEntries(cluster(object, entries), "argocd", [object])).resolves.toBeUndefined();
    },
  );
});

describe("stopping a workload", () => {
  const find = (object: KubeObject, entries: readonly object[]) =>
    findWorkload({ kubectl: cluster(object, entries), namespace: "apps", timeoutSeconds: 1 }, "deployment", "web");

  test("is rejected while Argo CD would restart it", async () => {
    const automated = { syncPolicy: { automated: {} } };
    expect(await failureOf(() => find(byArgocd("prod-apps"), [application("argocd", automated)]))).toMatch(
      /^Argo CD syncs deployment apps\/web automatically/,
    );
    const off = { syncPolicy: { automated: { enabled: false } } };
    for (const spec of [off, {}])
      expect(await find(byArgocd("prod-apps"), [application("argocd", spec)])).toMatchObject({ byFlux: false });
  });

  test("detects that Flux manages it", async () => {
    expect(await find(byFlux, [])).toMatchObject({ byFlux: true, replicas: 2 });
  });
});

test.each([
  [["quorum"], undefined],
  [["argocd-controller"], "argocd"],
  [["kustomize-controller", "quorum-scale"], "flux"],
  // Someone applied it by hand: `up` still manages the stack.
  [["quorum", "kubectl"], undefined],
])("a stack whose policy was applied by %j is delivered by %s", (managers, tool) => {
  const policy = (stack: string): KubeObject => ({
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: {
      name: "allow-dns",
      labels: { "quorum.dev/stack": stack },
      managedFields: managers.map((manager) => ({ manager, operation: "Apply" })),
    },
  });
  expect(deliveredBy("prod", [policy("prod")])).toBe(tool);
  expect(deliveredBy("prod", [policy("dev")])).toBeUndefined();
});
