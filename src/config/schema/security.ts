import { cpu, memory, volumeSize } from "./quantities.ts";
import { integer, text, label, choice, mapping, named, list, dnsName } from "./shapes.ts";

const quota = mapping({
  pods: integer(1, 100_000, 50).describe("Maximum number of pods."),
  cpuMillis: cpu(1, 100_000_000, 8000).describe("Total CPU requests in millicores."),
  memoryMiB: memory(1, 1_000_000_000, 16_384).describe("Total memory requests in MiB."),
  storageGiB: volumeSize(0, 1_000_000_000, 100).describe("Total size of PersistentVolumeClaims in GiB."),
  loadBalancers: integer(0, 1000, 2).describe("Maximum number of Services of type LoadBalancer."),
}).partial();

const groups = list(text("a group of your identity provider", "team-shop", /^\S+$/, 256), "group names").default([]);

const generatedSecret = mapping({
  namespace: choice(["apps", "monitoring", "registry", "ui"]).default("apps").describe("Namespace of the Secret."),
  keys: list(text("a key of a Secret", "password", /^[A-Za-z0-9._-]+$/, 253), "keys")
    .default(["password"])
    .describe("Keys of the Secret, each with a different value."),
  length: integer(16, 512, 32).default(32).describe("Length of each value."),
});

export const securitySchema = mapping({
  quota: mapping({
    apps: quota.optional().describe("Quota of the services and jobs."),
    monitoring: quota.optional().describe("Quota of the monitoring."),
  })
    .prefault({})
    .describe("ResourceQuotas. Default: derived from the stack's services, with headroom for a rollout."),
  containerLimits: mapping({
    memoryMiB: memory(16, 1_000_000_000, 1024)
      .optional()
      .describe("Memory limit in MiB. Default: 1024; before edition 2: 256."),
    ephemeralMiB: memory(16, 1_000_000_000, 2048)
      .optional()
      .describe("Ephemeral storage limit in MiB. Default: 2048; before edition 2: 256."),
  })
    .prefault({})
    .describe("Limits of containers without their own, such as those of most manifests."),
  access: mapping({
    viewers: groups.describe("Groups that can view everything except Secrets."),
    developers: groups.describe(
      "Groups that can also read logs, and change workloads and run commands in pods in the namespaces of services and jobs.",
    ),
    operators: groups.describe("Groups that can also change Secrets, policies and RBAC, and view nodes."),
  })
    .prefault({})
    .describe("RBAC permissions of groups in the stack's namespaces."),
  admissionScope: choice(["cluster", "stack"])
    .optional()
    .describe(
      "Where only trusted images can run: in all namespaces, or in the stack's. Default: cluster; from edition 3 on, stack on an existing cluster.",
    ),
  exemptNamespaces: list(label("a namespace", "istio-system"), "namespaces")
    .default([])
    .describe(
      "Namespaces that are exempt from the admission policies, in addition to kube-system and those that the API server needs.",
    ),
  signatures: mapping({
    publicKey: text(
      "a public key in PEM form",
      "-----BEGIN PUBLIC KEY-----…",
      /^-----BEGIN PUBLIC KEY-----/,
      65_536,
    ).describe("Public key that signatures are verified with."),
  })
    .optional()
    .describe("Verification of image signatures by sigstore's policy-controller, which must be installed."),
  envFileVariables: named(
    text("the name or the key of a secret", "POSTGRES_PASSWORD", /^\S+$/, 512),
    text("the name of a variable", "DB_PASSWORD", /^[\w.-]+$/, 253),
    "variables, by secret",
  )
    .default({})
    .describe(
      "The variable from which `npx quorum secret set --env-file` takes a secret, if the file lacks the secret's own name.",
    ),
  generatedSecrets: named(
    text("the name of a Secret", "shop-database", dnsName, 200),
    generatedSecret,
    "secrets, by name",
  )
    .default({})
    .describe(
      "Secrets with random values, which are generated once in the cluster; `npx quorum secret rotate NAME` generates new ones.",
    ),
});
