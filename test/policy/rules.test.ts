import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { imageCatalog } from "../../src/config/parse.ts";
import { imageReference } from "../../src/plan/images/images.ts";
import { rules } from "../../policy/rules.ts";
import type { PolicyFacts, PolicyObject, PolicyResource } from "../../policy/rule-types.ts";
import { ruleNames } from "../../src/plan/enums/index.ts";
import { container, deployment, digest, facts, object, workload } from "./objects.ts";
import { packageRoot } from "../../src/system/paths.ts";

interface Case {
  readonly rule: (typeof ruleNames)[number];
  readonly pass: readonly (PolicyObject | PolicyResource)[][];
  /** Objects, and the expected single finding: its object, field and message together. */
  readonly violate: readonly [what: string, objects: readonly (PolicyObject | PolicyResource)[], says: RegExp][];
}

const policy = (egress: unknown, rest = {}) =>
  object("NetworkPolicy", "part-web", { spec: { podSelector: { matchLabels: { app: "web" } }, egress, ...rest } });
const deny = object("NetworkPolicy", "default-deny", { spec: { podSelector: {}, policyTypes: ["Ingress", "Egress"] } });
const namespace = (level: string | undefined) => ({
  ...object("Namespace", "apps", {}, ""),
  metadata: { name: "apps", labels: level === undefined ? {} : { "pod-security.kubernetes.io/enforce": level } },
});
const budget = (spec: object, name = "web") =>
  object("PodDisruptionBudget", name, { spec: { selector: { matchLabels: { app: "web" } }, ...spec } });
const two = deployment({}, { replicas: 2 });
const claiming = workload("StatefulSet", {}, { volumeClaimTemplates: [{}] });
const route = (given: unknown[]) =>
  object("VirtualService", "web", { spec: { http: [{ route: given.map((weight) => ({ weight })) }] } });
const entry = (spec: object) =>
  object("ServiceEntry", "msgd", {
    spec: { hosts: ["msgd.example.com"], ports: [{ number: 9997 }], exportTo: ["."], ...spec },
  });
const role = (rule: object) => object("Role", "web", { rules: [rule] });
const env = (name: string, value: unknown) => deployment({ env: [{ name, ...(value as object) }] });
const security = (changes: object) =>
  deployment({ securityContext: { ...(container()["securityContext"] as object), ...changes } });
const node = imageReference(imageCatalog(), "node");

const cases: readonly Case[] = [
  {
    rule: "pinned-images",
    pass: [
      [deployment()],
      [deployment({ image: node })],
      [deployment({ image: Symbol("later") })],
      // The form in which a laptop's cluster gets it.
      [deployment({ image: `localhost:5000/quorum/app:ctx-${"a".repeat(40)}` })],
    ],
    violate: [
      [
        "a moving tag",
        [deployment({ image: "registry.example.com/app:latest" })],
        /web\.image is "registry\.example\.com\/app:latest".*add the digest/,
      ],
      [
        "another tag than the catalogue's",
        [deployment({ image: node.replace(/:[^:]*$/, ":99") })],
        /:99", but .*data\/images\.yaml/,
      ],
      ["no image", [deployment({ image: undefined })], /is "", but/],
      [
        "an image that is mounted",
        [deployment({}, {}, "web", { volumes: [{ name: "tools", image: { reference: "registry.example.com/t:1" } }] })],
        /spec\.template\.spec\.volumes\.tools\.image\.reference is "registry/,
      ],
      [
        "an init container",
        [
          deployment({}, {}, "web", {
            initContainers: [container({ name: "seed", image: "registry.example.com/seed:1" })],
          }),
        ],
        /initContainers\.seed\.image/,
      ],
    ],
  },
  {
    rule: "trusted-registries",
    pass: [[deployment()], [deployment({ image: node })]],
    violate: [
      [
        "another registry",
        [deployment({ image: `docker.io/evil/app${digest}` })],
        /docker\.io\/evil.*registry\.example\.com or docker\.io\/library\/node; copy it/,
      ],
      [
        "a name that only begins alike",
        [deployment({ image: `registry.example.com.evil.org/app${digest}` })],
        /evil\.org/,
      ],
      [
        "a ReplicationController's",
        [workload("ReplicationController", { image: `docker.io/evil/app${digest}` })],
        /ReplicationController apps\/web .*docker\.io\/evil/,
      ],
      [
        "a CronJob's",
        [
          object("CronJob", "nightly", {
            spec: {
              jobTemplate: { spec: { template: { spec: { containers: [{ name: "x", image: "quay.io/x/y:1" }] } } } },
            },
          }),
        ],
        /CronJob apps\/nightly spec\.jobTemplate\.spec\.template\.spec\.containers\.x\.image is "quay/,
      ],
    ],
  },
  {
    rule: "resources",
    pass: [[deployment()], [object("ConfigMap", "none")]],
    violate: [
      [
        "no limit of memory",
        [deployment({ resources: { requests: { cpu: "1", memory: "1Gi" } } })],
        /resources\.limits\.memory is missing.*set it/,
      ],
      [
        "no request of cpu",
        [deployment({ resources: { requests: { memory: "1Gi" }, limits: { memory: "1Gi" } } })],
        /resources\.requests\.cpu is missing/,
      ],
    ],
  },
  {
    rule: "probes",
    pass: [
      [deployment()],
      // A container without a port serves no requests.
      [deployment({ ports: undefined, livenessProbe: undefined, readinessProbe: undefined })],
      [object("Job", "once", { spec: { template: { spec: { containers: [{ name: "x" }] } } } })],
    ],
    violate: [
      ["no liveness", [deployment({ livenessProbe: undefined })], /web\.livenessProbe is missing.*add one/],
      [
        "no readiness of a DaemonSet",
        [workload("DaemonSet", { readinessProbe: undefined })],
        /DaemonSet apps\/web .*readinessProbe is missing/,
      ],
      [
        "a sidecar without a liveness",
        [
          deployment({}, {}, "web", {
            initContainers: [container({ name: "side", restartPolicy: "Always", livenessProbe: undefined })],
          }),
        ],
        /side\.livenessProbe/,
      ],
    ],
  },
  {
    rule: "restricted-security",
    pass: [
      [deployment(), namespace("restricted")],
      // Root in a user namespace is unprivileged on the node.
      [
        deployment(
          { securityContext: { ...(container()["securityContext"] as object), runAsUser: 0, runAsNonRoot: false } },
          {},
          "web",
          { hostUsers: false },
        ),
      ],
    ],
    violate: [
      ["root", [security({ runAsNonRoot: false })], /runAsNonRoot is not true.*set it/],
      ["user 0", [security({ runAsUser: 0 })], /runAsUser is 0/],
      ["privileged", [security({ privileged: true })], /privileged is true/],
      [
        "escalation",
        [security({ allowPrivilegeEscalation: undefined })],
        /allowPrivilegeEscalation is missing, but must be false/,
      ],
      ["capabilities kept", [security({ capabilities: {} })], /capabilities\.drop does not contain ALL/],
      [
        "a capability added",
        [security({ capabilities: { drop: ["ALL"], add: ["NET_ADMIN"] } })],
        /capabilities\.add is \["NET_ADMIN"\]/,
      ],
      ["no seccomp", [security({ seccompProfile: undefined })], /seccompProfile\.type is missing/],
      ["the host's network", [deployment({}, {}, "web", { hostNetwork: true })], /hostNetwork is true/],
      [
        "the host's files",
        [deployment({}, {}, "web", { volumes: [{ name: "root", hostPath: { path: "/" } }] })],
        /volumes\.root is a hostPath volume/,
      ],
      ["a port of the node", [deployment({ ports: [{ hostPort: 22 }] })], /web\.ports has hostPort 22/],
      [
        "a probe that has the kubelet ask another",
        [deployment({ livenessProbe: { httpGet: { host: "169.254.169.254", port: 80 } } })],
        /livenessProbe\.httpGet\.host is "169/,
      ],
      ["an open /proc", [security({ procMount: "Unmasked" })], /procMount is "Unmasked"/],
      ["no AppArmor", [security({ appArmorProfile: { type: "Unconfined" } })], /appArmorProfile\.type is Unconfined/],
      [
        "SELinux' options of the pod",
        [deployment({}, {}, "web", { securityContext: { seLinuxOptions: { type: "spc_t" } } })],
        /spec\.securityContext\.seLinuxOptions is \{"type":"spc_t"\}/,
      ],
      [
        "a process of a Windows node",
        [security({ windowsOptions: { hostProcess: true } })],
        /windowsOptions\.hostProcess is true/,
      ],
      [
        "a setting of the node's kernel",
        [
          deployment({}, {}, "web", {
            securityContext: {
              sysctls: [{ name: "kernel.msgmax" }, { name: "net.ipv4.tcp_syncookies" }],
            },
          }),
        ],
        /sysctls\.kernel\.msgmax is set/,
      ],
      ["a privileged namespace", [namespace("privileged")], /enforce"\] is "privileged"/],
      [
        "a namespace that enforces nothing",
        [namespace(undefined)],
        /is missing, but namespaces must enforce restricted/,
      ],
    ],
  },
  {
    rule: "no-wildcard-access",
    pass: [
      [role({ apiGroups: [""], resources: ["pods"], verbs: ["get"] })],
      [object("RoleBinding", "b", { roleRef: { name: "view" } })],
    ],
    violate: [
      [
        "every verb",
        [role({ apiGroups: [""], resources: ["pods"], verbs: ["*"] })],
        /rules\.0\.verbs is \["\*"\].*list only what is used/,
      ],
      ["every resource", [role({ apiGroups: [""], resources: ["*"], verbs: ["get"] })], /rules\.0\.resources/],
      [
        "a verb that makes rights",
        [role({ apiGroups: [""], resources: ["users"], verbs: ["impersonate"] })],
        /has \["impersonate"\]/,
      ],
      [
        "cluster-admin",
        [object("ClusterRoleBinding", "b", { roleRef: { name: "cluster-admin" } }, "")],
        /roleRef\.name is cluster-admin/,
      ],
    ],
  },
  {
    rule: "no-plain-secrets",
    pass: [
      [env("DB_PASSWORD", { valueFrom: { secretKeyRef: { name: "db", key: "password" } } })],
      [env("DB_PASSWORD_FILE", { value: "/run/secrets/db" })],
      [env("DB_PASSWORD", { value: "/run/secrets/db" })],
      [env("PWD", { value: "/app" }), deployment({ args: ["--password=$(DB_PASSWORD)", "--token-file", "/t"] })],
      [object("ConfigMap", "c", { data: { "app.yaml": "url: https://user@example.com/?a=b:c" } })],
      [object("Secret", "s", { data: { password: "aHVudGVyMg==" } })],
    ],
    violate: [
      [
        "a password in the environment",
        [env("DB_PASSWORD", { value: "hunter2" })],
        /env\.DB_PASSWORD contains a secret by its name.*secretKeyRef/,
      ],
      ["PostgreSQL's own variable", [env("PGPASSWORD", { value: "hunter2" })], /env\.PGPASSWORD contains a secret/],
      ["MySQL's own variable", [env("MYSQL_PWD", { value: "hunter2" })], /env\.MYSQL_PWD contains a secret/],
      ["a key that signs", [env("SECRET_KEY", { value: "hunter2" })], /env\.SECRET_KEY contains a secret/],
      ["an option", [deployment({ args: ["--password=hunter2"] })], /web\.args contains a secret by its name/],
      ["an option of two parts", [deployment({ args: ["--db-password", "hunter2"] })], /web\.args contains a secret/],
      [
        "a URL with a password",
        [env("DB_URL", { value: "postgres://shop:hunter2@db/shop" })],
        /contains a password in a URL/,
      ],
      [
        "a key in a ConfigMap",
        [object("ConfigMap", "c", { data: { "tls.key": "-----BEGIN EC PRIVATE KEY-----\nabc" } })],
        /data\["tls\.key"\] contains a private key.*move it to a Secret/,
      ],
      [
        "a token as an argument",
        [deployment({ args: [`--token=ghp_${"a".repeat(36)}`] })],
        /web\.args contains a token of GitHub/,
      ],
    ],
  },
  {
    rule: "budgets",
    pass: [[deployment()], [two, budget({ maxUnavailable: 1 })], [two, budget({ minAvailable: "50%" })]],
    violate: [
      ["two replicas alone", [two], /spec\.replicas is 2.*add one with maxUnavailable 1/],
      [
        "an autoscaler's least",
        [
          deployment({}, { replicas: undefined }),
          object("HorizontalPodAutoscaler", "web", {
            spec: { minReplicas: 2, scaleTargetRef: { kind: "Deployment", name: "web" } },
          }),
        ],
        /is 2, but no/,
      ],
      [
        "a budget of others",
        [two, object("PodDisruptionBudget", "o", { spec: { selector: { matchLabels: { app: "other" } } } })],
        /no PodDisruptionBudget/,
      ],
      [
        "two budgets",
        [two, budget({ maxUnavailable: 1 }), budget({ maxUnavailable: 1 }, "again")],
        /2 PodDisruptionBudgets.*keep one/,
      ],
      [
        "a budget that stops every drain",
        [two, budget({ minAvailable: 2 })],
        /minAvailable is 2 for 2 replicas: no node could be drained/,
      ],
      ["a budget that lets all go", [two, budget({ maxUnavailable: "100%" })], /all pods at the same time/],
    ],
  },
  {
    rule: "weights",
    pass: [
      [route([75, 25])],
      [route([undefined])],
      [route([100])],
      [object("HTTPRoute", "w", { spec: { rules: [{ backendRefs: [{ weight: 1 }, { weight: 99 }] }] } })],
    ],
    violate: [
      ["too little", [route([50, 40])], /route has weights 50, 40, with a sum of 90/],
      ["parts of one percent", [route([50.5, 49.5])], /50\.5, 49\.5/],
      ["one of them missing", [route([60, undefined])], /60, missing, with a sum of 60/],
      ["less than nothing", [route([120, -20])], /120, -20/],
    ],
  },
  {
    rule: "default-deny",
    pass: [[namespace("restricted"), deployment(), deny], [namespace("restricted")]],
    violate: [
      [
        "no policy",
        [namespace("restricted"), deployment()],
        /Namespace apps has pods, but no default-deny NetworkPolicy for Ingress and Egress/,
      ],
      [
        "one that lets names be asked, and closes no ingress",
        [
          namespace("restricted"),
          deployment(),
          object("NetworkPolicy", "allow-dns", {
            spec: { podSelector: {}, policyTypes: ["Egress"], egress: [{ to: [{ namespaceSelector: {} }] }] },
          }),
        ],
        /for Ingress;/,
      ],
      [
        "one that lets everyone in",
        [
          namespace("restricted"),
          deployment(),
          object("NetworkPolicy", "d", {
            spec: { podSelector: {}, policyTypes: ["Ingress", "Egress"], ingress: [{}] },
          }),
        ],
        /for Ingress;/,
      ],
      [
        "one for ingress alone",
        [
          namespace("restricted"),
          deployment(),
          object("NetworkPolicy", "d", { spec: { podSelector: {}, policyTypes: ["Ingress"] } }),
        ],
        /no default-deny NetworkPolicy/,
      ],
      [
        "one for some pods",
        [namespace("restricted"), deployment(), policy([], { policyTypes: ["Egress"] })],
        /no default-deny NetworkPolicy/,
      ],
    ],
  },
  {
    rule: "closed-egress",
    pass: [
      [policy([{ to: [{ ipBlock: { cidr: "198.51.100.0/24" } }] }])],
      [policy([{ to: [{ podSelector: {} }] }])],
      [entry({ addresses: ["198.51.100.7"] })],
      [object("Sidecar", "s", { spec: { outboundTrafficPolicy: { mode: "REGISTRY_ONLY" } } })],
    ],
    violate: [
      [
        "everywhere",
        [policy([{ to: [{ ipBlock: { cidr: "0.0.0.0/0" } }] }])],
        /egress\.0\.to is "0\.0\.0\.0\/0".*list the ranges/,
      ],
      ["everywhere of IPv6", [policy([{ to: [{ ipBlock: { cidr: "::/0" } }] }])], /"::\/0"/],
      [
        "everywhere in two halves",
        [policy([{ to: [{ ipBlock: { cidr: "0.0.0.0/1" } }, { ipBlock: { cidr: "10.0.0.0/8" } }] }])],
        /0\.0\.0\.0\/1/,
      ],
      ["no peers", [policy([{ ports: [{ port: 443 }] }])], /to is empty, which allows all destinations/],
      ["every host", [entry({ hosts: ["*.com"] })], /has "\*\.com"/],
      ["a wide range", [entry({ addresses: ["0.0.0.0/0"] })], /spec\.addresses has "0\.0\.0\.0\/0"/],
      ["every port", [entry({ ports: [] })], /spec\.ports is empty/],
      ["for every namespace", [entry({ exportTo: undefined })], /spec\.exportTo is missing/],
      [
        "a sidecar that lets all out",
        [object("Sidecar", "s", { spec: { outboundTrafficPolicy: { mode: "ALLOW_ANY" } } })],
        /REGISTRY_ONLY/,
      ],
    ],
  },
  {
    rule: "protected-data",
    pass: [
      [object("StorageClass", "c", { reclaimPolicy: "Retain" }, "")],
      [
        workload(
          "StatefulSet",
          {},
          { volumeClaimTemplates: [{}], persistentVolumeClaimRetentionPolicy: { whenDeleted: "Retain" } },
        ),
      ],
      [workload("StatefulSet", {}, { persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" } })],
      [{ object: object("PersistentVolumeClaim", "data"), kept: true }],
      [claiming, { object: object("Namespace", "apps", {}, ""), kept: true }],
      [claiming, { object: object("Namespace", "other", {}, ""), kept: false }],
    ],
    violate: [
      [
        "a class that deletes",
        [object("StorageClass", "c", {}, "")],
        /StorageClass c reclaimPolicy is "Delete".*storage\.retain/,
      ],
      [
        "claims that go with their set",
        [
          workload(
            "StatefulSet",
            {},
            { volumeClaimTemplates: [{}], persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" } },
          ),
        ],
        /whenDeleted is "Delete"/,
      ],
      [
        "a claim that goes with the stack",
        [{ object: object("PersistentVolumeClaim", "data"), kept: false }],
        /is deleted with the stack.*storage\.retain/,
      ],
      [
        "claims that go with their namespace",
        [claiming, { object: object("Namespace", "apps", {}, ""), kept: false }],
        /volumeClaimTemplates are deleted with namespace apps .*storage\.retain/,
      ],
    ],
  },
  {
    rule: "backups",
    pass: [[], [object("CronJob", "etcd-backup", { spec: {} })]],
    violate: [
      [
        "one that is suspended",
        [object("CronJob", "etcd-backup", { spec: { suspend: true } })],
        /spec\.suspend is true, but backups must not be suspended/,
      ],
    ],
  },
  { rule: "odd-etcd", pass: [[]], violate: [] },
];

function findings(name: string, objects: readonly (PolicyObject | PolicyResource)[], of: Partial<PolicyFacts> = {}) {
  const rule = rules.find((one) => one.name === name);
  const resources = objects.map((one) => ("object" in one ? (one as PolicyResource) : { object: one }));
  return (rule?.check({ facts: { ...facts, ...of }, resources }) ?? []).map((one) =>
    [one.object, one.field, one.text].filter((part) => part !== "").join(" "),
  );
}

it("every rule has cases, and a name that a stack file can use", () => {
  expect(rules.map(({ name }) => name)).toEqual([...ruleNames]);
  expect(cases.map(({ rule }) => rule).sort()).toEqual([...ruleNames].sort());
});

describe.each(cases)("$rule", ({ rule, pass, violate }) => {
  it.each(pass.map((objects, index) => [index + 1, objects] as const))("passes case %i", (_, objects) => {
    expect(findings(rule, objects)).toEqual([]);
  });

  it.each(violate)("finds %s", (_, objects, says) => {
    const found = findings(rule, objects);
    expect(found).toEqual([expect.stringMatching(says)]);
    // The problem, then the fix.
    expect(found[0]).toMatch(/(, but |: |which |contains ).*; /s);
  });
});

describe("odd-etcd", () => {
  it.each([1, 3, 5, 7])("passes %i members", (members) => {
    expect(findings("odd-etcd", [], { etcd: { "all objects": members } })).toEqual([]);
  });

  it("finds an even member count in each cluster", () => {
    expect(findings("odd-etcd", [], { etcd: { "all objects": 4, events: 2 } })).toEqual([
      "quorum:controlPlane.hosts give etcd of all objects 4 voting members, but the number must be odd; change it to 3 or 5",
      "quorum:controlPlane.hosts give etcd of events 2 voting members, but the number must be odd; change it to 1 or 3",
    ]);
  });
});

describe("backups", () => {
  const etcdBackup = { schedule: "17 * * * *", timeZone: "Etc/UTC", encrypted: true };
  it("lets one host with backups of its volumes do without one of etcd", () => {
    expect(findings("backups", [], { etcdBackup: undefined, hasOneHost: true, volumeBackup: etcdBackup })).toEqual([]);
  });

  it.each<[string, Partial<PolicyFacts>, RegExp]>([
    [
      "one host without any backup",
      { etcdBackup: undefined, hasOneHost: true, volumeBackup: undefined },
      /etcd\.backup is missing/,
    ],
    ["no etcd backup", { etcdBackup: undefined }, /etcd\.backup is missing.*; set a store/],
    ["unencrypted archives", { etcdBackup: { ...etcdBackup, encrypted: false } }, /recipients is empty/],
    ["no restore drill", { restoreDrill: false }, /drill\.enabled is false/],
    [
      "a weekly backup",
      { etcdBackup: { ...etcdBackup, schedule: "17 2 * * 0" } },
      /backup\.schedule is "17 2 \* \* 0", which leaves 168 h/,
    ],
    [
      "no volume backup",
      {
        volumeBackup: undefined,
        unsavedVolumes: [{ key: "quorum:services.shop.volumes", volumes: ["data"], isJob: false }],
      },
      /quorum:services\.shop\.volumes contain data/,
    ],
    [
      "a monthly volume backup",
      { volumeBackup: { schedule: "@monthly", timeZone: "Etc/UTC" } },
      /quorum:backup\.schedule is "@monthly"/,
    ],
  ])("finds %s", (_, of, says) => {
    expect(findings("backups", [], of)).toEqual([expect.stringMatching(says)]);
  });

  it("requires nothing of an existing cluster without data", () => {
    const of = {
      etcd: {},
      etcdBackup: undefined,
      restoreDrill: false,
      volumeBackup: undefined,
    };
    expect(findings("backups", [], of)).toEqual([]);
  });

  it("states that it checks schedules, and lists the alerts that monitor the age of the last backup", () => {
    const { description = "" } = rules.find(({ name }) => name === "backups") ?? {};
    expect(description).toContain("encrypted backups at least every 24 h");
    const data = ["backups", "etcd-care"].map((name) =>
      readFileSync(join(packageRoot, `data/rules/${name}.yaml`), "utf8"),
    );
    const named = description.match(/\w+TooOld/g) ?? [];
    expect(named).toHaveLength(2);
    for (const alert of named) expect(data.join("")).toContain(`alert: ${alert}\n`);
  });

  it("passes a daily backup even if a clock change makes a day 25 h long", () => {
    const daily = { ...etcdBackup, schedule: "17 2 * * *", timeZone: "Europe/Berlin" };
    expect(findings("backups", [], { etcdBackup: daily })).toEqual([]);
  });
});

it("never shows a secret", () => {
  const told = [
    ...findings("no-plain-secrets", [env("DB_PASSWORD", { value: "hunter2" })]),
    ...findings("no-plain-secrets", [env("DB_URL", { value: "postgres://shop:hunter2@db/shop" })]),
  ];
  expect(told).toHaveLength(2);
  expect(told.join()).not.toContain("hunter2");
});
