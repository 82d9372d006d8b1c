import { readFileSync } from "node:fs";
import { join } from "node:path";
import { certManagerPrograms } from "../../plan/enums/index.ts";
import { runsPackaged } from "./packaged-kubernetes.ts";
import { istioRelease, prometheusRelease } from "./releases.ts";
import type { ModulePatch } from "./module-patch.ts";
import { packageRoot } from "../../system/paths.ts";

/**
 * A component is a Go module under `src/local/toolchain/<part>/`: its go.mod pins the release and its dependencies.
 *
 * For Kubernetes these are the dependencies of the release. Other components use the dependencies that they share
 * with Kubernetes (its libraries, gRPC, protobuf, golang.org/x) in the versions of `src/local/toolchain/kubernetes/go.mod`, so
 * that each package is compiled only once: otherwise half of what a first `npm run test:e2e` compiles would be compiled several times.
 * If a release requires a newer version, its go.mod excludes that, as a `replace` would give the package another identity.
 */
export interface ToolchainPart {
  /** The module that determines the component's version. */
  readonly module: string;
  /** Why it does not follow the latest release: to be checked at the next update. */
  readonly held?: string;
  /** Its directory under `src/local/toolchain/`, which components of one release share. @default the component's name */
  readonly directory?: string;
  /** Binary name → package. */
  readonly binaries: Record<string, string>;
  readonly tags?: string;
  /** Whether it has C code, and so needs a C compiler and the headers of its libraries. @default false */
  readonly usesCgo?: boolean;
  /** conda-forge's packages of its binaries, which are used if the project has no release for this machine. */
  readonly packages?: readonly string[];
  /** Linker flags that set the binary's version. */
  readonly versionFlags?: (version: string) => string;
  /** Generated packages that are so large that optimizing them would take most of the build. */
  readonly unoptimized?: string;
  /** Go files of a custom main package, next to its go.mod. */
  readonly sources?: readonly string[];
  /** Modules that are built with some files replaced or edited. */
  readonly patches?: readonly ModulePatch[];
}

const kubernetesPart = (packages: readonly string[], ...programs: string[]) =>
  ({
    module: "k8s.io/kubernetes",
    packages,
    held: "local clusters that exist run it and their stack files name it; the next minor comes with an upgrade of both",
    binaries: Object.fromEntries(programs.map((name) => [name, `k8s.io/kubernetes/cmd/${name}`])),
    versionFlags: (version) => {
      const [major, minor] = version.slice(1).split(".");
      const variable = "k8s.io/component-base/version";
      return `-X ${variable}.gitVersion=${version} -X ${variable}.gitMajor=${major} -X ${variable}.gitMinor=${minor} -X ${variable}.gitTreeState=clean`;
    },
  }) satisfies ToolchainPart;

/** Binaries that hosts and users run directly. */
const kubernetes = kubernetesPart(["kubernetes-node", "kubernetes-client"], "kubeadm", "kubectl", "kubelet");
/** Binaries that run in images; only built if no registry has the images. */
const controlPlane = kubernetesPart(
  ["kubernetes-node", "kubernetes-server"],
  ...["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy"],
);

const kubernetesProvider = "github.com/pulumi/pulumi-kubernetes/provider/v4";

const namedByKubeadm = "the one that kubeadm of this Kubernetes names";

const etcd = {
  module: "go.etcd.io/etcd/server/v3",
  held: namedByKubeadm,
  binaries: {
    etcd: "go.etcd.io/etcd/server/v3",
    etcdctl: "go.etcd.io/etcd/etcdctl/v3",
    etcdutl: "go.etcd.io/etcd/etcdutl/v3",
  },
} satisfies ToolchainPart;

/** A build of the release's branch: the module proxy serves no commit that carries the release's own tag. */
const istioVersionFlags = (version: string) => {
  const revision = version.slice(version.lastIndexOf("-") + 1);
  const variable = "istio.io/istio/pkg/version";
  return `-X ${variable}.buildVersion=${istioRelease}-${revision} -X ${variable}.buildTag=${istioRelease} -X ${variable}.buildGitRevision=${revision} -X ${variable}.buildStatus=Clean`;
};

/** An edit that excludes a file from its package. */
const skipped = (name: string) => [`package ${name}`, `//go:build ignore\n\npackage ${name}`] as const;

/** The API groups whose informers the components use, other than those of Kubernetes itself. */
const watchedGroups = "admissionregistration|coordination|core|discovery|flowcontrol|networking|storage";
const otherGroup = `(?!(?:${watchedGroups}|internalinterfaces)\\b)\\w+`;

/**
 * client-go without the informers of other API groups and of alpha and beta versions, which are a tenth of what a first `npm start` would compile. A component that
 * uses one of them fails to compile.
 */
const fewInformers: ModulePatch = {
  module: "k8s.io/client-go",
  files: { "informers/generic.go": "../no-informer-by-name.go.txt" },
  deletions: {
    "informers/factory.go": [
      `^\\t${otherGroup} "k8s.io/client-go/informers/\\w+"\\n`,
      `^\\t\\w+\\(\\) ${otherGroup}\\.Interface\\n`,
      `^func .*\\(\\) ${otherGroup}\\.Interface {\\n.*\\n}\\n`,
    ].join("|"),
    ...Object.fromEntries(
      ["admissionregistration", "flowcontrol", "networking", "storage"].map((group) => [
        `informers/${group}/interface.go`,
        "^\\t[vV]1(alpha|beta).*\\n|^func .* V1(alpha|beta).*\\n.*\\n}\\n",
      ]),
    ),
  },
};

const cloudDnsPackages = "acmedns|akamai|azuredns|clouddns|digitalocean|route53";

const prometheusExporter = "github.com/open-telemetry/opentelemetry-collector-contrib/exporter/prometheusexporter";

export const parts = {
  kubernetes,
  "control-plane": { ...controlPlane, directory: "kubernetes" },
  etcd,
  // A custom main package with only the plugins that clusters use.
  coredns: {
    module: "github.com/coredns/coredns",
    held: namedByKubeadm,
    binaries: { coredns: "quorum.dev/toolchain/coredns" },
    sources: ["main.go"],
  },
  // The previous minor version, with the images of its kubeadm: upgrade tests start with it.
  "kubernetes-previous": kubernetes,
  "control-plane-previous": { ...controlPlane, directory: "kubernetes-previous" },
  "etcd-previous": etcd,
  "coredns-previous": {
    module: "github.com/coredns/coredns",
    held: namedByKubeadm,
    binaries: { coredns: "github.com/coredns/coredns" },
  },
  // A custom main package with only the filesystem storage driver.
  registry: {
    module: "github.com/distribution/distribution/v3",
    binaries: { registry: "quorum.dev/toolchain/registry" },
    sources: ["main.go"],
    versionFlags: (version) => `-X github.com/distribution/distribution/v3/version.version=${version}`,
  },
  // A custom main package with only the modules that serve pages.
  caddy: {
    module: "github.com/caddyserver/caddy/v2",
    packages: ["caddy"],
    binaries: { caddy: "quorum.dev/toolchain/caddy" },
    sources: ["main.go"],
    versionFlags: (version) => `-X github.com/caddyserver/caddy/v2.CustomVersion=${version}`,
  },
  prometheus: {
    module: "github.com/prometheus/prometheus",
    binaries: {
      prometheus: "github.com/prometheus/prometheus/cmd/prometheus",
      promtool: "github.com/prometheus/prometheus/cmd/promtool",
    },
    versionFlags: (version) => `-X github.com/prometheus/common/version.Version=${prometheusRelease(version).slice(1)}`,
    // The release without cloud service discovery, which is half of the build, and without the OpenAPI description.
    tags: "remove_all_sd,enable_dns_sd,enable_kubernetes_sd",
    patches: [
      {
        module: "github.com/prometheus/prometheus",
        files: { "web/api/v1/openapi.go": "no-openapi.go.txt" },
        edits: Object.fromEntries(
          ["examples", "helpers", "paths", "schemas"].map((name) => [`web/api/v1/openapi_${name}.go`, skipped("v1")]),
        ),
      },
    ],
  },
  alertmanager: {
    module: "github.com/prometheus/alertmanager",
    held: "from 0.32 on its pages would have to be compiled from Elm",
    binaries: {
      alertmanager: "github.com/prometheus/alertmanager/cmd/alertmanager",
      amtool: "github.com/prometheus/alertmanager/cmd/amtool",
    },
    versionFlags: (version) => `-X github.com/prometheus/common/version.Version=${version.slice(1)}`,
  },
  "metrics-server": {
    module: "sigs.k8s.io/metrics-server",
    binaries: { "metrics-server": "sigs.k8s.io/metrics-server/cmd/metrics-server" },
    versionFlags: (version) => `-X k8s.io/client-go/pkg/version.gitVersion=${version}`,
    patches: [
      fewInformers,
      // A helper for tests, which imports the fake clients of all API groups: a third of the build.
      {
        module: "k8s.io/apiserver",
        files: {},
        edits: { "pkg/admission/plugin/policy/generic/policy_test_context.go": skipped("generic") },
      },
    ],
  },
  // The release with four changes. Packets reach it by an nftables target that more kernels support. It does not query the
  // container runtime. It removes its rules when a cluster stops it. And it updates its rules in place: if a table's
  // chains are deleted, the kernel drops every packet that waits for a verdict, which delays new connections by one second
  // and DNS queries by five each time a pod changes (https://github.com/kubernetes-sigs/kube-network-policies/issues/402).
  "kube-network-policies": {
    module: "sigs.k8s.io/kube-network-policies",
    binaries: { netpol: "sigs.k8s.io/kube-network-policies/cmd" },
    patches: [
      fewInformers,
      { module: "github.com/google/nftables", files: { "expr/queue.go": "queue-by-target.go.txt" } },
      {
        module: "sigs.k8s.io/kube-network-policies",
        files: { "pkg/networkpolicy/nri.go": "no-nri.go.txt", "pkg/networkpolicy/empty.go": "empty-table.go.txt" },
        edits: {
          "cmd/main.go": ["os.Interrupt, unix.SIGINT", "os.Interrupt, unix.SIGTERM"],
          "pkg/networkpolicy/controller.go": ["nft.DelTable(table)\n\tnft.AddTable(table)", "emptyTable(nft, table)"],
        },
      },
    ],
  },
  flannel: {
    module: "github.com/flannel-io/flannel",
    binaries: { flanneld: "github.com/flannel-io/flannel" },
    versionFlags: (version) => `-X github.com/flannel-io/flannel/pkg/version.Version=${version}`,
    // Without the backends for UDP, which needs cgo, and for Tencent's cloud.
    patches: [
      {
        module: "github.com/flannel-io/flannel",
        files: {},
        deletions: { "main.go": '^.*/backend/(udp|tencentvpc)"\\n' },
      },
    ],
  },
  "kube-state-metrics": {
    module: "k8s.io/kube-state-metrics/v2",
    binaries: { "kube-state-metrics": "k8s.io/kube-state-metrics/v2" },
    patches: [fewInformers],
    versionFlags: (version) => `-X github.com/prometheus/common/version.Version=${version}`,
  },
  "node-exporter": {
    module: "github.com/prometheus/node_exporter",
    binaries: { node_exporter: "github.com/prometheus/node_exporter" },
    versionFlags: (version) => `-X github.com/prometheus/common/version.Version=${version.slice(1)}`,
  },
  "blackbox-exporter": {
    module: "github.com/prometheus/blackbox_exporter",
    binaries: { blackbox_exporter: "github.com/prometheus/blackbox_exporter" },
    versionFlags: (version) => `-X github.com/prometheus/common/version.Version=${version.slice(1)}`,
  },
  "postgres-exporter": {
    module: "github.com/prometheus-community/postgres_exporter",
    binaries: { postgres_exporter: "github.com/prometheus-community/postgres_exporter/cmd/postgres_exporter" },
    versionFlags: (version) => `-X github.com/prometheus/common/version.Version=${version.slice(1)}`,
  },
  "redis-exporter": {
    module: "github.com/oliver006/redis_exporter",
    binaries: { redis_exporter: "github.com/oliver006/redis_exporter" },
    versionFlags: (version) => `-X main.BuildVersion=${version}`,
  },
  "local-path-provisioner": {
    module: "github.com/rancher/local-path-provisioner",
    binaries: { "local-path-provisioner": "github.com/rancher/local-path-provisioner" },
    patches: [fewInformers],
    versionFlags: (version) => `-X main.VERSION=${version}`,
  },
  traefik: {
    module: "github.com/traefik/traefik/v3",
    binaries: { traefik: "github.com/traefik/traefik/v3/cmd/traefik" },
    versionFlags: (version) => `-X github.com/traefik/traefik/v3/pkg/version.Version=${version.slice(1)}`,
    // The release without ACME DNS challenges, as no module proxy serves the libraries of several providers, and without the AWS ECS
    // provider. Its go.mod also uses a stub for one of its own packages that no proxy serves, and an older fork of go-http-auth.
    patches: [
      {
        module: "github.com/go-acme/lego/v5",
        files: { "providers/dns/zz_gen_dns_providers.go": "no-dns-providers.go.txt" },
      },
      {
        module: "github.com/traefik/traefik/v3",
        files: { "pkg/provider/ecs/ecs.go": "no-ecs.go.txt" },
        edits: { "pkg/provider/ecs/config.go": skipped("ecs"), "pkg/provider/ecs/label.go": skipped("ecs") },
      },
    ],
  },
  "oauth2-proxy": {
    module: "github.com/oauth2-proxy/oauth2-proxy/v7",
    binaries: { "oauth2-proxy": "github.com/oauth2-proxy/oauth2-proxy/v7" },
    versionFlags: (version) => `-X github.com/oauth2-proxy/oauth2-proxy/v7/pkg/version.VERSION=${version}`,
  },
  "victoria-logs": {
    module: "github.com/VictoriaMetrics/VictoriaLogs",
    binaries: { "victoria-logs": "github.com/VictoriaMetrics/VictoriaLogs/app/victoria-logs" },
    versionFlags: (version) =>
      `-X github.com/VictoriaMetrics/VictoriaMetrics/lib/buildinfo.Version=victoria-logs-${version}`,
  },
  // A custom main package with only the components that the collectors' configurations use.
  "opentelemetry-collector": {
    module: "go.opentelemetry.io/collector/otelcol",
    held: "the newest whose exporter for Zipkin and receiver of Kubernetes' events the module proxy has",
    binaries: { "otelcol-contrib": "quorum.dev/toolchain/opentelemetry-collector" },
    sources: ["main.go"],
    versionFlags: (version) => `-X main.version=${version.slice(1)}`,
    patches: [
      fewInformers,
      // Without Prometheus' server packages, of which this exporter uses one function.
      {
        module: prometheusExporter,
        files: { "internal/metadata/metric_type.go": "metric-type.go.txt" },
        edits: {
          "collector.go": [
            "github.com/prometheus/prometheus/storage/remote/otlptranslator/prometheusremotewrite",
            `${prometheusExporter}/internal/metadata`,
          ],
        },
      },
    ],
  },
  istiod: {
    module: "istio.io/istio",
    directory: "istio",
    binaries: { "pilot-discovery": "istio.io/istio/pilot/cmd/pilot-discovery" },
    tags: "vtprotobuf,disable_pgv",
    versionFlags: istioVersionFlags,
  },
  // With the release's build tags: without them, each sidecar's agent includes code that only istiod needs.
  "istio-agent": {
    module: "istio.io/istio",
    directory: "istio",
    binaries: {
      "pilot-agent": "istio.io/istio/pilot/cmd/pilot-agent",
      "install-cni": "istio.io/istio/cni/cmd/install-cni",
      "istio-cni": "istio.io/istio/cni/cmd/istio-cni",
    },
    tags: "agent,disable_pgv,grpcnotrace,retrynotrace",
    versionFlags: istioVersionFlags,
  },
  istioctl: {
    module: "istio.io/istio",
    directory: "istio",
    binaries: { istioctl: "istio.io/istio/istioctl/cmd/istioctl" },
    tags: "vtprotobuf,disable_pgv",
    versionFlags: istioVersionFlags,
  },
  actionlint: {
    module: "github.com/rhysd/actionlint",
    packages: ["actionlint"],
    binaries: { actionlint: "github.com/rhysd/actionlint/cmd/actionlint" },
    versionFlags: (version) => `-X github.com/rhysd/actionlint.version=${version.slice(1)}`,
  },
  gitleaks: {
    module: "github.com/zricethezav/gitleaks/v8",
    binaries: { gitleaks: "github.com/zricethezav/gitleaks/v8" },
    versionFlags: (version) => `-X github.com/zricethezav/gitleaks/v8/version.Version=${version.slice(1)}`,
  },
  // Only for tests of GitOps.
  "kustomize-controller": {
    module: "github.com/fluxcd/kustomize-controller",
    binaries: { "kustomize-controller": "github.com/fluxcd/kustomize-controller" },
  },
  // Only for tests of docs/apps/cloudnative-pg.md.
  "cloudnative-pg": {
    module: "github.com/cloudnative-pg/cloudnative-pg",
    held: "the release of its Barman Cloud plugin is built against 1.30",
    binaries: {
      "cloudnative-pg": "github.com/cloudnative-pg/cloudnative-pg/cmd/manager",
      "plugin-barman-cloud": "github.com/cloudnative-pg/plugin-barman-cloud/cmd/manager",
    },
  },
  kubeconform: {
    module: "github.com/yannh/kubeconform",
    binaries: { kubeconform: "github.com/yannh/kubeconform/cmd/kubeconform" },
  },
  cyclonus: {
    module: "github.com/mattfenwick/cyclonus",
    binaries: { cyclonus: "github.com/mattfenwick/cyclonus/cmd/cyclonus" },
    versionFlags: (version) => `-X github.com/mattfenwick/cyclonus/pkg/cli.version=${version}`,
  },
  "kube-score": {
    module: "github.com/zegl/kube-score",
    binaries: { "kube-score": "github.com/zegl/kube-score/cmd/kube-score" },
    versionFlags: (version) => `-X main.version=${version}`,
    // For those libraries: they no longer have two old API versions (renders have none), and labels have an additional method.
    patches: [
      {
        module: "github.com/zegl/kube-score",
        files: {},
        edits: {
          ...Object.fromEntries(
            ["parser/parse.go", "parser/internal/hpa.go"].map((file) => [
              file,
              [
                'autoscalingv2beta1 "k8s.io/api/autoscaling/v2beta1"\n\tautoscalingv2beta2 "k8s.io/api/autoscaling/v2beta2"',
                'autoscalingv2beta1 "k8s.io/api/autoscaling/v2"\n\tautoscalingv2beta2 "k8s.io/api/autoscaling/v2"',
              ],
            ]),
          ),
          "score/internal/labelselector.go": [
            "func (l MapLabels) Get(key string) string {",
            "func (l MapLabels) Lookup(key string) (string, bool) {\n\tvalue, ok := l[key]\n\treturn value, ok\n}\n\nfunc (l MapLabels) Get(key string) string {",
          ],
        },
      },
    ],
  },
  // Simulated nodes, to measure the resource usage of a large cluster.
  kwok: {
    module: "sigs.k8s.io/kwok",
    binaries: { kwok: "sigs.k8s.io/kwok/cmd/kwok" },
  },
  // An object store for tests.
  versitygw: {
    module: "github.com/versity/versitygw",
    binaries: { versitygw: "github.com/versity/versitygw/cmd/versitygw" },
    versionFlags: (version) => `-X main.Version=${version}`,
  },
  // The release's own main packages are in modules that no
  // proxy serves, so these are custom ones; the DNS providers that need a cloud's library are omitted.
  "cert-manager": {
    module: "github.com/cert-manager/cert-manager",
    binaries: Object.fromEntries(
      certManagerPrograms.map((name) => [name, `github.com/cert-manager/cert-manager/quorum/${name}`]),
    ),
    sources: certManagerPrograms.map((name) => `${name}/main.go`),
    patches: [
      {
        module: "github.com/cert-manager/cert-manager",
        files: { "pkg/controller/globals/small-libraries.go": "small-libraries.go.txt" },
        deletions: {
          "pkg/issuer/acme/dns/dns.go": [
            `^\\t"(strings|.*/dns/(${cloudDnsPackages}))"\\n`,
            // The fields of the providers' constructors, and their values.
            `^\\t\\w+ +func\\(.*\\*(${cloudDnsPackages})\\.DNSProvider, error\\)\\n`,
            `^\\t\\t\\t(${cloudDnsPackages})\\.New.*\\n`,
            "^\\tcanUseAmbientCredentials := .*\\n(?=\\n\\tproviderConfig)",
            "^\\tcase providerConfig\\.(?!Cloudflare)\\w+ != nil:\\n(\\t\\t.*\\n|\\n)+",
          ].join("|"),
        },
        edits: {
          "pkg/controller/controller.go": [
            '"k8s.io/apiserver/pkg/registry/generic/registry"',
            '"github.com/cert-manager/cert-manager/pkg/controller/globals"',
          ],
          "pkg/controller/acmechallenges/sync.go": [
            '"github.com/Azure/azure-sdk-for-go/sdk/azcore"\n\t"github.com/Azure/azure-sdk-for-go/sdk/azidentity"\n\tawshttp "github.com/aws/aws-sdk-go-v2/aws/transport/http"\n\t"github.com/digitalocean/godo"',
            ["azcore", "azidentity", "awshttp", "godo"]
              .map((name) => `${name} "github.com/cert-manager/cert-manager/pkg/controller/globals"`)
              .join("\n\t"),
          ],
        },
      },
    ],
  },
  // Only for the test of a cluster that has its own Prometheus.
  "prometheus-operator": {
    module: "github.com/prometheus-operator/prometheus-operator",
    binaries: {
      operator: "github.com/prometheus-operator/prometheus-operator/cmd/operator",
      "prometheus-config-reloader": "github.com/prometheus-operator/prometheus-operator/cmd/prometheus-config-reloader",
    },
  },
  // What test servers download in place of the release's archive.
  containerd: {
    module: "github.com/containerd/containerd/v2",
    held: "hosts get a release with long-term support; change containerdVersion with it",
    binaries: Object.fromEntries(
      ["containerd", "containerd-shim-runc-v2", "ctr"].map((name) => [
        name,
        `github.com/containerd/containerd/v2/cmd/${name}`,
      ]),
    ),
    tags: "no_devmapper,no_tracing,no_zfs,urfave_cli_no_docs",
    versionFlags: (version) => `-X github.com/containerd/containerd/v2/version.Version=${version}`,
  },
  // The same for runc's release, which is also linked statically.
  runc: {
    module: "github.com/opencontainers/runc",
    held: "hosts get this release; change runcVersion with it",
    binaries: { runc: "github.com/opencontainers/runc" },
    tags: "seccomp,urfave_cli_no_docs,netgo,osusergo",
    usesCgo: true,
    versionFlags: () => "-linkmode external -extldflags -static",
  },
  // An ACME server for tests.
  pebble: {
    module: "github.com/letsencrypt/pebble/v2",
    binaries: {
      pebble: "github.com/letsencrypt/pebble/v2/cmd/pebble",
      "pebble-challtestsrv": "github.com/letsencrypt/pebble/v2/cmd/pebble-challtestsrv",
    },
  },
  // The Pulumi CLI, without its language hosts and providers.
  pulumi: {
    module: "github.com/pulumi/pulumi/pkg/v3",
    binaries: { pulumi: "github.com/pulumi/pulumi/pkg/v3/cmd/pulumi" },
    versionFlags: (version) => `-X github.com/pulumi/pulumi/sdk/v3/go/common/version.Version=${version}`,
  },
  // Pulumi's Kubernetes provider, for the soak tests. Its module lacks the compacted copies of the two files that it embeds.
  "pulumi-kubernetes": {
    module: kubernetesProvider,
    held: "it is the newest commit that the Go proxy serves; the provider's tags do not name its module",
    binaries: { "pulumi-resource-kubernetes": `${kubernetesProvider}/cmd/pulumi-resource-kubernetes` },
    versionFlags: () => `-X ${kubernetesProvider}/pkg/version.Version=v4.24.1`,
    unoptimized: "github.com/pulumi/pulumi-kubernetes/sdk/v4/...",
    patches: [
      {
        module: kubernetesProvider,
        files: {},
        deletions: { "cmd/pulumi-resource-kubernetes/main.go": "-embed(?=\\.json)" },
      },
    ],
  },
  helm: {
    module: "helm.sh/helm/v3",
    binaries: { helm: "helm.sh/helm/v3/cmd/helm" },
    versionFlags: (version) => `-X helm.sh/helm/v3/internal/version.version=${version}`,
  },
} satisfies Record<string, ToolchainPart>;

export type ToolchainPartName = keyof typeof parts;

/** The components that have conda-forge's version if the hosts run its Kubernetes. */
export const packagedParts = ["kubernetes", "control-plane", "caddy"] as const satisfies readonly ToolchainPartName[];

export const isPackaged = (name: ToolchainPartName, packaged = runsPackaged()): boolean =>
  packaged && (packagedParts as readonly string[]).includes(name);

/**
 * Directory of the component's go.mod.
 *
 * @param packaged whether Kubernetes is conda-forge's. @default as on this checkout's hosts
 */
export const partDirectory = (name: ToolchainPartName, packaged = runsPackaged()) => {
  const { directory = name }: ToolchainPart = parts[name];
  return join(packageRoot, "src/local/toolchain", isPackaged(name, packaged) ? "packaged" : directory);
};

/** The component's version, read from its go.mod. */
export function partVersion(name: ToolchainPartName, packaged = runsPackaged()): string {
  const { module } = parts[name];
  const directory = partDirectory(name, packaged);
  const text = readFileSync(join(directory, "go.mod"), "utf8");
  const version = text.match(new RegExp(`^(?:require )?\\s*${module.replaceAll(".", "\\.")} (v\\S+)`, "m"))?.[1];
  if (version === undefined)
    throw new Error(`${directory}/go.mod has no requirement of ${module}; add it with its version`);
  return version;
}
