import { imagesToBuild } from "../../src/local/local-images.ts";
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
}

const istioImages = ["istiod", "istio-proxy", "istio-cni"];
const pulumi = ["pulumi", "pulumi-kubernetes"] as const;
const previousRelease = ["kubernetes-previous", "control-plane-previous", "etcd-previous", "coredns-previous"] as const;

const table = {
  journeys: {
    fixture: "registry",
    except: { releases: "dev" },
    needs: { images: ["restic"], tools: ["helm"] },
    buildsAhead: {
      programs: [...pulumi, ...previousRelease, "pebble", "versitygw", "containerd"],
      images: istioImages,
    },
  },
  analyzers: {
    fixture: "none",
    needs: {
      programs: ["istioctl", "cyclonus", "kube-score", "kubeconform"],
      tools: ["helm", "envoy", "schemas"],
    },
  },
  "no-cluster": {
    fixture: "none",
    needs: { programs: ["etcd", "prometheus", "kubeconform"], tools: ["helm", "schemas", "test tools", "chromium"] },
    buildsAhead: { programs: ["traefik", "alertmanager", "pulumi"] },
    overlap: { file: "remote-write" },
    // Beside a busy file, etcd can lose its leader, and Prometheus can miss scrapes.
    serial: ["etcd-maintenance", "traefik-alerts"],
  },
  deployment: {
    fixture: "dev",
    needs: { images: ["restic"], tools: ["helm", "postgres image"] },
    buildsAhead: { programs: [...pulumi, "kustomize-controller", "versitygw"], images: istioImages },
  },
  install: {
    fixture: "dev",
    needs: { images: ["restic"], tools: ["helm"] },
    buildsAhead: { programs: pulumi, images: ["registry", "traefik"] },
  },
  "old-releases": {
    fixture: "dev",
    except: { "earlier-release": "registry", "shared-server": "registry" },
    needs: { images: ["restic"], tools: ["helm"] },
    buildsAhead: {
      programs: [...pulumi, ...previousRelease, "pebble", "versitygw", "containerd"],
      images: ["flannel"],
      imagesOf: "prod",
    },
  },
  apps: {
    fixture: "dev",
    needs: { images: ["restic"], tools: ["helm", "postgres image"] },
    buildsAhead: { programs: ["kube-score"] },
    // These files request little CPU, and none of their services has the name of one whose alerts foreign-apps reads.
    overlap: {
      file: "foreign-apps",
      beside: ["accepted", "access-and-secrets", "conformance", "handover", "pod-security"],
    },
  },
  data: {
    fixture: "dev",
    needs: { images: ["restic"], tools: ["postgres image"] },
  },
  monitoring: {
    fixture: "dev",
    needs: { tools: ["helm", "chromium"] },
    buildsAhead: {
      programs: ["prometheus-operator"],
      images: ["oauth2-proxy", "postgres-exporter", "redis-exporter", "traefik"],
    },
  },
  mesh: {
    fixture: "registry",
    except: { ingress: "dev" },
    needs: { tools: ["helm", "chromium"] },
    buildsAhead: { programs: ["cert-manager", "pebble"], images: [...istioImages, "traefik"], imagesOf: "mesh" },
    overlap: { file: "long-requests" },
  },
  "one-host": {
    fixture: "registry",
    except: { "air-gap": "dev" },
    needs: {},
  },
  "several-hosts": {
    fixture: "registry",
    needs: {},
    buildsAhead: { programs: [...previousRelease, ...pulumi], images: ["prometheus", "kube-state-metrics"] },
  },
  servers: {
    fixture: "registry",
    needs: { images: ["restic"], tools: ["helm"] },
    buildsAhead: {
      programs: [...pulumi, "pebble", "versitygw", "containerd", "cloudnative-pg"],
      images: ["flannel", "registry"],
      imagesOf: "prod",
    },
  },
} as const satisfies Readonly<Record<string, Group>>;

export type GroupName = keyof typeof table;
export const groups: Readonly<Record<GroupName, Group>> = table;
export const groupNames = Object.keys(groups) as GroupName[];

interface Condition {
  readonly needs: string;
  readonly canRun: () => boolean | Promise<boolean>;
}

/** These files run only on some machines. Elsewhere, a run of their group leaves them out, and says so. */
export const conditions: Readonly<Record<string, Condition>> = {
  "deployment/pulumi-cli": {
    needs: "a released Pulumi CLI, which downloads its providers",
    canRun: () => findPulumi() !== undefined,
  },
  "install/first-start": {
    needs: "a machine that cannot pull images, and so compiles them",
    canRun: async () => (await imagesToBuild(["node-exporter"])).length > 0,
  },
  "no-cluster/bare-metal": {
    needs: "QUORUM_TEST_CHARTS, set to online or to a directory with its charts",
    canRun: () => process.env["QUORUM_TEST_CHARTS"] !== undefined,
  },
};
