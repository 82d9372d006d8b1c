import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { tmpdir } from "node:os";
import { afterAll, describe, expect, it } from "vitest";
import { packageRoot } from "../../src/system/paths.ts";
import { monitoringOff } from "../support/monitoring-settings.ts";
import { runProgram } from "../support/run-program.ts";
import type { Recording } from "../support/recorder.ts";
import { runnableSections, type Sections } from "../support/stack-sections.ts";

const directory = mkdtempSync(join(tmpdir(), "manifests-"));
afterAll(() => rmSync(directory, { recursive: true }));

/** A path for `quorum:manifests` with these objects. */
function written(name: string, ...objects: readonly object[]): string {
  const file = join(directory, `${name}.yaml`);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, objects.map((object) => JSON.stringify(object)).join("\n---\n"));
  return relative(packageRoot, file);
}

const object = (apiVersion: string, kind: string, name: string, fields: object = {}, namespace?: string) => ({
  apiVersion,
  kind,
  metadata: { name, ...(namespace !== undefined && { namespace }) },
  ...fields,
});
const pods = (image: string, pod: object = {}) => ({
  template: { metadata: { labels: { app: "front" } }, spec: { containers: [{ name: "front", image }], ...pod } },
});
const deployment = (image: string) => object("apps/v1", "Deployment", "front", { spec: pods(image) });

const base: Sections = { ...runnableSections("dev"), monitoring: monitoringOff, services: {}, jobs: {}, ui: {} };
const existing: Sections = {
  ...base,
  controlPlane: { mode: "existing", context: "mine" },
  storage: { provisioner: "existing" },
};
const metadataOf = (recording: Recording, name: string) =>
  recording.get(name).inputs["metadata"] as { readonly namespace?: string; readonly labels?: object };

describe("an image that the stack builds", () => {
  const builds = { front: { context: "app" } };
  const run = (image: string, patches: Sections = {}) =>
    runProgram({
      ...base,
      images: { ...base["images"], builds },
      manifests: { front: written("front", deployment(image)) },
      ...patches,
    });
  const imageOf = (recording: Recording) => {
    const { spec } = recording.get("front-deployment-front").inputs as { readonly spec: ReturnType<typeof pods> };
    return spec.template.spec.containers[0]?.image;
  };

  it.each(["front", "front:latest"])("runs in a manifest that refers to %s", async (name) => {
    expect(imageOf(await run(name))).toMatch(/\/quorum\/front/);
  });

  it("replaces another image through a patch", async () => {
    const patch = { spec: pods("front") };
    const patches = { patches: { "Deployment apps/front": patch } };
    expect(imageOf(await run("registry.example.com/front:1", patches))).toMatch(/\/quorum\/front/);
  });

  it("does not replace a versioned image with the same name", async () => {
    expect(imageOf(await run("front:2"))).toBe("localhost:5000/library/front:2");
  });
});

describe("an entry's own namespace", () => {
  const account = object("v1", "ServiceAccount", "watcher");
  const files = [written("operator", account, deployment("registry.example.com/operator:1"))];
  const run = (entry: object, sections: Sections = base) =>
    runProgram({ ...sections, manifests: { ops: { files, namespace: "ops", ...entry } } });

  it("is created with the objects, which are unchanged", async () => {
    const recording = await run({});
    expect(metadataOf(recording, "ops-namespace-ops").labels).toMatchObject({
      "pod-security.kubernetes.io/enforce": "baseline",
    });
    expect(metadataOf(recording, "ops-serviceaccount-ops-watcher").namespace).toBe("ops");
    const { spec } = recording.get("ops-deployment-ops-front").inputs;
    expect(spec).toEqual(pods("localhost:5000/operator:1"));
  });

  it("has no quota, no NetworkPolicies and no rule about tokens", async () => {
    const recording = await run({});
    const limited = ["ResourceQuota", "NetworkPolicy"].flatMap((kind) => recording.ofType(`:${kind}`));
    expect(limited.filter(({ inputs }) => (inputs["metadata"] as { namespace: string }).namespace === "ops")).toEqual(
      [],
    );
    const policies = JSON.stringify(recording.ofType(":ValidatingAdmissionPolicy").map(({ inputs }) => inputs));
    expect(policies).toContain('"operator":"NotIn","values":["ops"]');
  });

  it.each([
    [
      "the monitoring namespace",
      { namespace: "monitoring" },
      /quorum:manifests.ops.namespace is "monitoring", but that is quorum:namespaces.monitoring/,
    ],
  ])("cannot be %s", async (_, entry, message) => {
    await expect(run(entry)).rejects.toThrow(message);
  });

  it("trusts the images that an operator is configured with", async () => {
    const env = [{ name: "IMAGES", value: "18=ghcr.io/cnpg/postgresql:18.1" }];
    const operator = object("apps/v1", "Deployment", "operator", {
      spec: { template: { spec: { containers: [{ name: "o", image: "ghcr.io/cnpg/operator:1", env }] } } },
    });
    const images = { ...base["images"], trusted: undefined };
    const recording = await runProgram({ ...base, images, manifests: { cnpg: written("cnpg", operator) } });
    const policies = JSON.stringify(recording.ofType(":ValidatingAdmissionPolicy").map(({ inputs }) => inputs));
    expect(policies).toContain("ghcr.io/cnpg/postgresql");
  });
});

describe("on a shared platform", () => {
  const run = (entry: object, ...objects: readonly object[]) =>
    runProgram({
      ...existing,
      platform: "shared",
      manifests: { own: { files: [written("shared", ...objects)], ...entry } },
    } as unknown as Sections);
  const issuer = object("cert-manager.io/v1", "ClusterIssuer", "selfsigned");

  it.each([
    [
      "a cluster-scoped object",
      object("rbac.authorization.k8s.io/v1", "ClusterRole", "x"),
      /has ClusterRole x, which is cluster-scoped/,
    ],
    ["one of an operator's kinds", issuer, /has ClusterIssuer selfsigned, which is cluster-scoped/],
    [
      "an object in another namespace",
      object("v1", "ConfigMap", "x", {}, "kube-system"),
      /has ConfigMap kube-system\/x, which is in namespace kube-system/,
    ],
  ])("%s needs a permission", async (_, made, message) => {
    await expect(run({}, made)).rejects.toThrow(message);
    await expect(run({ clusterWide: true }, made)).resolves.toBeDefined();
  });

  it("an object in the namespace default needs one of the stack's namespaces", async () => {
    const exported = object("v1", "ConfigMap", "x", {}, "default");
    await expect(run({}, exported)).rejects.toThrow(/in namespace default, .*; set namespace: apps in the entry/);
    const recording = await run({ namespace: "apps" }, exported);
    expect(metadataOf(recording, "own-configmap-x").namespace).toBe("apps");
  });

  it("a stack can create a namespace and objects in it", async () => {
    const recording = await run({}, object("v1", "Namespace", "data"), object("v1", "ConfigMap", "x", {}, "data"));
    expect(recording.names()).toContain("kubernetes:core/v1:ConfigMap::own-configmap-data-x");
  });
});

it("a kind that another entry defines as cluster-scoped has no namespace", async () => {
  const definition = object("apiextensions.k8s.io/v1", "CustomResourceDefinition", "fleets.example.com", {
    spec: { group: "example.com", names: { kind: "Fleet" }, scope: "Cluster" },
  });
  const recording = await runProgram({
    ...base,
    manifests: {
      definitions: written("definitions", definition),
      own: written("fleet", object("example.com/v1", "Fleet", "all")),
    },
  });
  expect(metadataOf(recording, "own-fleet-all").namespace).toBeUndefined();
});

it("pods of other namespaces can call a service that the stack file lists them for", async () => {
  const services = {
    web: { image: "app", port: 8080, scrape: false, calledFrom: ["keda", { namespace: "team", port: 9000 }] },
  };
  const recording = await runProgram({ ...base, services });
  const policy = recording
    .ofType(":NetworkPolicy")
    .find(({ inputs }) => (inputs["metadata"] as { name: string }).name === "service-web");
  const from = (name: string) => [{ namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": name } } }];
  expect((policy?.inputs["spec"] as { ingress: unknown }).ingress).toEqual([
    { from: from("keda"), ports: [{ port: 8080, protocol: "TCP" }] },
    { from: from("team"), ports: [{ port: 9000, protocol: "TCP" }] },
  ]);
  await expect(
    runProgram({ ...base, services: { web: { ...services.web, calledFrom: ["monitoring"] } } }),
  ).rejects.toThrow(/calledFrom\.0 is "monitoring", but that is quorum:namespaces\.monitoring/);
});

it("a service starts after its prerequisite jobs, which start after the services that they call", async () => {
  const plain = { image: "app", scrape: false };
  const recording = await runProgram({
    ...base,
    services: { api: { ...plain, port: 80, calls: ["db"] }, db: { ...plain, port: 5432 } },
    jobs: { migrate: { image: "app", command: ["migrate"], calls: ["db"], before: ["api"] } },
  });
  const migration = recording.get("migrate-job");
  expect(recording.get("api-deployment").dependencies).toContain(migration.urn);
  expect(migration.dependencies).toContain(recording.get("db-deployment").urn);
  expect(recording.get("db-deployment").dependencies).not.toContain(migration.urn);
});

it("a service is created after those that it names, which must exist and not wait for it", async () => {
  const run = (api: string[], db: string[] = []) =>
    runProgram({ ...base, services: { api: { image: "app", after: api }, db: { image: "app", after: db } } });
  const recording = await run(["db"]);
  expect(recording.get("api-deployment").dependencies).toContain(recording.get("db-deployment").urn);
  await expect(run(["dv"])).rejects.toThrow(/services.api.after.* is "dv", but there is no such service/);
  await expect(run(["db"], ["api"])).rejects.toThrow("(api → db → api); remove an entry of after");
});

it("a service can call itself, and a job like it still runs before it", async () => {
  const services = { api: { image: "app", port: 80, calls: ["api"] } };
  const recording = await runProgram({ ...base, services, jobs: { migrate: { like: "api", before: ["api"] } } });
  expect(recording.get("api-deployment").dependencies).toContain(recording.get("migrate-job").urn);
});

it("a service that others wait for has only its own problem reported", async () => {
  const services = { api: { image: "app", after: ["db"] }, db: { image: "app", port: "none" } };
  const jobs = { migrate: { image: "app", before: ["db"] } };
  await expect(runProgram({ ...base, services, jobs })).rejects.toThrow(/^(?![^]*no such service)[^]*services.db.port/);
});

it("a service can have annotations for its ServiceAccount, or an existing one with its token", async () => {
  const plain = { image: "app", scrape: false };
  const annotations = { "eks.amazonaws.com/role-arn": "arn:aws:iam::1:role/web" };
  const recording = await runProgram({
    ...base,
    services: {
      web: { ...plain, serviceAccount: { annotations } },
      own: { ...plain, serviceAccount: { name: "reports" } },
    },
  });
  expect(recording.get("web-account").inputs["metadata"]).toMatchObject({ annotations });
  const { spec } = recording.get("own-deployment").inputs as { readonly spec: ReturnType<typeof pods> };
  expect(spec.template.spec).toMatchObject({ serviceAccountName: "reports", automountServiceAccountToken: true });
  expect(recording.names()).not.toContain("kubernetes:core/v1:ServiceAccount::own-account");
});

describe("a custom resource", () => {
  const definition = object("apiextensions.k8s.io/v1", "CustomResourceDefinition", "certificates.example.com", {
    spec: { group: "example.com", names: { kind: "Certificate" }, scope: "Namespaced" },
  });
  const rules = [{ apiGroups: ["example.com"] }];
  const workload = (name: string, pod: object = {}) =>
    object("apps/v1", "Deployment", name, {
      spec: { template: { ...pods("x/y:1", pod).template, metadata: { labels: { name } } } },
    });
  const operator = [
    definition,
    object("rbac.authorization.k8s.io/v1", "ClusterRole", "issuing", { rules }),
    object("rbac.authorization.k8s.io/v1", "ClusterRoleBinding", "issuing", {
      roleRef: { kind: "ClusterRole", name: "issuing" },
      subjects: [{ kind: "ServiceAccount", name: "issuer" }],
    }),
    object("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", "checks", {
      webhooks: [{ rules, clientConfig: { service: { name: "checks", namespace: "apps" } } }],
    }),
    object("v1", "Service", "checks", { spec: { selector: { name: "checker" } } }),
    workload("issuer", { serviceAccountName: "issuer" }),
    workload("checker"),
    workload("bystander"),
    workload("user", { serviceAccountName: "issuer", volumes: [{ name: "tls", secret: { secretName: "tls" } }] }),
  ];
  const resource = object("example.com/v1", "Certificate", "web", { spec: { secretName: "tls" } });

  it.each([
    ["in the same entry", { ops: written("both", resource, ...operator) }, "ops"],
    ["in a later entry", { own: written("resource", resource), ops: written("issuer", ...operator) }, "own"],
  ])("waits for its operator %s, but not for pods that need it", async (_, manifests, entry) => {
    const recording = await runProgram({ ...base, manifests });
    const needed = recording.get(`${entry}-certificate-web`).dependencies.map((urn) => urn.split("::").at(-1) ?? "");
    expect(needed.filter((name) => name.startsWith("ops-")).sort()).toEqual([
      "ops-customresourcedefinition-certificates.example.com",
      "ops-deployment-checker",
      "ops-deployment-issuer",
      "ops-validatingwebhookconfiguration-checks",
    ]);
  });
});

describe("credentials for images", () => {
  const pull = { "registry.example.com": { username: "robot", password: "secret-of-the-robot" } };
  const run = (image: string, entry: object = {}) =>
    runProgram({
      ...base,
      images: { ...base["images"], mirror: undefined, pull },
      manifests: { own: { files: [written("private", deployment(image))], ...entry } },
    });
  const secretsOf = (recording: Recording) =>
    (
      recording.ofType(":Deployment").find(({ name }) => name.startsWith("own-"))?.inputs["spec"] as ReturnType<
        typeof pods
      >
    ).template.spec;

  it("are given to pods without a ServiceAccount that need them", async () => {
    expect(secretsOf(await run("registry.example.com/front:1"))).toHaveProperty("imagePullSecrets");
    expect(secretsOf(await run("ghcr.io/example/front:1"))).not.toHaveProperty("imagePullSecrets");
  });

  it("are in the namespace of an entry", async () => {
    const recording = await run("registry.example.com/front:1", { namespace: "team" });
    expect(metadataOf(recording, "added-team-pull-secret").namespace).toBe("team");
  });
});

it("kube-state-metrics of a shared stack reads the namespace of an entry", async () => {
  const recording = await runProgram({
    ...existing,
    platform: "shared",
    monitoring: { ...monitoringOff, prometheus: { enabled: true }, kubeStateMetrics: { enabled: true } },
    manifests: { own: { files: [written("watched", deployment("x/y:1"))], namespace: "team" } },
  } as unknown as Sections);
  expect(metadataOf(recording, "kube-state-metrics-binding-added-team").namespace).toBe("team");
  expect(JSON.stringify(recording.get("kube-state-metrics-deployment").inputs)).toMatch(/--namespaces=[\w,]*team/);
});

describe("backups of an entry", () => {
  const claim = object("v1", "PersistentVolumeClaim", "files", {
    spec: { resources: { requests: { storage: "1Gi" } } },
  });
  const mounting = (container: object = {}) => ({
    template: {
      metadata: { labels: { name: "front" } },
      spec: {
        containers: [{ name: "a", image: "x/y:1", volumeMounts: [{ name: "v", mountPath: "/v" }], ...container }],
        volumes: [{ name: "v", persistentVolumeClaim: { claimName: "files" } }],
      },
    },
  });
  async function backupOf(user: object, entry: object = {}) {
    const recording = await runProgram({
      ...base,
      backup: { repository: "s3:https://s3.example.com/bucket", password: "correct horse battery staple" },
      manifests: { own: { files: [written("backed-up", claim, user)], backup: true, ...entry } },
    });
    const found = recording.ofType(":CronJob").find(({ name }) => /^volume-backup.*-backup-/.test(name));
    const { metadata, spec } = found?.inputs as { metadata: object; spec: { jobTemplate: { spec: object } } };
    return { metadata, pod: (spec.jobTemplate.spec as ReturnType<typeof pods>).template.spec, recording };
  }

  it("run in its own namespace, with a repository of their own, and can read the files of any user", async () => {
    const front = object("apps/v1", "Deployment", "front", { spec: mounting() });
    const { metadata, pod, recording } = await backupOf(front, { namespace: "team" });
    expect(metadata).toMatchObject({ namespace: "team", name: "backup-front-files" });
    expect(pod).toMatchObject({
      securityContext: { runAsUser: 0 },
      containers: [{ securityContext: { capabilities: { add: expect.arrayContaining(["CHOWN", "DAC_OVERRIDE"]) } } }],
    });
    expect(pod).not.toHaveProperty("securityContext.fsGroup");
    expect(JSON.stringify(recording.get("volume-backup-in-team-secret").inputs)).toMatch(/bucket\/\w+\.team\.files/);
  });

  it("run as the user of the container that mounts the claim", async () => {
    const spec = mounting({ securityContext: { runAsUser: 70 } });
    const { pod } = await backupOf(object("apps/v1", "Deployment", "front", { spec }));
    expect(pod).toMatchObject({ securityContext: { runAsUser: 70 }, affinity: { podAffinity: {} } });
  });

  it("do not wait for a pod of a job", async () => {
    const { metadata, pod } = await backupOf(object("batch/v1", "Job", "export", { spec: mounting() }));
    expect(metadata).toMatchObject({ name: "backup-files-files" });
    expect(pod).not.toHaveProperty("affinity");
  });
});

it.each([
  ["a Service", "db", {}, "data-deployment-front"],
  ["a Service in its own namespace", "db.team:5432", { namespace: "team" }, "data-deployment-team-front"],
  ["a Service of an operator", "pg-rw.team:5432", { namespace: "team" }, "data-cluster-team-pg"],
])("a migration starts after the entry's objects behind %s", async (_, callee, entry, expected) => {
  const service = object("v1", "Service", "db", { spec: { selector: { app: "front" }, ports: [{ port: 5432 }] } });
  const files = [written("called", service, deployment("postgres:18"), object("example.com/v1", "Cluster", "pg"))];
  const recording = await runProgram({
    ...base,
    services: { api: { image: "app", scrape: false, port: 80 } },
    jobs: { migrate: { image: "app", command: ["migrate"], calls: [callee], before: ["api"] } },
    manifests: { data: { files, ...entry } },
  });
  const needed = recording.get("migrate-job").dependencies.map((urn) => urn.split("::").at(-1) ?? "");
  expect(needed.filter((name) => name.startsWith("data-"))).toEqual([expected]);
});
