import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { InputError } from "../../src/plan/util/problems.ts";
import { parseConfig } from "../../src/config/parse.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";

type Raw = Record<string, unknown>;

const config = (service: Raw, more: Raw = {}) =>
  parseConfig({
    images: { registry: "localhost:5000", digests: "allowed" },
    services: { shop: { image: "registry.example.com/shop:1", role: "web", ...service } },
    monitoring: { alertmanager: { unattended: true } },
    controlPlane: { mode: "existing", context: "kind" },
    ...more,
  });

function problemsOf(read: () => unknown): string[] {
  try {
    read();
  } catch (error) {
    if (error instanceof InputError) return error.problems.map(({ key, text }) => `${key} ${text}`);
    throw error;
  }
  return [];
}

it("an empty key takes its default, at any depth", () => {
  const nothing = { env: null, calls: null, resources: { memoryMiB: null }, volumes: null, autoscale: null };
  expect(config(nothing, { jobs: null, backup: null, mesh: { telemetry: null } })).toEqual(config({}));
});

it("an empty key without a default is reported as missing, with an example to copy", () => {
  const slack = { apiUrl: "https://hooks.example.com/x", channel: null };
  const monitoring = { alertmanager: { enabled: true, receivers: { oncall: { slack } } } };
  expect(problemsOf(() => config({}, { monitoring }))).toContain(
    'quorum:monitoring.alertmanager.receivers.oncall.slack.channel is missing, but it must be a channel; set it, for example to "#alerts"',
  );
});

it("a quoted number gets a hint about the quotes", () => {
  expect(problemsOf(() => config({ replicas: "2" }))).toEqual([
    'quorum:services.shop.replicas is "2", but it must be an integer from 0 to 1000; remove its quotes',
  ]);
});

describe("a Kubernetes quantity", () => {
  const volumes = (storageGiB: unknown) => ({ volumes: { data: { mountPath: "/data", storageGiB } } });

  it.each<[Raw, Raw]>([
    [{ resources: { memoryMiB: "512Mi" } }, { resources: { memoryMiB: 512 } }],
    [{ resources: { memoryMiB: "1.5Gi" } }, { resources: { memoryMiB: 1536 } }],
    [{ resources: { memoryMiB: "500M" } }, { resources: { memoryMiB: 477 } }],
    [{ resources: { cpuMillis: "500m" } }, { resources: { cpuMillis: 500 } }],
    [{ resources: { cpuMillis: "0.5" } }, { resources: { cpuMillis: 500 } }],
    [
      { resources: { requests: { cpu: 2, memory: "1Gi" }, limits: { "ephemeral-storage": "1Gi" } } },
      { resources: { cpuMillis: 2000, memoryMiB: 1024, ephemeralMiB: 1024 } },
    ],
    [volumes("10Gi"), volumes(10)],
    [volumes("1Ti"), volumes(1024)],
  ])("%j is the same as %j", (typed, own) => expect(config(typed).services).toEqual(config(own).services));

  it("is accepted for every component of the stack, and for its quota", () => {
    const sized = (memoryMiB: unknown, cpuMillis: unknown, storageGiB: unknown) =>
      config(
        {},
        {
          monitoring: { prometheus: { memoryMiB, cpuMillis, storageGiB }, alertmanager: { unattended: true } },
          security: { quota: { apps: { memoryMiB, cpuMillis, storageGiB } } },
        },
      );
    expect(sized("2Gi", "500m", "20Gi")).toEqual(sized(2048, 500, 20));
  });

  const millicores = "an integer from 1 to 256000 or a quantity such as 100m";
  const mebibytes = "an integer from 16 to 4194304 or a quantity such as 128Mi";
  const gibibytes = "an integer from 1 to 65536 or a quantity of whole GiB, such as 10Gi";
  it.each<[string, unknown, string]>([
    ["memoryMiB", "512MB", `${mebibytes}; write 512Mi`],
    ["memoryMiB", "512m", `${mebibytes}; write 512Mi`],
    ["memoryMiB", "512", `${mebibytes}; write 512Mi`],
    ["memoryMiB", "2 GB", `${mebibytes}; write 2Gi`],
    ["memoryMiB", 0.3, `${mebibytes}; write 16Mi`],
    ["memoryMiB", "much", `${mebibytes}; set it, for example to 128Mi`],
    ["memoryMiB", 5, "an integer from 16 to 4194304; set it, for example to 128"],
    ["cpuMillis", 0.5, `${millicores}; write 500m`],
    ["cpuMillis", "2", `${millicores}; write 2000m for 2 cores, or 2m`],
    ["cpuMillis", "1.5 cores", `${millicores}; write 1500m`],
    ["requests.memory", "512MB", `${mebibytes}; write 512Mi`],
    ["requests.memory", 512, `${mebibytes}; write 512Mi`],
    ["limits.cpu", "500M", `${millicores}; write 500m`],
    ["storageGiB", "10G", `${gibibytes}; write 10Gi`],
    ["storageGiB", "500Mi", `${gibibytes}; write 1Gi`],
    ["storageGiB", "10", `${gibibytes}; write 10Gi`],
  ])("%s: %j is rejected with the correct spelling", (key, value, text) => {
    const [part = "", field] = key.split(".");
    const isVolume = key === "storageGiB";
    const typed = isVolume
      ? volumes(value)
      : { resources: { [part]: field === undefined ? value : { [field]: value } } };
    const place = isVolume ? "volumes.data" : "resources";
    const shown = JSON.stringify(key === "requests.memory" ? String(value) : value);
    expect(problemsOf(() => config(typed))).toEqual([
      `quorum:services.shop.${place}.${key} is ${shown}, but it must be ${text}`,
    ]);
  });
});

describe("a Kubernetes API field name", () => {
  const storage = { mountPath: "/data", storageGiB: 1 };
  const kubeadm = {
    mode: "kubeadm",
    kubernetesVersion: "1.37.2",
    clusterName: "a",
    hosts: { a: { address: "192.0.2.1", schedulable: true } },
    ssh: { agent: true },
  };
  const job = { schedule: "0 3 * * *", image: "registry.example.com/shop:1", command: ["date"] };
  const volume = (more: Raw) => ({ volumes: { data: { ...storage, ...more } } });

  it.each<[Raw, Raw, Raw?, Raw?]>([
    [volume({ storageClassName: "fast" }), volume({ className: "fast" })],
    [volume({ accessModes: ["ReadWriteMany"] }), volume({ accessMode: "ReadWriteMany" })],
    [{ ingress: { host: "a.example.com" } }, { ingress: { hostname: "a.example.com" } }],
    [{ ingress: { hostnames: ["a.example.com"] } }, { ingress: { hostname: ["a.example.com"] } }],
    [{ strategy: { type: "Recreate" } }, { strategy: "Recreate" }],
    [{ progressDeadlineSeconds: 600 }, { progressSeconds: 600 }],
    [{ terminationGracePeriodSeconds: 60 }, { gracePeriodSeconds: 60 }],
    [
      { kind: "StatefulSet", podManagementPolicy: "OrderedReady" },
      { kind: "StatefulSet", podManagement: "OrderedReady" },
    ],
    [{}, {}, { storage: { storageClassName: "fast" } }, { storage: { className: "fast" } }],
    [{}, {}, { ingress: { ingressClassName: "nginx" } }, { ingress: { className: "nginx" } }],
    [
      {},
      {},
      { jobs: { a: { ...job, ttlSecondsAfterFinished: 60, failedJobsHistoryLimit: 1 } } },
      { jobs: { a: { ...job, ttlSeconds: 60, history: { failed: 1 } } } },
    ],
    [
      {},
      {},
      { controlPlane: { ...kubeadm, controlPlaneEndpoint: "k8s.example.com:6443", certSANs: ["k8s.example.com"] } },
      { controlPlane: { ...kubeadm, endpoint: "k8s.example.com:6443", certSans: ["k8s.example.com"] } },
    ],
  ])("%j is the same as %j %j %j", (typed, own, typedSections, ownSections) =>
    expect(config(typed, typedSections)).toEqual(config(own, ownSections)),
  );

  it.each<[Raw, string]>([
    [volume({ storageClassName: "a", className: "a" }), "volumes.data.storageClassName is the same key as className"],
    [{ ingress: { host: "a", hostnames: ["a"] } }, "ingress.hostnames is the same key as host"],
    [
      { progressDeadlineSeconds: 60, progressSeconds: 60 },
      "progressDeadlineSeconds is the same key as progressSeconds",
    ],
  ])("is rejected together with the equivalent quorum key: %j", (typed, message) =>
    expect(problemsOf(() => config(typed))).toEqual([`quorum:services.shop.${message}; remove one of them`]),
  );

  it("is kept in the error about its value", () => {
    expect(problemsOf(() => config({ ingress: { host: "a b" }, ...volume({ accessModes: ["a"] }) }))).toEqual([
      expect.stringMatching(/^quorum:services\.shop\.ingress\.host is "a b", but it must be a DNS name/),
      expect.stringMatching(/^quorum:services\.shop\.volumes\.data\.accessModes\.0 is "a", but it must be one of/),
    ]);
  });
});

describe("a key from Kubernetes, Helm or another tool gets a hint with the right key", () => {
  const volume = (more: Raw) => ({ volumes: { data: { mountPath: "/data", ...more } } });

  it.each<[Raw, string]>([
    [{ replicaCount: 2 }, "replicaCount is not a known key; write replicas: 2"],
    [
      { minReplicas: 2 },
      "minReplicas is not a known key; write autoscale: { minReplicas: 2, maxReplicas: 10, cpuPercent: 70 }",
    ],
    [{ containerPort: 80 }, "containerPort is not a known key; write port: 80"],
    [{ sessionAffinity: "ClientIP" }, "sessionAffinity is not a known key; write affinitySeconds: 10800"],
    [{ healthCheck: "/healthz" }, "healthCheck is not a known key; write probes: /healthz"],
    [
      { imagePullSecrets: [] },
      "imagePullSecrets is not a known key; write quorum:images.pull, or pod: { imagePullSecrets: … } for a Secret that exists",
    ],
    [
      volume({ storageGiB: 1, storageClass: "fast" }),
      "volumes.data.storageClass is not a known key; write className: fast",
    ],
    [volume({ storage: "10GB" }), "volumes.data.storage is not a known key; write storageGiB: 10Gi"],
    [
      { resources: { memory: "512MB" } },
      "resources.memory is not a known key; write requests: { memory: 512Mi }, or limits",
    ],
    [{ resources: { cpu: "500m" } }, "resources.cpu is not a known key; write requests: { cpu: 500m }, or limits"],
    [
      { ingress: { hostname: "a.example.com", ingressClassName: "nginx" } },
      "ingress.ingressClassName is not a known key; set quorum:ingress.className: nginx",
    ],
    [
      { outbound: [{ host: "api.example.com", port: 443 }] },
      "outbound.0.host is not a known key; write subnet, such as 198.51.100.7/32, or 0.0.0.0/0 if the addresses change: a NetworkPolicy cannot enforce a hostname, unlike quorum:mesh.external",
    ],
    [
      { strategy: { type: "RollingUpdate", rollingUpdate: { maxSurge: 1 } } },
      "strategy.rollingUpdate is not a known key; set maxSurge and maxUnavailable with quorum:patches",
    ],
    [{ scrape: "yes" }, 'scrape is "yes", but it must be a path that begins with /; write true'],
    [
      { type: "LoadBalancer" },
      'type is "LoadBalancer", but it must be the kind of service: a DNS label of at most 63 lower-case letters, digits and hyphens that starts with a letter; write expose: { port: 80 } for a Service of type LoadBalancer',
    ],
  ])("%j", (typed, message) => expect(problemsOf(() => config(typed))).toEqual([`quorum:services.shop.${message}`]));

  it("in other sections too", () => {
    const monitoring = {
      prometheus: { retention: "30d", scrapeInterval: "15s" },
      alertmanager: { unattended: true, group_wait: "10s" },
    };
    expect(problemsOf(() => config({}, { monitoring }))).toEqual([
      "quorum:monitoring.prometheus.retention is not a known key; write retentionDays: 30",
      "quorum:monitoring.prometheus.scrapeInterval is not a known key; write scrapeIntervalSeconds: 15",
      "quorum:monitoring.alertmanager.group_wait is not a known key; write groupWaitSeconds: 10",
    ]);
  });

  it.each([
    ["0 0 3 * * *", "0 3 * * *"],
    ["0 0 3 ? * MON *", "0 3 * * MON"],
    ["* * *", "*/5 * * * *"],
  ])("schedule %s", (schedule, fix) => {
    const jobs = { tidy: { image: "registry.example.com/shop:1", command: ["date"], schedule } };
    expect(problemsOf(() => config({}, { jobs }))).toEqual([
      `quorum:jobs.tidy.schedule is "${schedule}", but it has ${schedule.split(" ").length} fields, and must have 5: minute, hour, day of the month, month, day of the week; write ${fix}`,
    ]);
  });
});

it("names and directories are normalized", () => {
  const { services, images } = config(
    {
      ingress: { hostname: "Shop.Example.com.", tls: { issuer: "le" } },
      volumes: { data: { mountPath: "/var/lib/shop/", storageGiB: 1 } },
    },
    { images: { registry: "https://registry.example.com/", digests: "allowed" } },
  );
  expect(services["shop"]).toMatchObject({
    ingress: { hostname: "shop.example.com" },
    volumes: { data: { mountPath: "/var/lib/shop" } },
  });
  expect(images.registry).toBe("registry.example.com");
});

const keyText = "AAAAC3NzaC1lZDI1NTE5AAAAIDRkY0v0sUOiDnxBCSTYzoUuPLPzKJ0uhbnZnmWi7mFm";
it.each([
  ["as in a host's public key file", `ssh-ed25519 ${keyText} root@cp-a\n`],
  ["as ssh-keyscan prints it", `192.0.2.1 ssh-ed25519 ${keyText}`],
])("a host key is accepted %s", (_, hostKey) => {
  expect(withHostKey(hostKey)).toMatchObject({ hosts: { a: { hostKey: `ssh-ed25519 ${keyText}` } } });
});

it("a host key that Pulumi's provider cannot verify is rejected", () => {
  expect(problemsOf(() => withHostKey("ssh-rsa AAAAB3Nz"))).toEqual([
    'quorum:controlPlane.hosts.a.hostKey is "ssh-rsa AAAAB3Nz", but it must be a public SSH host key of type ssh-ed25519 or ecdsa-sha2-nistp256, as in /etc/ssh/ssh_host_ed25519_key.pub on the host; set it, for example to ssh-ed25519 AAAAC3Nz…',
  ]);
});

function withHostKey(hostKey: string) {
  const hosts = { a: { address: "192.0.2.1", hostKey, schedulable: true } };
  const controlPlane = { mode: "kubeadm", kubernetesVersion: "1.37.2", clusterName: "a", hosts, ssh: { agent: true } };
  return config({}, { controlPlane }).controlPlane;
}

it("settings of Kubernetes components accept YAML 1.1 booleans", () => {
  const { controlPlane } = config(
    {},
    {
      controlPlane: {
        mode: "kubeadm",
        kubernetesVersion: "1.37.2",
        clusterName: "a",
        kubelet: { failSwapOn: "no", featureGates: { A: "Yes" }, cpuManagerPolicy: "none" },
        hosts: { a: { address: "192.0.2.1", schedulable: true } },
        ssh: { privateKeyFile: "key" },
      },
    },
  );
  expect(controlPlane).toMatchObject({
    kubelet: { failSwapOn: false, featureGates: { A: true }, cpuManagerPolicy: "none" },
  });
});

it("a file that is not UTF-8 is reported with the line", () => {
  const file = join(temporaryDirectory(), "site.conf");
  writeFileSync(file, Buffer.from("a\nGrüezi\n", "latin1"));
  expect(problemsOf(() => config({ config: { "site.conf": { file } } }))).toEqual([
    expect.stringMatching(/site\.conf.*that one is not valid UTF-8 from line 2 on; save it as UTF-8$/),
  ]);
});

it("a missing file is reported with its path, and with the directory that it is relative to", () => {
  expect(problemsOf(() => config({ config: { "/app/site.conf": { file: "conf/gone.conf" } } }))).toEqual([
    expect.stringMatching(/is "conf\/gone\.conf", .*relative to Pulumi\.yaml, and there is no such file/),
  ]);
});
