import { existsSync, readFileSync } from "node:fs";
import { imageCatalog } from "../../../../src/config/parse.ts";
import { localRelease } from "../../../../src/local/local-kubernetes.ts";
import { runsPackaged, type ToolchainPartName } from "../../../../src/local/toolchain/index.ts";
import { file } from "./internet.ts";

// A difference from a user's server can hide an outage, so add none to make a test pass. `prod-stack.ts` also adapts Pulumi.prod.yaml.

/** The keys that the tests set in the file that `init` wrote. */
export const stackDifferences = (): Record<string, unknown> => ({
  // Pebble takes the place of Let's Encrypt.
  "ingress/acme/server": "https://acme.example.com:14000/dir",
  "ingress/acme/caCertificate": readFileSync(file("site.crt"), "utf8"),
  // A server shares this machine's kernel. It must not resize the table of connections, and has no kernel configuration to verify.
  "controlPlane/kubeProxy/conntrack/maxPerCore": 0,
  "controlPlane/ignorePreflightErrors": ["SystemVerification"],
  // That kernel may have cgroup v1.
  ...(!existsSync("/sys/fs/cgroup/cgroup.controllers") && { "controlPlane/kubelet/failCgroupV1": false }),
  // CI does not compile Kubernetes and Caddy, but takes conda-forge's older ones. etcd and CoreDNS stay the shipped ones.
  ...(runsPackaged() && { "controlPlane/kubernetesVersion": localRelease() }),
  // The local copy or build of an image does not have the digest that a release pins, and a mirror is asked by tag.
  ...(Object.values(imageCatalog()).some(({ digest }) => digest) && { "images/mirror": "registry.example.com" }),
});

/** With backups: no public CA has signed the certificate of the tests' S3 store. */
export const backupDifferences = () => ({ "backup/caCertificate": readFileSync(file("site.crt"), "utf8") });

const buildTime = "to shorten the build";
const fewInformers = `It lacks the informers of API groups that it does not watch, ${buildTime}.`;

/**
 * How a program differs from its release where its image cannot be pulled, and why. `src/local/toolchain/parts.ts` has the patches, and
 * `recipeTag` in `data/images.yaml` the builds of another version.
 */
export const programDifferences: Partial<Record<ToolchainPartName, string>> = {
  "kube-network-policies":
    "It queues packets by an older nftables target, which more kernels have. It does not ask the container runtime for pods, and " +
    "removes its rules on SIGTERM. It updates its rules in place, as the release delays new connections whenever a pod changes: " +
    `the tests do not see that delay. ${fewInformers}`,
  traefik: "It lacks DNS challenges and the ECS provider, as no module proxy serves all of their libraries.",
  "cert-manager": `It has custom main packages, as no module proxy serves its own. Of the DNS providers it has only RFC 2136 and Cloudflare, ${buildTime}.`,
  coredns: `It has only the plugins that clusters use, ${buildTime}.`,
  registry: `It has only the storage driver for files, ${buildTime}.`,
  caddy: `It has only the modules that serve the dashboards, ${buildTime}.`,
  prometheus: `It lacks the discovery of clouds and the OpenAPI description, ${buildTime}.`,
  "opentelemetry-collector": `It has only the components that quorum configures. ${fewInformers}`,
  "metrics-server": fewInformers,
  "kube-state-metrics": fewInformers,
  "local-path-provisioner": fewInformers,
  flannel: "It lacks the backends for UDP, which needs cgo, and for Tencent's cloud.",
  "pulumi-kubernetes": "It embeds its full schema, as its module lacks the compacted copy.",
  "kube-score": "It is adapted to the libraries of the shipped Kubernetes, so that they are compiled only once.",
};
