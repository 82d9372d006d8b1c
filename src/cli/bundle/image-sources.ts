import { hostStepImages } from "../../plan/control-plane/index.ts";
import {
  catalogRelease,
  controlPlaneImages,
  imageReference,
  repositoryOf,
  ownRepository,
} from "../../plan/images/index.ts";
import { namedImages } from "../../plan/features/index.ts";
import type { Config } from "../../config/parse.ts";
import { compareText } from "../../plan/util/index.ts";
import type { ImageToBundle } from "./bundled-images.ts";
import { type BundledReference, siteRegistry } from "./image-references.ts";

/** A registry's host and the path within it. */
function location(repository: string): { host: string; path: string } {
  const slash = repository.indexOf("/");
  return slash < 0
    ? { host: repository, path: "" }
    : { host: repository.slice(0, slash), path: repository.slice(slash + 1) };
}

const joined = (...parts: readonly string[]) => parts.filter((part) => part !== "").join("/");

/**
 * Images of the hosts themselves: kubeadm and the kubelet pull them, and no manifest refers to them.
 *
 * @throws if the catalog is for another release: only a release's kubeadm knows its etcd, CoreDNS and pause versions
 */
function hostImages({ controlPlane, images }: Config): BundledReference[] {
  if (controlPlane.mode !== "kubeadm") return [];
  const [requested, known] = [controlPlane.kubernetesVersion, catalogRelease(images.catalog)];
  if (requested !== known)
    throw new Error(
      `quorum:controlPlane.kubernetesVersion is ${requested}, but data/images.yaml has the control plane images of ${known ?? "none"}; add those that "kubeadm config images list" of ${requested} prints, or set it to ${known ?? "an existing one"}`,
    );
  return [...controlPlaneImages, ...hostStepImages(controlPlane)].map((name) => {
    const reference = imageReference(images.catalog, name, siteRegistry);
    const [named = "", digest] = reference.split("@");
    const repository = repositoryOf(named).slice(siteRegistry.length + 1);
    return { named, repository, tag: named.slice(siteRegistry.length + repository.length + 2), digest };
  });
}

/** First path segment of first-party images, regardless of what a fork of this project is called. */
const ownDirectory = "quorum";

/**
 * The source of each image of the manifests and hosts: the stack's registry for first-party images, else its mirror or the upstream
 * registry.
 *
 * @throws if the control plane's images are unknown
 */
export function requiredImages(config: Config, manifests: readonly BundledReference[]): ImageToBundle[] {
  const { images } = config;
  const named = namedImages(config, { ...images, builds: Object.keys(images.builds) });
  const hosts = new Map(
    [
      ...Object.values(images.catalog).map(({ image }) => image),
      ...named.map(({ upstream }) => repositoryOf(upstream)),
    ].map((repository) => [location(repository).path, location(repository).host] as const),
  );
  const builds = new Set(Object.keys(images.builds).map((name) => `${ownDirectory}/${name}`));
  const all = new Map(
    [...manifests, ...hostImages(config)].map((item) => [`${item.named}@${item.digest ?? ""}`, item] as const),
  );
  return [...all.values()]
    .map((item): ImageToBundle => {
      if (builds.has(item.repository))
        return { ...item, ...sourceIn(ownRepository(images.registry), item.repository.slice(ownDirectory.length + 1)) };
      const host = hosts.get(item.repository);
      if (host === location(images.registry).host || images.mirror === undefined)
        return { ...item, host: host ?? location(images.registry).host, from: item.repository };
      return { ...item, ...sourceIn(images.mirror, item.repository) };
    })
    .sort((a, b) => compareText(a.named, b.named));
}

export function sourceIn(registry: string, repository: string): { host: string; from: string } {
  const { host, path } = location(registry);
  return { host, from: joined(path, repository) };
}
