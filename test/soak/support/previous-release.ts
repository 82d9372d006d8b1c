import type { ImageCatalog } from "../../../src/plan/images/index.ts";
import { imageCatalog } from "../../../src/config/parse.ts";
import { mapValues } from "../../../src/plan/util/index.ts";
import { ensureImages } from "../../../src/local/local-images.ts";
import { binaryPath, ensurePart, partVersion } from "../../../src/local/toolchain/index.ts";

/** The Kubernetes minor version before that of local hosts, with the etcd and CoreDNS that its kubeadm uses. */
export const previousVersion = partVersion("kubernetes-previous").slice(1);

const kubernetes = ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy"];

/** The previous release's images, under the same names as the current release's. */
function previousCatalog(): ImageCatalog {
  const catalog = imageCatalog();
  const tags: Readonly<Record<string, string>> = {
    ...Object.fromEntries(kubernetes.map((name) => [name, partVersion("kubernetes-previous")])),
    etcd: `${partVersion("etcd-previous").slice(1)}-0`,
    coredns: partVersion("coredns-previous"),
  };
  return mapValues(tags, (tag, name) => ({ image: catalog[name]?.image ?? "", tag, recipe: `${name}-previous` }));
}

/** Adds the previous release to the local registry and the cache: hosts of upgrade tests start with it. */
export async function ensurePrevious(log: (line: string) => void): Promise<void> {
  await ensurePart("kubernetes-previous", log);
  const catalog = previousCatalog();
  await ensureImages(Object.keys(catalog), log, catalog);
}

/** A release's binaries for a host: their names and local paths. */
export const releasePrograms = (part: "kubernetes" | "kubernetes-previous"): [string, string][] =>
  ["kubeadm", "kubelet", "kubectl"].map((name) => [name, binaryPath(part, name)]);
