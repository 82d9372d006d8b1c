import { findPulumi } from "../../src/program/project/find-pulumi.ts";
import type { ToolchainPartName } from "../../src/local/toolchain/index.ts";

/** What runs when a file starts: nothing, stack dev, or only the local registry, for a file that creates its own hosts. */
export const fixtures = ["none", "dev", "registry"] as const;
export type Fixture = (typeof fixtures)[number];

export interface Needs {
  readonly programs?: readonly ToolchainPartName[];
  /** Names in data/images.yaml. */
  readonly images?: readonly string[];
  /** A sample stack, all of whose third-party images are needed. */
  readonly imagesOf?: "dev" | "mesh" | "prod";
  readonly tools?: readonly ("chromium" | "envoy" | "helm" | "postgres image" | "schemas" | "test tools")[];
}

/** A directory of test/soak. Its files are named without `.test.ts`. */
export interface Group {
  readonly fixture: Fixture;
  /** The files that have another fixture. */
  readonly except?: Readonly<Record<string, Fixture>>;
  /** What its files expect to find. A fixture brings its own programs and images, and the test tools. */
  readonly needs: Needs;
  /** Long builds that some files start themselves. A run of the whole group does them first, outside the tests' timeouts. */
  readonly buildsAhead?: Needs;
  /** A file that calls `beginWait`, and those that may run from then on: by default, all with its fixture. */
  readonly overlap?: { readonly file: string; readonly beside?: readonly string[] };
  /** Files without a fixture run two at a time, except for these. */
  readonly serial?: readonly string[];
  /** Prefixes of the source paths that it covers. The support files, fixtures and pages that its files use need no entry. */
  readonly paths: readonly string[];
}

const under = (directory: string, names: string): string[] => names.split(" ").map((name) => `${directory}/${name}`);

const controlPlane = [
  ...under("components", "control-plane/ programs/hosts/ programs/etcd-care/"),
  ...under(
    "src",
    "plan/control-plane/ operations/control-plane/ operations/hosts/ cli/commands/control-plane engine/hosts/",
  ),
  ...under("src/program", "etcd-jobs host-step-args"),
  ...under("src/config/schema", "control-plane cluster-network etcd-jobs"),
  ...under("src/local/toolchain", "kubernetes etcd coredns"),
];
const ingress = [
  "src/plan/ingress/",
  ...under("components/platform", "certificate gateway ingress-controller traefik-pod"),
];
const mesh = [
  ...["components/mesh/", "src/plan/mesh/", "Pulumi.mesh.yaml"],
  ...under("src/local", "charts toolchain/istio/"),
  ...under("src/program", "mesh existing-mesh traffic service-traffic canary"),
  ...under("src/config/schema", "mesh traffic"),
];
const networkPolicies = [
  ...under("src/plan", "calls/ connections/"),
  ...under("components/platform", "connections network-policies policy-enforcer"),
];
const serviceMap = ["src/dashboards-ui/src/map/", "src/plan/service-map/"];

const istioImages = ["istiod", "istio-proxy", "istio-cni"];
const pulumi = ["pulumi", "pulumi-kubernetes"] as const;
const previousRelease = ["kubernetes-previous", "control-plane-previous", "etcd-previous", "coredns-previous"] as const;

const table = {
  analyzers: {
    fixture: "none",
    needs: {
      programs: ["istioctl", "cyclonus", "kube-score", "kubeconform"],
      tools: ["helm", "envoy", "schemas"],
    },
    paths: [
      ...mesh,
      ...ingress,
      ...networkPolicies,
      ...under("src/local/toolchain", "cyclonus/ kube-score/ kubeconform/"),
    ],
  },
  "no-cluster": {
    fixture: "none",
    needs: { programs: ["etcd", "prometheus", "kubeconform"], tools: ["helm", "schemas", "test tools", "chromium"] },
    buildsAhead: { programs: ["traefik", "alertmanager", "pulumi"] },
    overlap: { file: "remote-write" },
    // Beside a busy file, etcd can lose its leader, and Prometheus can miss scrapes.
    serial: ["etcd-maintenance", "traefik-alerts"],
    paths: [
      ...["components/programs/databases/", "src/operations/backup/dump-"],
      ...["src/operations/scan/", "src/oci/image-layout", "src/cli/app/scan-report"],
      ...serviceMap,
      ...ingress,
      ...["data/rules/", "components/programs/etcd-care/", "tools/package/", "Pulumi.prod.yaml"],
      "components/programs/volume-backup.sh",
      ...under("examples", "eks/ hetzner/"),
      ...under(
        "src",
        "config/ cli/diff/ operations/gitops/ engine/hosts/ engine/pulumi-cli/ program/supervisor local/toolchain/traefik/",
      ),
      ...under("src/plan", "control-plane/ delivery/ monitoring/scrape/ platform/load-balancer"),
    ],
  },
  deployment: {
    fixture: "dev",
    needs: { images: ["restic"], tools: ["helm", "postgres image"] },
    buildsAhead: { programs: [...pulumi, "kustomize-controller", "versitygw"], images: istioImages },
    paths: [
      ...under(
        "src",
        "config/ engine/ plan/delivery/ plan/jobs/ plan/workloads/ local/toolchain/pulumi local/toolchain/kustomize",
      ),
      ...under("src/cli", "ci/ environments/ init/workflows"),
      ...under("src/operations", "deploy/ gitops/ records/ releases/ secrets/ stack/"),
      ...["policy/", ".github/workflows/reusable-", "package.json", "package-lock.json"],
    ],
  },
  install: {
    fixture: "dev",
    needs: { images: ["restic"], tools: ["helm"] },
    buildsAhead: { programs: pulumi, images: ["registry", "traefik"] },
    paths: [
      ...under(
        "src",
        "local/ oci/ roots/ engine/images/ import/project/ plan/images/ plan/platform/registry system/proxy",
      ),
      ...under("src/cli", "init/ launch"),
      ...under("src/operations", "images/ scan/ supply-chain/"),
      ...under("src/cli/commands", "build-image init inspect local start supply-chain"),
      ...under("components", "image/ platform/registry"),
      ...[
        "tools/package/",
        "examples/",
        "README.md",
        "Pulumi.dev.yaml",
        "Pulumi.kind.yaml",
        "package.json",
        "package-lock.json",
      ],
    ],
  },
  "old-releases": {
    fixture: "dev",
    except: { "earlier-release": "registry" },
    needs: { images: ["restic"], tools: ["helm"] },
    buildsAhead: {
      programs: [...previousRelease, "pebble", "versitygw", "containerd"],
      images: ["flannel"],
      imagesOf: "prod",
    },
    paths: [
      ...under("components", "compat/ programs/etcd-care/ programs/hosts/"),
      ...under(
        "src",
        "config/aliases config/schema/editions engine/inventory/ operations/records/ operations/releases/",
      ),
      "data/images.yaml",
    ],
  },
  apps: {
    fixture: "dev",
    needs: { images: ["restic"], tools: ["helm", "postgres image"] },
    buildsAhead: { programs: ["kube-score"] },
    // These files request little CPU, and none of their services has the name of one whose alerts foreign-apps reads.
    overlap: {
      file: "foreign-apps",
      beside: [
        "accepted",
        "access-and-secrets",
        "broken-changes",
        "conformance",
        "handover",
        "inline-secrets",
        "network-policies",
        "pod-security",
      ],
    },
    paths: [
      ...networkPolicies,
      "app/",
      "src/local/toolchain/kube-network-policies/",
      ...under("components", "workload/ jobs/"),
      ...under("components/platform", "access admission chart manifests quotas rbac security-baseline"),
      ...under(
        "src",
        "import/ engine/diagnosis/ engine/rollout/ cli/app/ operations/jobs/ operations/pods/ cli/running/ program/manifest",
      ),
      ...under("src/plan", "jobs/ manifests/ security/ services/ workloads/"),
      ...under("src/cli/commands", "exec fill job logs new open restart run status"),
      ...under("src/config/schema", "containers jobs manifests pod security services"),
    ],
  },
  data: {
    fixture: "dev",
    needs: { images: ["restic"], tools: ["postgres image"] },
    paths: [
      ...under("components/programs", "databases/ volume- find-sqlite copy-secrets generate-secrets"),
      ...under("components/platform", "backup-pods data generated-secrets local-path secret- volume-"),
      ...under("src/plan/platform", "claims database-dumps generated-secrets secret-store storage-checks volume-"),
      ...under("src/cli", "commands/backup commands/fill commands/secret"),
      ...under("src/operations", "backup/ secrets/ records/store deploy/set-secrets deploy/change-passwords"),
      ...under("src", "config/schema/storage engine/inventory/ plan/images/databases plan/workloads/ program/backups"),
    ],
  },
  monitoring: {
    fixture: "dev",
    needs: { tools: ["helm", "chromium"] },
    buildsAhead: {
      programs: ["prometheus-operator"],
      images: ["oauth2-proxy", "postgres-exporter", "redis-exporter", "traefik"],
    },
    paths: [
      ...["components/monitoring/", "docs/runbooks/"],
      ...under("data", "alertmanager/ dashboards/ rules/"),
      ...under("src", "dashboards-ui/ cli/commands/alert program/monitoring/ program/existing-monitoring"),
      ...under("src/plan", "catalog/monitoring exporters/ monitoring/ service-map/"),
      ...under("src/config/schema", "alertmanager existing-monitoring monitoring prometheus"),
      ...under("src/local/toolchain", "alertmanager/ oauth2-proxy/ opentelemetry prometheus victoria-logs/"),
    ],
  },
  mesh: {
    fixture: "registry",
    except: { ingress: "dev" },
    needs: { tools: ["helm", "chromium"] },
    buildsAhead: { programs: ["cert-manager", "pebble"], images: [...istioImages, "traefik"], imagesOf: "mesh" },
    overlap: { file: "long-requests" },
    paths: [
      ...mesh,
      ...ingress,
      ...networkPolicies,
      ...serviceMap,
      ...under("src/local/toolchain", "cert-manager/ traefik/"),
    ],
  },
  "one-host": {
    fixture: "registry",
    except: { "air-gap": "dev", "etcd-jobs": "dev" },
    needs: {},
    buildsAhead: { programs: ["versitygw"] },
    paths: [
      ...controlPlane,
      "src/config/schema/hardening",
      "src/operations/backup/",
      ...under("src/cli", "bundle/ commands/bundle commands/plan"),
    ],
  },
  "several-hosts": {
    fixture: "registry",
    needs: {},
    buildsAhead: { programs: [...previousRelease, ...pulumi], images: ["prometheus", "kube-state-metrics"] },
    paths: controlPlane,
  },
  servers: {
    fixture: "registry",
    needs: { images: ["restic"], tools: ["helm"] },
    buildsAhead: {
      programs: [...pulumi, "pebble", "versitygw", "containerd", "cloudnative-pg"],
      images: ["flannel", "registry"],
      imagesOf: "prod",
    },
    paths: [
      ...controlPlane,
      ...ingress,
      ...["src/cli/init/", "src/operations/images/cluster-images", "src/operations/scan/fetch-image"],
      ...["src/plan/previews/", "src/operations/previews/", "components/programs/registry-proxy"],
      ...under("src/operations/deploy", "certificates check-capacity dns-target hold-orders unchanged-hosts"),
      ...under("src", "plan/capacity/ plan/platform/registry program/cluster-registry"),
      ...under("src/config", "acme cluster-registry image-collection"),
      ...["components/platform/registry", "data/images.yaml", "Pulumi.prod.yaml"],
    ],
  },
} as const satisfies Readonly<Record<string, Group>>;

export type GroupName = keyof typeof table;
export const groups: Readonly<Record<GroupName, Group>> = table;
export const groupNames = Object.keys(groups) as GroupName[];

/** These files need what no package registry has. Without it, a run of their group leaves them out, and says so. */
export const internetFiles: Readonly<Record<string, { readonly needs: string; readonly canRun: () => boolean }>> = {
  "test/soak/deployment/pulumi-cli.test.ts": {
    needs: "a released Pulumi CLI, which downloads its providers",
    canRun: () => findPulumi() !== undefined,
  },
  "test/soak/no-cluster/bare-metal.test.ts": {
    needs: "QUORUM_TEST_CHARTS, set to online or to a directory with its charts",
    canRun: () => process.env["QUORUM_TEST_CHARTS"] !== undefined,
  },
};
