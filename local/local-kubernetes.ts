import { catalogRelease, controlPlaneImages, type ImageCatalog } from "../plan/images/index.ts";
import { imageCatalog } from "../config/catalog.ts";
import type { Config } from "../config/parse.ts";
import { mapValues } from "../plan/texts/index.ts";
import { partVersion, runsPackaged } from "./toolchain/index.ts";

/** The Kubernetes version of this checkout's hosts, without the leading v. */
export const localRelease = (packaged?: boolean): string => partVersion("kubernetes", packaged).slice(1);

/** The version as a line for users, with how to get a different one. */
export function releaseLine(): string {
  const line = `local hosts run Kubernetes ${localRelease()}`;
  if (!runsPackaged()) return line;
  return `${line} from conda-forge, which is no longer updated; to compile ${catalogRelease(imageCatalog()) ?? "the shipped version"} instead: npm run local -- reset, then npm start -- --compile`;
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

/** A stack on local hosts uses their Kubernetes version; etcd and CoreDNS always have the shipped versions. */
export function onLocalRelease(config: Config, packaged = runsPackaged()): Config {
  const { controlPlane } = config;
  if (controlPlane.mode !== "kubeadm" || !controlPlane.local || !packaged) return config;
  const catalog = localCatalog(packaged);
  const imageTags = { etcd: catalog["etcd"]?.tag, coredns: catalog["coredns"]?.tag };
  const released = { ...controlPlane, kubernetesVersion: localRelease(packaged), imageTags };
  return { ...config, images: { ...config.images, catalog }, controlPlane: released };
}
