import { catalogRelease, controlPlaneImages, type ImageCatalog, imageReference } from "../plan/images/index.ts";
import { imageCatalog } from "../config/catalog.ts";
import type { Config } from "../config/parse.ts";
import { mapValues } from "../plan/util/index.ts";
import { registryPort } from "./local-registry.ts";
import { partVersion, runsPackaged } from "./toolchain/index.ts";

/** The Kubernetes version of this checkout's hosts, without the leading v. */
export const localRelease = (packaged?: boolean): string => partVersion("kubernetes", packaged).slice(1);

/** The version as a line for users, with how to get a different one. */
export function releaseLine(): string {
  const line = `local hosts run Kubernetes ${localRelease()}`;
  if (!runsPackaged()) return line;
  return `${line} from conda-forge, which is no longer updated; to compile ${catalogRelease(imageCatalog()) ?? "the shipped version"} instead: npx quorum local reset, which deletes all volumes, then npx quorum start --compile`;
}

/** Version of the pause image that kubeadm of conda-forge's release uses. */
const packagedPause = "3.10.1";

/** data/images.yaml for the local registry: the images of the control plane and Caddy have the version that the hosts run. */
export function localCatalog(packaged = runsPackaged()): ImageCatalog {
  const catalog = imageCatalog();
  if (!packaged) return catalog;
  const ofRelease = controlPlaneImages.filter((name) => name.startsWith("kube-"));
  const tags: Readonly<Record<string, string>> = {
    ...Object.fromEntries(ofRelease.map((name) => [name, `v${localRelease(packaged)}`])),
    pause: packagedPause,
    caddy: partVersion("caddy", packaged).slice(1),
  };
  return mapValues(catalog, (entry, name) => ({ ...entry, tag: tags[name] ?? entry.tag }));
}

/**
 * A stack on local hosts uses their Kubernetes version; etcd and CoreDNS always have the shipped versions. A stack that uses the local
 * registry as its mirror gets the images that it has.
 */
export function onLocalRelease(config: Config, packaged = runsPackaged()): Config {
  const { controlPlane } = config;
  const isLocal = controlPlane.mode === "kubeadm" && controlPlane.local;
  if (!packaged || !(isLocal || config.images.mirror === `localhost:${registryPort}`)) return config;
  const here = localCatalog(packaged);
  const catalog = mapValues(
    config.images.catalog,
    (entry, name) => ((isLocal || name === "caddy") && here[name]) || entry,
  );
  const images = withCatalog(config.images, catalog);
  if (!isLocal) return { ...config, images };
  const imageTags = { etcd: catalog["etcd"]?.tag, coredns: catalog["coredns"]?.tag };
  const released = { ...controlPlane, kubernetesVersion: localRelease(packaged), imageTags };
  return { ...config, images, controlPlane: released };
}

/** The settings with another catalog, also in the builds that take a base image from it. */
function withCatalog(images: Config["images"], catalog: ImageCatalog): Config["images"] {
  const server = (of: ImageCatalog) => imageReference(of, "caddy", images.mirror);
  const builds = mapValues(images.builds, (build) => ({
    ...build,
    args: mapValues(build.args, (value) => (value === server(images.catalog) ? server(catalog) : value)),
  }));
  return { ...images, catalog, builds };
}
