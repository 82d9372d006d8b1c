import { describe, expect, it } from "vitest";
import { readManifests } from "../../../src/plan/manifests/manifests.ts";

const server = { uid: "5c1b7f0e", resourceVersion: "812", creationTimestamp: "2026-01-02T03:04:05Z" };

/** The result of reading objects as `kubectl get -o yaml` prints them. */
function read(...items: object[]) {
  const text = JSON.stringify({ apiVersion: "v1", kind: "List", metadata: {}, items });
  const { plan, problems } = readManifests("key", [{ path: "all.yaml", text }], "apps");
  expect(problems).toEqual([]);
  return [...plan.first, ...plan.rest];
}
const exported = (kind: string, fields: object, metadata: object = {}) => ({
  apiVersion: "v1",
  kind,
  metadata: { name: "shop", ...server, ...metadata },
  ...fields,
});

describe("an exported object", () => {
  it("has no address, volume or node that its cluster assigned", () => {
    const ports = [{ port: 80 }];
    const addresses = { clusterIP: "10.96.44.12", clusterIPs: ["10.96.44.12"], ipFamilies: ["IPv4"] };
    const claim = { accessModes: ["ReadWriteOnce"] };
    const bound = {
      "pv.kubernetes.io/bind-completed": "yes",
      "volume.kubernetes.io/storage-provisioner": "x",
      own: "1",
    };
    const claimRef = { namespace: "apps", name: "files" };
    expect(
      read(
        exported("Service", { spec: { ...addresses, ports } }),
        exported(
          "PersistentVolumeClaim",
          { spec: { ...claim, volumeName: "pvc-1" }, status: {} },
          { annotations: bound },
        ),
        exported("PersistentVolume", { spec: { claimRef: { ...claimRef, uid: "1", resourceVersion: "2" } } }),
        exported("Pod", { spec: { nodeName: "a" } }, { finalizers: ["example.com/own"] }),
      ).map(({ kind, metadata, spec }) => [kind, metadata, spec]),
    ).toEqual([
      ["Service", { name: "shop", namespace: "apps" }, { ports }],
      ["PersistentVolumeClaim", { name: "shop", namespace: "apps", annotations: { own: "1" } }, claim],
      ["PersistentVolume", { name: "shop" }, { claimRef }],
      ["Pod", { name: "shop", namespace: "apps" }, {}],
    ]);
  });

  it("is recognized by its status, too", () => {
    const annotations = { "pv.kubernetes.io/bind-completed": "yes" };
    const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", status: { phase: "Bound" } };
    const metadata = { name: "files", annotations, finalizers: ["kubernetes.io/pvc-protection"] };
    expect(read({ ...claim, metadata, spec: { volumeName: "pvc-1" } })).toEqual([
      { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "files", namespace: "apps" }, spec: {} },
    ]);
  });

  it.each([
    [{ metadata: { name: "a", ...server } }, undefined],
    [{ metadata: { name: "a" }, status: { phase: "Bound" } }, undefined],
    [{ metadata: { name: "a", annotations: { "pv.kubernetes.io/bind-completed": "yes" } } }, undefined],
    [{ metadata: { name: "a" } }, "pvc-1"],
    [{ metadata: { name: "a" }, status: { phase: "Pending" } }, "pvc-1"],
  ])("names a volume only if its author did, whichever signs of the export are left: %j", (fields, volumeName) => {
    const [claim] = read({ apiVersion: "v1", kind: "PersistentVolumeClaim", spec: { volumeName: "pvc-1" }, ...fields });
    expect(claim?.["spec"]).toEqual({ volumeName });
  });

  it("keeps user-written fields: a headless Service, and the address of an object that is not exported", () => {
    const headless = { clusterIP: "None", clusterIPs: ["None"] };
    expect(read(exported("Service", { spec: headless }))[0]?.["spec"]).toEqual(headless);
    const own = { apiVersion: "v1", kind: "Service", metadata: { name: "dns" }, spec: { clusterIP: "10.96.0.53" } };
    expect(read(own)[0]?.["spec"]).toEqual({ clusterIP: "10.96.0.53" });
  });

  it("is skipped if the cluster creates it automatically", () => {
    const owned = { ownerReferences: [{ kind: "ReplicaSet", controller: true }] };
    expect(
      read(
        exported("Pod", { spec: {} }, owned),
        exported("ConfigMap", {}, { name: "kube-root-ca.crt" }),
        exported("ServiceAccount", {}, { name: "default" }),
        exported("Secret", { type: "kubernetes.io/service-account-token" }),
        exported("Endpoints", {}, { annotations: { "endpoints.kubernetes.io/last-change-trigger-time": "x" } }),
      ),
    ).toEqual([]);
  });

  it("keeps a Job's selector only if it is manual", () => {
    const generated = { "batch.kubernetes.io/controller-uid": "1", "batch.kubernetes.io/job-name": "seed" };
    const selector = { matchLabels: { "batch.kubernetes.io/controller-uid": "1" } };
    const template = (labels: object) => ({ metadata: { labels }, spec: { containers: [] } });
    const job = (spec: object) => ({
      ...exported("Job", { spec }, { labels: { ...generated, app: "a" } }),
      apiVersion: "batch/v1",
    });
    const [first] = read(job({ selector, template: template({ ...generated, app: "a" }) }));
    expect(first).toMatchObject({ metadata: { labels: { app: "a" } } });
    expect(first?.["spec"]).toEqual({ template: template({ app: "a" }) });
    const manual = { manualSelector: true, selector, template: template(generated) };
    expect(read(job(manual))[0]?.["spec"]).toEqual(manual);
  });
});

it("is moved out of the namespace default, with its references, if the entry specifies a namespace", () => {
  const binding = {
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: "RoleBinding",
    metadata: { name: "view", namespace: "default" },
    subjects: [{ kind: "ServiceAccount", name: "shop", namespace: "default" }],
  };
  const config = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "c" }, data: { namespace: "default" } };
  const text = [binding, config].map((one) => JSON.stringify(one)).join("\n---\n");
  const { rest } = readManifests("key", [{ path: "all.yaml", text }], "apps", true).plan;
  expect(rest).toEqual([
    {
      ...binding,
      metadata: { name: "view", namespace: "apps" },
      subjects: [{ ...binding.subjects[0], namespace: "apps" }],
    },
    { ...config, metadata: { name: "c", namespace: "apps" } },
  ]);
  const { rest: unmoved } = readManifests("key", [{ path: "all.yaml", text }], "apps").plan;
  expect(unmoved[0]).toEqual(binding);
});
