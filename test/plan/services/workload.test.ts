import { describe, expect, it } from "vitest";
import { planWorkload, workloadWarnings, type WorkloadSettings } from "../../../src/plan/services/workload.ts";
import {
  type CheckedWorkload,
  workloadProblems,
  type WorkloadContext,
} from "../../../src/plan/services/workload-checks.ts";

const volume = (mountPath: string, more: object = {}) => ({ mountPath, storageGiB: 1, ...more });
const data = { data: volume("/data") };

describe("planWorkload", () => {
  it("defaults to two pods, of which one can be unavailable, replaced one at a time", () => {
    expect(planWorkload({ role: "web" })).toEqual({
      kind: "Deployment",
      scale: { minReplicas: 2, maxReplicas: 2 },
      replicas: 2,
      budget: 1,
      spread: { hosts: "soft", zones: "soft" },
      rollOut: "one-by-one",
    });
  });

  it.each<[string, WorkloadSettings, object]>([
    [
      "leaves the number of pods to an autoscaler",
      { autoscale: { maxReplicas: 4 } },
      { replicas: undefined, budget: 1 },
    ],
    ["has no PodDisruptionBudget for a single pod", { replicas: 1 }, { replicas: 1, budget: undefined }],
    ["releases a volume before the next pod mounts it", { volumes: data }, { replicas: 1, rollOut: "replace" }],
    [
      "gives each pod of a StatefulSet its own volumes",
      { kind: "StatefulSet", volumes: data, replicas: 3 },
      { replicas: 3, rollOut: "one-by-one" },
    ],
    ["defaults to one pod for a StatefulSet with volumes", { kind: "StatefulSet", volumes: data }, { replicas: 1 }],
    [
      "leaves a DaemonSet to the nodes",
      { kind: "DaemonSet" },
      { replicas: undefined, budget: undefined, spread: undefined },
    ],
  ])("%s", (_, settings, expected) => expect(planWorkload(settings)).toMatchObject(expected));
});

describe("workloadWarnings", () => {
  it("explain why a single pod has no PodDisruptionBudget, and the fix", () => {
    const role = "web";
    const services: Record<string, WorkloadSettings> = {
      unknown: {},
      two: { role },
      each: { role, kind: "DaemonSet" },
      one: { role, replicas: 1 },
      few: { role, autoscale: { minReplicas: 1, maxReplicas: 3 } },
      disk: { role, volumes: data },
      database: { role, kind: "StatefulSet", volumes: data },
      shards: { role, kind: "StatefulSet", volumes: data, autoscale: { minReplicas: 1, maxReplicas: 3 } },
    };
    const apart = "additional pods would have separate volumes, so the application must replicate its data itself";
    const reason =
      "has one pod: it has no PodDisruptionBudget, which would block every drain of its host, so a drain or a host failure interrupts it";
    expect(workloadWarnings({ services, controlPlane: { mode: "kubeadm", local: true } })).toEqual([]);
    expect(workloadWarnings({ services, controlPlane: { mode: "existing" } })).toEqual([
      `quorum:services.one ${reason}; set quorum:services.one.replicas to 2`,
      `quorum:services.few ${reason}; set quorum:services.few.autoscale.minReplicas to 2`,
      ...["disk", "database", "shards"].map((name) => `quorum:services.${name} ${reason}; ${apart}`),
    ]);
  });
});

const context: WorkloadContext = {
  hosts: undefined,
  local: false,
  metrics: undefined,
  retain: true,
  generated: {},
};

function problems(service: Partial<CheckedWorkload>, more: Partial<WorkloadContext> = {}): string[] {
  const found = workloadProblems({ shop: { port: 8080, ...service } }, { ...context, ...more });
  return found.map(({ key, text }) => `${key} ${text}`);
}

describe("a service is rejected", () => {
  const k = "quorum:services.shop";
  it.each<[string, Partial<CheckedWorkload>, string[], Partial<WorkloadContext>?]>([
    [
      "replicas together with autoscale",
      { replicas: 3, autoscale: { maxReplicas: 4 } },
      [`${k}.replicas is 3, but autoscale sets the number of pods; remove it, and set autoscale.minReplicas`],
    ],
    [
      "a replica count for a DaemonSet",
      { kind: "DaemonSet", replicas: 3, autoscale: { maxReplicas: 4 } },
      [
        `${k}.replicas is 3, but a DaemonSet has one pod on each node; remove it`,
        `${k}.autoscale is set, but a DaemonSet has one pod on each node; remove it`,
      ],
    ],
    [
      "minReplicas above maxReplicas",
      { autoscale: { minReplicas: 5, maxReplicas: 4 } },
      [`${k}.autoscale.minReplicas is 5, but maxReplicas is 4; set it to 4 or less, or increase maxReplicas`],
    ],
    [
      "an autoscaler without metrics",
      { autoscale: { maxReplicas: 4 } },
      [
        `${k}.autoscale is set, but there are no metrics of pods, as quorum:monitoring.metricsServer.enabled is false; set it to true or remove autoscale`,
      ],
      { metrics: false },
    ],
    [
      "StatefulSet-only settings",
      { podManagement: "OrderedReady" },
      [
        `${k}.podManagement is "OrderedReady", but only the pods of a StatefulSet have an order; remove it or set kind: StatefulSet`,
      ],
    ],
    [
      "Deployment-only settings",
      { kind: "StatefulSet", progressSeconds: 90 },
      [
        `${k}.progressSeconds is 90, but Kubernetes has no progress deadline for a StatefulSet; remove it, and use --timeout`,
      ],
    ],
    [
      "a headless service with an address",
      { headless: true, expose: { port: 80 }, affinitySeconds: 60 },
      [
        `${k}.headless is true, but expose needs an address and a headless service has no cluster IP; remove one of them`,
        `${k}.affinitySeconds is 60, but a headless service has no cluster IP for session affinity; remove one of them`,
      ],
    ],
    [
      "a headless service with a separate Service port",
      { headless: true, servicePort: 80 },
      [
        `${k}.servicePort is 80, but a headless service has no cluster IP: its name resolves to the pods, whose port is 8080; remove it`,
      ],
    ],
    [
      "a load balancer class on local hosts",
      { expose: { port: 80, loadBalancerClass: "x/y", address: "192.0.2.1" } },
      [
        `${k}.expose.loadBalancerClass is "x/y", but local hosts have one load balancer, on this machine's address; remove it`,
        `${k}.expose.address is "192.0.2.1", but local hosts have one load balancer, on this machine's address; remove it`,
      ],
      { local: true },
    ],
    [
      "volumes of a DaemonSet",
      { kind: "DaemonSet", volumes: data },
      [
        `${k}.volumes is set, but all pods of a DaemonSet would need the same claim; set accessMode: ReadWriteMany for each, such as volumes.data, if their StorageClass supports it, or use hostPath or emptyDir instead of storageGiB`,
      ],
    ],
    [
      "several pods on one volume",
      { replicas: 2, volumes: data },
      [
        `${k}.replicas is 2, but the pods of a Deployment share its volumes, which only one pod can use at a time; set accessMode: ReadWriteMany for each, such as volumes.data, if their StorageClass supports it, or remove it; with kind: StatefulSet each pod has its own volumes and data`,
      ],
    ],
    [
      "an autoscaler on one volume",
      { autoscale: { maxReplicas: 3 }, volumes: data },
      [
        `${k}.autoscale is set, but the pods of a Deployment share its volumes, which only one pod can use at a time; set accessMode: ReadWriteMany for each, such as volumes.data, if their StorageClass supports it, or remove it; with kind: StatefulSet each pod has its own volumes and data`,
      ],
    ],
    [
      "volumes of a StatefulSet with different retention",
      { kind: "StatefulSet", volumes: { data: volume("/data"), cache: volume("/cache", { retain: false }) } },
      [
        `${k}.volumes.cache.retain is false, but data has true, and retain must be the same for all volumes of a StatefulSet; set the same value for each`,
      ],
    ],
    [
      "mounts that hide each other",
      {
        volumes: {
          a: volume("/tmp/a"),
          b: volume("/etc"),
          c: volume("/c"),
          d: volume("/c/d"),
          e: volume("/etc/shop-secrets"),
        },
        config: { "a.txt": "x" },
        secrets: { files: { "b.txt": "x" } },
      },
      [
        `${k}.volumes.a.mountPath is "/tmp/a", but it overlaps with /tmp, which every pod has, so one would hide the other; set a separate directory`,
        `${k}.volumes.b.mountPath is "/etc", but it overlaps with /etc/shop, with the files of config, so one would hide the other; set a separate directory`,
        `${k}.volumes.d.mountPath is "/c/d", but it overlaps with /c of c, so one would hide the other; set a separate directory`,
        `${k}.volumes.e.mountPath is "/etc/shop-secrets", but it overlaps with /etc/shop-secrets, with the files of secrets, so one would hide the other; set a separate directory`,
      ],
    ],
    ["mounts that would only hide files, if there are none", { volumes: { a: volume("/etc/shop") } }, []],
    [
      "volumes of a StatefulSet that collide with its pods' own",
      {
        kind: "StatefulSet",
        volumes: {
          tmp: volume("/a"),
          config: volume("/b"),
          secrets: volume("/c"),
          "monitoring-authority": volume("/d"),
        },
        config: { "a.txt": "x" },
        secrets: { files: { "b.txt": "x" } },
      },
      [
        `${k}.volumes.tmp is a name that is not allowed: each pod already has a volume tmp for /tmp, which this one would replace; rename it`,
        `${k}.volumes.config is a name that is not allowed: each pod already has a volume config with the files of config, which this one would replace; rename it`,
        `${k}.volumes.secrets is a name that is not allowed: each pod already has a volume secrets with the files of secrets, which this one would replace; rename it`,
        `${k}.volumes.monitoring-authority is a name that is not allowed: each pod already has a volume monitoring-authority for the certificate of the trace collector, which this one would replace; rename it`,
      ],
    ],
    [
      "HTTP settings for a non-HTTP service",
      { protocol: "tcp", scrape: true, ingress: {}, probes: { readinessPath: "/r", livenessPath: "/l" } },
      [
        `${k}.probes.readinessPath is "/r", but ${k}.protocol is "tcp", and only HTTP services support a path for probes; remove it`,
        `${k}.probes.livenessPath is "/l", but ${k}.protocol is "tcp", and only HTTP services support a path for probes; remove it`,
        `${k}.scrape is true, but ${k}.protocol is "tcp", and Prometheus scrapes with HTTP; remove it`,
        `${k}.ingress is set, but ${k}.protocol is "tcp", and an ingress controller forwards requests with HTTP; use expose, or set protocol to that of the service`,
      ],
    ],
    [
      "a limit below the request",
      { resources: { cpuMillis: 200, cpuLimitMillis: 100 } },
      [`${k}.resources.cpuLimitMillis is 100, but the CPU request is 200m; set it to at least that, or remove it`],
    ],
    [
      "pods that cannot be spread",
      { replicas: 3, placement: { spreadHosts: "hard", spreadZones: "hard" } },
      [
        `${k}.placement.spreadHosts is "hard", but 3 pods cannot run on different hosts, as 2 accept pods; set it to soft or reduce the number of pods`,
        `${k}.placement.spreadZones is "hard", but all hosts that accept pods are in one zone; set it to soft or change quorum:controlPlane.hosts`,
      ],
      { hosts: [{ zone: "a" }, { zone: "a" }] },
    ],
    [
      "undeclared zones",
      { placement: { spreadZones: "hard" } },
      [
        `${k}.placement.spreadZones is "hard", but not every host that accepts pods has a zone; set it to soft or change quorum:controlPlane.hosts`,
      ],
      { hosts: [{ zone: "a" }, {}] },
    ],
    [
      "zones without enough hosts",
      { replicas: 4, placement: { spreadHosts: "hard", spreadZones: "hard" } },
      [
        `${k}.placement.spreadZones is "hard", but the zones do not have enough hosts to spread 4 pods evenly; set it to soft or change quorum:controlPlane.hosts`,
      ],
      { hosts: [{ zone: "a" }, { zone: "b" }, { zone: "b" }, { zone: "b" }] },
    ],
    [
      "spread constraints on a DaemonSet",
      { kind: "DaemonSet", placement: { spreadHosts: "soft" } },
      [`${k}.placement.spreadHosts is "soft", but a DaemonSet has one pod on each node; remove it`],
    ],
    [
      "one variable in two places",
      { env: { A: "1" }, secrets: { env: { A: "2", B: "3" }, generated: { B: "db/password" } } },
      [
        `${k}.secrets.env.A is set, but ${k}.env.A is too; remove one of them`,
        `${k}.secrets.generated.B is set, but ${k}.secrets.env.B is too; remove one of them`,
      ],
      { generated: { db: { namespace: "apps", keys: ["password"] } } },
    ],
    [
      "a variable that another key sets",
      { role: "web", env: { PORT: "1" }, secrets: { env: { ROLE: "2" } } },
      [
        `${k}.env.PORT is set, but ${k}.port sets PORT of the process; remove it and set that`,
        `${k}.secrets.env.ROLE is set, but ${k}.role sets ROLE of the process; remove it and set that`,
      ],
    ],
    [
      "unknown generated secrets",
      { secrets: { generated: { A: "bd/password", B: "db/user", C: "ui/token", D: "db" } } },
      [
        `${k}.secrets.generated.A is "bd/password", but it must be secret/key of quorum:security.generatedSecrets (db or ui); did you mean db?`,
        `${k}.secrets.generated.B is "db/user", but db has the keys password; use one of them as db/password or add user there`,
        `${k}.secrets.generated.C is "ui/token", but ui is created in the namespace of ui, where services and jobs cannot read it; set quorum:security.generatedSecrets.ui.namespace to apps`,
        `${k}.secrets.generated.D is "db", but db has the keys password; use one of them as db/password or add the key there`,
      ],
      { generated: { db: { namespace: "apps", keys: ["password"] }, ui: { namespace: "ui", keys: ["token"] } } },
    ],
    [
      "files beyond Kubernetes' size limit",
      { config: { "a.txt": "x".repeat(1_000_000) } },
      [
        `${k}.config has 1000005 bytes, but Kubernetes stores at most 1000000 in total; put large files in the image or on a volume`,
      ],
    ],
  ])("%s", (_, service, expected, more) => expect(problems(service, more)).toEqual(expected));

  it("when its object names collide with others", () => {
    const plain = { port: 80 };
    const services: Record<string, CheckedWorkload> = {
      db: { ...plain, kind: "StatefulSet", secrets: { env: { A: "1" } } },
      "db-peers": plain,
      shop: { ...plain, servicePort: 80, expose: { port: 81 } },
      "shop-outside": plain,
      a: { ...plain, volumes: { "b-c": volume("/x") } },
      "a-b": { ...plain, volumes: { c: volume("/x") } },
    };
    const generated = { "db-env": { namespace: "apps", keys: ["password"] } };
    expect(workloadProblems(services, { ...context, generated }).map(({ key, text }) => `${key} ${text}`)).toEqual([
      "quorum:services.db is a name that is not allowed: its Service db-peers is that of quorum:services.db-peers too; give one of them another name",
      "quorum:services.db is a name that is not allowed: its Secret db-env is that of quorum:security.generatedSecrets.db-env too; give one of them another name",
      "quorum:services.shop is a name that is not allowed: its Service shop-outside is that of quorum:services.shop-outside too; give one of them another name",
      "quorum:services.a-b is a name that is not allowed: its PersistentVolumeClaim a-b-c is that of quorum:services.a too; give one of them another name",
    ]);
  });
});

it("accepts a service of every kind", () => {
  expect(problems({ kind: "StatefulSet", replicas: 3, volumes: data, podManagement: "Parallel" })).toEqual([]);
  expect(problems({ kind: "DaemonSet", placement: { tolerations: [{}] } })).toEqual([]);
  expect(problems({ autoscale: { minReplicas: 1, maxReplicas: 4 }, placement: { spreadHosts: "hard" } })).toEqual([]);
  expect(problems({ volumes: data, replicas: 1 }, { local: true })).toEqual([]);
  expect(problems({ protocol: "grpc", scrape: false, ingress: {} })).toEqual([]);
  expect(problems({ protocol: "http2", scrape: true, probes: { readinessPath: "/r" } })).toEqual([]);
  // A Deployment's pod volumes have other names, and a StatefulSet's only collide with volumes that are in use.
  const named = { config: volume("/a"), secrets: volume("/b") };
  expect(problems({ volumes: { ...named, tmp: volume("/c") }, config: { "a.txt": "x" } })).toEqual([]);
  expect(problems({ kind: "StatefulSet", volumes: named, secrets: { env: { A: "1" } } })).toEqual([]);
});
