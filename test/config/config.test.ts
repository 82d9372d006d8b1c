import * as fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { makeIdentity } from "../../components/programs/etcd-care/age.mjs";
import { planControlPlane } from "../../src/plan/control-plane/control-plane.ts";
import { parseConfig } from "../../src/config/parse.ts";
import { localCatalog } from "../../src/local/local-kubernetes.ts";
import { InputError } from "../../src/plan/util/problems.ts";
import { defaultPartSettings } from "../support/monitoring-settings.ts";
import { record } from "../support/recorder.ts";
import { runnableSections, stackSections } from "../support/stack-sections.ts";

type Raw = Record<string, unknown>;

const service = { image: "app", role: "web" };
const host = (last: number) => ({ address: `192.0.2.${last}` });
const kubeadm = {
  mode: "kubeadm",
  kubernetesVersion: "1.37.2",
  clusterName: "test",
  hosts: { a: host(11) },
  ssh: { privateKeyFile: "key" },
};
const good: Raw = {
  images: { registry: "localhost:5000", builds: { app: { context: "app" } } },
  services: { shop: service },
  monitoring: { alertmanager: { unattended: true } },
  controlPlane: kubeadm,
};

function problems(raw: Raw, secretSections: string[] = []): string[] {
  try {
    parseConfig(raw, { secretSections });
  } catch (error) {
    if (error instanceof InputError) return error.message.split("\n  ").slice(1);
    throw error;
  }
  return [];
}

const withService = (more: Raw) => ({ ...good, services: { shop: { ...service, ...more } } });
const withControlPlane = (more: Raw) => ({ ...good, controlPlane: { ...kubeadm, ...more } });
const withImages = (more: Raw) => ({ ...good, images: { ...(good["images"] as Raw), ...more } });

describe("the stack files", () => {
  it.each(["dev", "prod", "mesh"] as const)("%s is accepted", (stack) => {
    expect(problems(stackSections(stack))).toEqual([]);
  });
});

describe("defaults", () => {
  it("are all applied", () => {
    const { images, services, namespaces, storage, monitoring, controlPlane, skipped } = parseConfig(good);
    expect({ builds: images.builds, services, namespaces, storage, monitoring, controlPlane, skipped }).toEqual({
      builds: { app: { context: "app", platform: "linux/amd64", args: {} } },
      services: {
        shop: {
          image: "app",
          kind: "Deployment",
          role: "web",
          port: 8080,
          headless: false,
          calls: [],
          outbound: [],
          page: true,
          scrape: true,
          traces: true,
          type: "business",
          labels: {},
          annotations: {},
          access: {},
          env: {},
          envValueFrom: {},
          envFrom: [],
          ports: {},
          mounts: {},
          writable: [],
          config: {},
          secrets: { env: {}, files: {}, generated: {} },
          volumes: {},
          resources: { cpuMillis: 100, memoryMiB: 128, ephemeralMiB: 256 },
          priority: "standard",
          placement: { nodeSelector: {}, tolerations: [] },
          rollback: false,
          gracePeriodSeconds: 30,
        },
      },
      namespaces: {
        apps: "apps",
        appsBaseline: "apps-baseline",
        appsPrivileged: "apps-privileged",
        monitoring: "monitoring",
        agents: "monitoring-agents",
        ingress: "ingress",
        registry: "registry",
        ui: "cluster-ui",
        mesh: "istio-system",
        meshAgents: "istio-cni",
      },
      storage: { provisioner: "local-path", path: "/var/lib/quorum/volumes", retain: true },
      monitoring: {
        ...defaultPartSettings(),
        prometheus: {
          enabled: true,
          replicas: 1,
          retentionDays: 15,
          storageGiB: 10,
          scrapeIntervalSeconds: 15,
          samplesPerTarget: 20_000,
          rules: [],
          disabledRules: [],
          customRules: {},
          scrape: [],
          serviceMonitors: [],
          remoteWrite: [],
          cpuMillis: 100,
          memoryMiB: 1024,
          lifecycle: false,
          otlpReceiver: true,
        },
        alertmanager: {
          enabled: true,
          replicas: 1,
          storageGiB: 1,
          receivers: {},
          unattended: true,
          groupWaitSeconds: 30,
          groupIntervalSeconds: 300,
          repeatHours: 12,
          cpuMillis: 20,
          memoryMiB: 64,
        },
        grafana: {
          enabled: true,
          storageGiB: 1,
          dashboards: [],
          datasources: [],
          plugins: [],
          anonymousViewers: false,
          cpuMillis: 100,
          memoryMiB: 512,
        },
        dashboards: { enabled: false, cpuMillis: 10, memoryMiB: 64 },
        kubeStateMetrics: { enabled: true, cpuMillis: 20, memoryMiB: 128 },
        nodeExporter: { enabled: true, cpuMillis: 20, memoryMiB: 64 },
        metricsServer: { enabled: true, kubeletInsecureTls: false, cpuMillis: 50, memoryMiB: 200 },
        loki: { enabled: true, retentionDays: 14, storageGiB: 10, cpuMillis: 100, memoryMiB: 512 },
        victoriaLogs: { enabled: false, retentionDays: 14, storageGiB: 10, cpuMillis: 50, memoryMiB: 256 },
        collector: {
          gateway: { enabled: true, replicas: 1, cpuMillis: 50, memoryMiB: 192 },
          agent: { enabled: true, cpuMillis: 50, memoryMiB: 160 },
          redact: [],
          samplePercent: 100,
        },
        zipkin: { enabled: true, maxSpans: 50_000, cpuMillis: 100, memoryMiB: 512 },
      },
      controlPlane: {
        ...kubeadm,
        local: false,
        metrics: true,
        goal: "minimal",
        etcd: {
          events: "shared",
          quotaMiB: 2048,
          roundTripMillis: 10,
          maintenance: {
            enabled: true,
            schedule: "41 * * * *",
            timeZone: "Etc/UTC",
            quotaPercent: 80,
            freeMiB: 200,
            dryRun: false,
          },
          drill: { enabled: true, schedule: "47 3 * * *", timeZone: "Etc/UTC", memoryMiB: 1024 },
        },
        hosts: { a: { address: "192.0.2.11", role: "control-plane", kubelet: {} } },
        ssh: { user: "root", port: 22, privateKeyFile: "key" },
        network: { podSubnet: "10.244.0.0/16", serviceSubnet: "10.96.0.0/16", plugin: "routed" },
        kubelet: {},
        kubeProxy: {},
        ignorePreflightErrors: [],
        balancer: { kind: "given" },
        certSans: [],
        encryption: { provider: "secretbox", resources: ["secrets"], keyGeneration: 1 },
        audit: { enabled: true, maxAgeDays: 30, maxBackups: 10, maxSizeMiB: 100 },
        issuers: {},
        apiServer: {},
        flags: { apiServer: {}, controllerManager: {}, scheduler: {}, etcd: {} },
        certificates: { days: 365, authorityDays: 3650 },
      },
      skipped: [],
    });
  });

  it("scrape only HTTP services", () => {
    const services = Object.fromEntries(
      ["http", "http2", "grpc", "tcp"].map((protocol) => [protocol, { ...service, protocol }]),
    );
    const found = parseConfig({ ...good, services: { ...services, quiet: { ...service, scrape: false } } }).services;
    expect(Object.entries(found).flatMap(([name, { scrape }]) => (scrape ? [name] : []))).toEqual(["http", "http2"]);
  });

  it("use an existing cluster's storage and metrics-server", () => {
    const { storage, monitoring } = parseConfig({ ...good, controlPlane: { mode: "existing", context: "kind-kind" } });
    expect([storage.provisioner, monitoring.metricsServer.enabled]).toEqual(["existing", false]);
  });
});

describe("an invalid configuration", () => {
  it("of the hardening is reported by key, all at once", () => {
    const found = problems(
      withControlPlane({
        encryption: { provider: "aesgcm", resources: ["*.*"], keyGeneration: 0 },
        audit: { maxSizeMiB: 0, maxBackups: "ten" },
        issuers: { login: { url: "http://login.example.com", audiences: [], certificateAuthority: "none" } },
        flags: { kubelet: {} },
        certificates: { days: 0 },
        cloudProvider: "AWS",
      }),
    );
    const key = "quorum:controlPlane";
    expect(found.toSorted()).toEqual(
      [
        `${key}.encryption.provider is "aesgcm", but it must be one of secretbox, aescbc, identity; set it to one of them`,
        `${key}.encryption.resources.0 is "*.*", but it must be a kind as resource or resource.group, in lower case; set it, for example to configmaps`,
        `${key}.encryption.keyGeneration is 0, but it must be an integer from 1 to 1000; set it, for example to 2`,
        `${key}.audit.maxSizeMiB is 0, but it must be an integer from 1 to 10240; set it, for example to 100`,
        `${key}.audit.maxBackups is "ten", but it must be an integer from 1 to 1000; set it, for example to 10`,
        `${key}.issuers.login.url is a value not shown here, but it must be an https address without query and fragment; set it, for example to https://login.example.com`,
        `${key}.issuers.login.audiences is a list, but it must be a list with at least one client's name; set it, for example to [kubernetes]`,
        `${key}.issuers.login.certificateAuthority is "none", but it must be certificates in PEM that sign the provider's own; set it, for example to the text between and with the lines BEGIN and END CERTIFICATE`,
        `${key}.flags.kubelet is not a known key; remove it, or use one of apiServer, controllerManager, scheduler, etcd`,
        `${key}.certificates.days is 0, but it must be an integer from 1 to 3650; set it, for example to 365`,
        `${key}.cloudProvider is "AWS", but it must be the name of a cloud, in lower case; set it, for example to openstack`,
      ].toSorted(),
    );
  });

  it("of the etcd backup is reported by key, without printing a private key set by mistake", () => {
    const { identity } = makeIdentity();
    const etcd = {
      backup: {
        recipients: [identity],
        store: { s3: { endpoint: "s3.example.com", bucket: "prod" } },
        keep: { last: 0 },
        schedule: "17 * * * *",
      },
      maintenance: { freeMiB: 0 },
    };
    const found = problems(withControlPlane({ etcd }));
    expect(found).toEqual([
      expect.stringMatching(/^quorum:controlPlane\.etcd\.backup\.store\.s3\.endpoint is "s3\.example\.com", but/),
      expect.stringMatching(
        /^quorum:controlPlane\.etcd\.backup\.store\.s3\.accessKeyId is missing, but it must be a secret/,
      ),
      expect.stringMatching(/store\.s3\.secretAccessKey is missing, but it must be a secret/),
      "quorum:controlPlane.etcd.backup.keep.last is 0, but it must be an integer from 1 to 1000; set it, for example to 24",
      "quorum:controlPlane.etcd.maintenance.freeMiB is 0, but it must be an integer from 1 to 8192; set it, for example to 200",
    ]);
    const backup = { recipients: [identity], store: { folder: "/mnt/backups" } };
    const key = problems(withControlPlane({ etcd: { backup } }));
    expect(key).toEqual([expect.stringMatching(/recipients\.0 is a private key/)]);
    expect([...found, ...key].join()).not.toContain(identity.slice(16, 40));
  });

  it.each<[string, Raw, string[]]>([
    ["unknown section", { ...good, servces: {} }, ["quorum:servces is not a known key; did you mean services?"]],
    [
      "misspelled key",
      withService({ replicaz: 3 }),
      ["quorum:services.shop.replicaz is not a known key; did you mean replicas?"],
    ],
    [
      "setting of the user",
      { ...good, greeting: "hello" },
      [
        "quorum:greeting is not a known key; write app:greeting for a setting of your own program, or see docs/reference/configuration.md for all keys",
      ],
    ],
    [
      "unknown key without a close match",
      withService({ expose: { port: 80, colour: "red" } }),
      [
        "quorum:services.shop.expose.colour is not a known key; remove it, or use one of port, hostname, loadBalancerClass, address, annotations, ports, ownService",
      ],
    ],
    [
      "wrong type",
      withService({ replicas: "two" }),
      ['quorum:services.shop.replicas is "two", but it must be an integer from 0 to 1000; set it, for example to 2'],
    ],
    [
      "out of range",
      withService({ replicas: -1, port: 70000 }),
      [
        "quorum:services.shop.replicas is -1, but it must be an integer from 0 to 1000; set it, for example to 2",
        "quorum:services.shop.port is 70000, but it must be an integer from 1 to 65535; set it, for example to 80",
      ],
    ],
    [
      "a number instead of a string",
      { ...good, namespaces: { apps: 7 } },
      [
        "quorum:namespaces.apps is 7, but it must be a namespace: a DNS label of at most 63 lower-case letters, digits and hyphens that starts with a letter; set it, for example to apps",
      ],
    ],
    [
      "a list instead of a mapping",
      { ...good, services: [] },
      ["quorum:services is a list, but it must be a mapping of services, by name; use key: value pairs"],
    ],
    [
      "a service without image",
      { ...good, services: { shop: { role: "web" } } },
      [
        "quorum:services.shop.image is missing, but it must be a name of quorum:images.builds or data/images.yaml, or a full reference with its registry; set it, for example to app",
      ],
    ],
    [
      "an image that is not built",
      withService({ image: "ap" }),
      [
        'quorum:services.shop.image is "ap", but it must be one of quorum:images.builds (app), a name of data/images.yaml or an image with its tag or digest, such as postgres:18; add it there or use another',
      ],
    ],
    [
      "an image of an untrusted registry",
      {
        ...withService({ image: "quay.io/somebody/app:1" }),
        images: { registry: "localhost:5000", builds: { app: { context: "app" } }, trusted: ["quay.io/team"] },
      },
      [
        expect.stringMatching(
          /^quorum:services\.shop\.image is "quay\.io\/somebody\/app:1", but images must come from /,
        ),
      ],
    ],
    [
      "names that Kubernetes rejects",
      withService({ env: { "A B": "" }, config: { "../x": "" }, placement: { nodeSelector: { "a/b/c": "x" } } }),
      [
        "quorum:services.shop.env.A B is a name that is not allowed; it must be the name of an environment variable; set it, for example to LOG_LEVEL",
        "quorum:services.shop.config.../x is a name that is not allowed; it must be a file name, or the absolute path of a file; set it, for example to app.yaml",
        "quorum:services.shop.placement.nodeSelector.a/b/c is a name that is not allowed; it must be the key of a node label; set it, for example to disktype",
      ],
    ],
    [
      "conflicting keys of a service",
      withService({ autoscale: { maxReplicas: 4 }, replicas: 2 }),
      [
        "quorum:services.shop.replicas is 2, but autoscale sets the number of pods; remove it, and set autoscale.minReplicas",
      ],
    ],
    [
      "a name that is not a DNS label",
      { ...good, services: { My_Shop: service } },
      [
        "quorum:services.My_Shop is a name that is not allowed; it must be a service name: a DNS label of at most 50 lower-case letters, digits and hyphens that starts with a letter; set it, for example to metricsdemo",
      ],
    ],
    [
      "a name that is too long",
      { ...good, services: { ["a".repeat(51)]: service } },
      [
        `quorum:services.${"a".repeat(51)} is a name that is not allowed; it must be a service name: a DNS label of at most 50 lower-case letters, digits and hyphens that starts with a letter; set it, for example to metricsdemo`,
      ],
    ],
    [
      "two services on one port of an address",
      {
        ...good,
        services: {
          a: { ...service, expose: { port: 80, address: "192.0.2.80" } },
          b: { ...service, expose: { port: 80, address: "192.0.2.80" } },
        },
      },
      [
        "quorum:services.b.expose.port is 80, but quorum:services.a.expose already has that port at the same address; set another port or address",
      ],
    ],
    [
      "a service on Prometheus' port",
      {
        ...withService({ expose: { port: 9090, hostname: "a.example.com" } }),
        monitoring: {
          prometheus: { expose: { port: 9090, hostname: "a.example.com" } },
          alertmanager: { unattended: true },
        },
      },
      [
        "quorum:services.shop.expose.port is 9090, but quorum:monitoring.prometheus.expose already has that port at the same hostname; set another port or hostname",
      ],
    ],
    [
      "a system namespace",
      { ...good, namespaces: { apps: "kube-system" } },
      [
        'quorum:namespaces.apps is "kube-system", but it must be a namespace of this stack\'s own, as down deletes it; set another name',
      ],
    ],
    [
      "one namespace for both",
      { ...good, namespaces: { apps: "one", monitoring: "one" } },
      ['quorum:namespaces.monitoring is "one", but apps already has that name; set another name'],
    ],
    [
      "no registry",
      { ...good, images: { builds: { app: { context: "app" } } } },
      [
        "quorum:images.registry is missing, but quorum:images.builds.app needs a registry that the nodes pull from; set its host, optionally with a port or path, for example localhost:5000; own hosts keep the images themselves if they have network.firewall and network.enforcePolicies, and the stack has no quorum:registry",
      ],
    ],
    [
      "an unknown unavailable image",
      withImages({ unavailable: ["metric-server"] }),
      [
        'quorum:images.unavailable.0 is "metric-server", but it must be a name of data/images.yaml; did you mean metrics-server?',
      ],
    ],
    [
      "a build without its base",
      withImages({ unavailable: ["node"] }),
      [
        "quorum:images.builds.app.digest is missing, but without the base image node, which is in images.unavailable, nothing can be built; set the digest of an image that was built elsewhere",
      ],
    ],
    [
      "no control plane",
      { ...good, controlPlane: undefined },
      ["quorum:controlPlane is missing, but it must be a mapping with mode existing or kubeadm; use key: value pairs"],
    ],
    [
      "an unknown mode",
      withControlPlane({ mode: "kubeadmin" }),
      ['quorum:controlPlane.mode is "kubeadmin", but it must be one of existing, kubeadm; set it to one of them'],
    ],
    [
      "missing context",
      { ...good, controlPlane: { mode: "existing" } },
      [
        "quorum:controlPlane.context is missing, but it must be the name of a kubeconfig context (the current context is never used by default); set it, for example to kind-kind",
      ],
    ],
    [
      "an invalid version",
      withControlPlane({ kubernetesVersion: 1.37 }),
      [
        "quorum:controlPlane.kubernetesVersion is 1.37, but it must be a full version without v; set it, for example to 1.37.2",
      ],
    ],
    [
      "a local version that is not shipped",
      withControlPlane({ local: true, kubernetesVersion: "1.36.0" }),
      ['quorum:controlPlane.kubernetesVersion is "1.36.0", but local hosts have 1.37.2; set it to that'],
    ],
    [
      "an invalid address",
      withControlPlane({ hosts: { a: { address: "10.0.0.256" } } }),
      [
        'quorum:controlPlane.hosts.a.address is "10.0.0.256", but it must be an IPv4 address; set it, for example to 192.0.2.11',
      ],
    ],
    [
      "four members",
      withControlPlane({
        hosts: { a: host(11), b: host(12), c: host(13), d: host(14) },
        endpoint: "k8s.example.com:6443",
      }),
      [
        "quorum:controlPlane.hosts has 4 control-plane hosts (a, b, c and d), but it must be an odd number: 4 members tolerate the failure of 1, like 3, but more can fail; set role: worker for one of them or add another",
      ],
    ],
    [
      "no key for SSH",
      withControlPlane({ ssh: {} }),
      [
        "quorum:controlPlane.ssh.privateKeyFile is missing, but host steps need a key; set it, for example to ~/.ssh/id_ed25519, or set the secret privateKey, or agent to true",
      ],
    ],
    [
      "two keys for SSH",
      withControlPlane({ ssh: { privateKey: "SECRET", privateKeyFile: "key" } }),
      ['quorum:controlPlane.ssh.privateKeyFile is "key", but privateKey is set too; remove one of them'],
    ],
    [
      "a key together with the SSH agent",
      withControlPlane({ ssh: { agent: true, privateKeyFile: "key" } }),
      ["quorum:controlPlane.ssh.agent is true, but a private key is set too; remove one of them"],
    ],
  ])("%s", (_, raw, expected) => {
    expect(problems(raw)).toEqual(expected);
  });

  it("reports all its problems in one message, without follow-up errors", () => {
    const raw = {
      imgs: {},
      images: { registry: "UPPER", builds: { app: { context: "app" } } },
      services: {
        a: { ...service, replicas: "two" },
        b: { ...service, expose: { port: 80, hostname: "a.example.com" } },
        c: { ...service, image: "none", expose: { port: 80, hostname: "a.example.com" } },
      },
      monitoring: good["monitoring"],
      controlPlane: { ...kubeadm, hosts: { a: host(11), b: host(11), c: host(12) } },
    };
    expect(problems(raw).map((line) => line.split(" ")[0])).toEqual([
      "quorum:imgs",
      "quorum:images.registry",
      "quorum:services.a.replicas",
      "quorum:controlPlane.endpoint",
      "quorum:controlPlane.hosts.b.address",
      "quorum:controlPlane.hosts.b.podSubnet",
      "quorum:services.c.image",
      "quorum:services.c.expose.port",
    ]);
  });

  it("can expose one port under two hostnames, except on a single machine", () => {
    const services = {
      a: { ...service, expose: { port: 80, hostname: "a.example.com" } },
      b: { ...service, expose: { port: 80, hostname: "b.example.com" } },
    };
    expect(problems({ ...good, services })).toEqual([]);
    expect(problems({ ...withControlPlane({ local: true }), services })).toEqual([
      "quorum:services.b.expose.port is 80, but quorum:services.a.expose already has that port; set another",
    ]);
  });
});

describe("a secret", () => {
  const hidden = "hunter2";

  it.each<[string, Raw, string[]?]>([
    [
      "password of a wrong type",
      withImages({ builds: { app: { context: "app", credentials: { username: hidden, password: [hidden] } } } }),
    ],
    ["credentials of a wrong shape", withImages({ builds: { app: { context: "app", credentials: hidden } } })],
    [
      "misspelled password",
      withImages({ builds: { app: { context: "app", credentials: { username: "u", passwrd: hidden } } } }),
    ],
    ["misspelled credentials", withImages({ builds: { app: { context: "app", credential: { password: hidden } } } })],
    ["private key of a wrong type", withControlPlane({ ssh: { privateKey: { secure: hidden } } })],
    ["environment of a wrong type", withService({ env: { PASSWORD: [hidden] } })],
    ["secret environment of a wrong type", withService({ secrets: { env: { A: [hidden] }, files: { b: [hidden] } } })],
    [
      "password of a wrong type at the ingress",
      withService({ ingress: { hostname: "a.example.com", basicAuth: { user: [hidden] } } }),
    ],
    [
      "address of a receiver of a wrong type",
      { ...good, monitoring: { alertmanager: { receivers: { a: { webhook: { url: hidden } } } } } },
    ],
    [
      "key of a receiver of a wrong type",
      { ...good, monitoring: { alertmanager: { receivers: { a: { pagerduty: { routingKey: [hidden] } } } } } },
    ],
    ["secret environment that is too long", withService({ secrets: { env: { A: hidden.repeat(200_000) } } })],
    ["any value in a section that contains a secret", withService({ role: `${hidden}!` }), ["services"]],
    ["an image name in a section that contains a secret", withService({ image: hidden }), ["services"]],
  ])("never appears in a message: %s", (_, raw, secretSections) => {
    const lines = problems(raw, secretSections);
    expect(lines.length).toBeGreaterThan(0);
    expect(lines.join("\n")).not.toContain(hidden);
  });
});

describe("any mutation of a stack file", () => {
  const strange = fc.constantFrom<unknown>(
    null,
    undefined,
    true,
    -1,
    0,
    1.5,
    1e9,
    "",
    "two",
    "ABC",
    "a b",
    [],
    ["x"],
    {},
    { x: 1 },
    "10.0.0.1",
    "1.2.3",
  );
  const steps = fc.array(fc.nat(20), { minLength: 1, maxLength: 6 });

  /** Descends by key index and puts an arbitrary value there, or under a new sibling key. */
  function mutate(node: unknown, [step = 0, ...rest]: number[], value: unknown, added: boolean): unknown {
    if (typeof node !== "object" || node === null) return value;
    const keys = Object.keys(node);
    if (added && rest.length === 0)
      return Array.isArray(node) ? [...(node as unknown[]), value] : { ...node, unheardOf: value };
    const key = keys[step % Math.max(1, keys.length)];
    if (key === undefined) return value;
    const inner = rest.length === 0 ? value : mutate((node as Raw)[key], rest, value, added);
    return Array.isArray(node) ? (node as unknown[]).with(Number(key), inner) : { ...node, [key]: inner };
  }

  it.each(["dev", "prod"] as const)(
    "of %s is accepted, or rejected with key and fix, and never crashes",
    async (stack) => {
      await fc.assert(
        fc.property(steps, strange, fc.boolean(), (path, value, added) => {
          const raw = mutate(stackSections(stack), path, value, added) as Raw;
          const lines = problems(raw);
          for (const line of lines)
            expect(line).toMatch(/^quorum:\S+ (is|has|already has|contains|refers to|restricts) [^]*; [^]+$/);
          if (lines.length > 0) return;
          const { controlPlane } = parseConfig(raw);
          if (controlPlane.mode === "kubeadm") expect(planControlPlane(controlPlane).members.length % 2).toBe(1);
        }),
        { numRuns: 100 },
      );
    },
  );
});

describe("an unavailable image", () => {
  it("does not expose a service to others if its ingress controller is skipped", () => {
    const shop = { image: "app", role: "web", ingress: { hostname: "shop.example.com" }, exposedTo: ["ingress"] };
    const raw = { ...withImages({ unavailable: ["traefik"] }), services: { shop }, ingress: { controller: "traefik" } };
    const config = parseConfig(raw);
    expect(config.services["shop"]).toMatchObject({ ingress: undefined, exposedTo: [] });
    expect(config.skipped).toContainEqual({ name: "ingress of shop", reason: "the ingress controller is skipped" });
  });

  it("skips its components, and lists them", () => {
    const config = parseConfig(withImages({ unavailable: ["metrics-server", "busybox"] }));
    expect(config.skipped).toEqual([
      { name: "local-path-provisioner", reason: "image busybox is unavailable here" },
      ...["prometheus", "alertmanager", "grafana", "loki"].map((name) => ({
        name,
        reason: "its volume needs local-path-provisioner, which is skipped",
      })),
      { name: "metrics-server", reason: "image metrics-server is unavailable here" },
      { name: "log collector", reason: "loki is left out" },
    ]);
    expect(config.storage.provisioner).toBe("existing");
    expect(config.monitoring.prometheus.enabled).toBe(false);
    expect(config.monitoring.metricsServer.enabled).toBe(false);
  });

  it("can use the old name from when each collector had its own image", () => {
    const unavailable = ["opentelemetry-collector-agent"];
    expect(parseConfig(withImages({ unavailable })).skipped).toEqual(
      ["log collector", "trace collector"].map((name) => ({
        name,
        reason: "image opentelemetry-collector is unavailable here",
      })),
    );
  });

  it("has no effect if nothing needs it", () => {
    expect(
      parseConfig({
        ...withImages({ unavailable: ["perl", "busybox"].slice(1) }),
        storage: { provisioner: "existing" },
      }).skipped,
    ).toEqual([]);
  });
});

describe("loadConfig", () => {
  const load = async (sections: Raw, secretSections: string[] = []) => {
    vi.resetModules();
    const { loadConfig } = await import("../../src/program/load-config.ts");
    let config: ReturnType<typeof loadConfig> | undefined;
    const recording = await record(
      () => {
        config = loadConfig();
        return { config };
      },
      { config: sections, secretSections, preview: true },
    );
    return { config: config!, recording };
  };

  it("returns the stack file's settings", async () => {
    const services = { shop: { ...service, replicas: 2, port: 80 } };
    const { config } = await load({ ...runnableSections("dev"), services, jobs: {} });
    expect(config.services).toMatchObject(services);
    expect(config.images.catalog).toEqual(localCatalog());
  });

  it("keeps secrets secret", async () => {
    const builds = { app: { context: "app", credentials: { username: "robot", password: "hunter2" } } };
    const { config, recording } = await load({
      ...runnableSections("dev"),
      images: { registry: "localhost:5000", builds },
    });
    expect(JSON.stringify(config)).not.toMatch(/hunter2|PRIVATE KEY/);
    expect(recording.secretOutputs).toEqual(["config"]);
  });

  it("keeps the secrets of services secret, encrypted or not", async () => {
    const secrets = { env: { TOKEN: "hunter2" }, files: { key: "hunter3" } };
    const ingress = { hostname: "shop.example.com", basicAuth: { user: "hunter4" } };
    const services = { shop: { ...service, secrets, ingress } };
    const sections = { ...runnableSections("dev"), services, jobs: {}, ingress: { controller: "traefik" } };
    expect(JSON.stringify((await load(sections)).config)).not.toMatch(/hunter/);
  });

  it("keeps receiver secrets secret, and still knows their destinations", async () => {
    const receivers = {
      bot: { webhook: { url: "https://hunter1.example.com:8443/x", bearerToken: "hunter2" } },
      own: { webhook: { call: "shop/alerts" } },
      mail: {
        email: {
          to: "a@example.com",
          from: "b@example.com",
          smarthost: "smtp.example.com:587",
          username: "u",
          password: "hunter3",
        },
      },
      chat: { slack: { apiUrl: "https://hunter4.example.com/", channel: "#a" } },
      page: { pagerduty: { routingKey: "hunter5" } },
    };
    const deadMansSwitch = { url: "http://hunter6.example.com/" };
    const monitoring = { alertmanager: { receivers, deadMansSwitch } };
    const sections = { ...runnableSections("dev"), services: { shop: service }, jobs: {}, monitoring };
    const { alertmanager } = (await load(sections)).config.monitoring;
    expect(JSON.stringify(alertmanager)).not.toMatch(/hunter/);
    expect(alertmanager.receivers["own"]?.webhook?.call).toBe("shop/alerts");
    expect(alertmanager.outbound?.map(({ port }) => port)).toEqual([80, 443, 587, 8443]);
  });

  it("marks environment and files as secret if any value of the services is secret", async () => {
    const services = { shop: { ...service, env: { TOKEN: "hunter2" } } };
    const sections = { ...runnableSections("dev"), services, jobs: {} };
    expect(JSON.stringify((await load(sections)).config)).toContain("hunter2");
    expect(JSON.stringify((await load(sections, ["services"])).config)).not.toContain("hunter2");
  });

  it("rejects the placeholder digest, except in a preview or a render", async () => {
    const sections = { ...runnableSections("prod"), images: stackSections("prod")["images"]! };
    await expect(load(sections)).resolves.toBeDefined();
    const { loadConfig } = await import("../../src/program/load-config.ts");
    await expect(record(loadConfig, { config: sections })).rejects.toThrow(
      "quorum:images.builds.app.digest is all zeros, but it must be the digest of an image that was pushed; set it, or remove it to build the image",
    );
  });

  it("reports a missing key file", async () => {
    const sections = runnableSections("prod");
    sections["controlPlane"] = { ...sections["controlPlane"], ssh: { privateKeyFile: "no/such/key" } };
    vi.resetModules();
    const { loadConfig } = await import("../../src/program/load-config.ts");
    await record(
      () => {
        expect(loadConfig).toThrow(
          'quorum:controlPlane.ssh.privateKeyFile is "no/such/key", but there is no such file; set it to a private key that the hosts accept',
        );
      },
      { config: sections },
    );
    await expect(load(sections)).resolves.toBeDefined();
  });
});
