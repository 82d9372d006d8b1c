import { tmpdir } from "node:os";
import { join } from "node:path";
import { tagBases } from "../../../../src/local/build-bases.ts";
import { debianLayer } from "../../../../src/local/debian-layer.ts";
import { putFile, recipes, shared } from "../../../../src/local/image-recipes.ts";
import { archiveOf, ensureImages, localImageLocation } from "../../../../src/local/local-images.ts";
import { registryPort } from "../../../../src/local/local-registry.ts";
import { runsPackaged } from "../../../../src/local/toolchain/index.ts";
import { createLayer, putImage } from "../../../../src/oci/build-image.ts";
import { Repository } from "../../../../src/oci/repository.ts";
import { certManagerPrograms } from "../../../../src/plan/enums/index.ts";
import { controlPlaneImages } from "../../../../src/plan/images/index.ts";
import { machinePlatform } from "../../../../src/roots/platform.ts";
import { inTemporaryDirectory } from "../../../../src/system/files.ts";
import { packagedTraefik, packagedTraefikVersion } from "../../../support/packaged-traefik.ts";
import { ensureCondaImages } from "../official-images/conda-images.ts";

/** The images of `data/images.yaml` that the stack from `init --host` needs, with a database and its backups. */
export const serverImages = (): string[] => [
  ...controlPlaneImages,
  ...["kube-network-policies", "local-path-provisioner", "metrics-server", "busybox", "node", "registry", "restic"],
  ...["prometheus", "alertmanager", "kube-state-metrics", "node-exporter", "blackbox-exporter", "postgres-exporter"],
  ...["opentelemetry-collector", "victoria-logs", "caddy"],
  ...certManagerPrograms.map((name) => `cert-manager-${name}`),
  ...(runsPackaged() ? [] : ["traefik"]),
];

const traefikTag = `packaged-${packagedTraefikVersion}`;

/** Puts all images of that stack into the local registry, from which `Internet` serves them. */
export async function provideServerImages(): Promise<void> {
  await Promise.all([ensureCondaImages(["postgres:18"], console.log), ensureImages(serverImages(), console.log)]);
  await tagBases();
  if (runsPackaged()) await ensurePackagedTraefik();
}

async function ensurePackagedTraefik(): Promise<void> {
  const repository = new Repository(`127.0.0.1:${registryPort}`, "library/traefik");
  if ((await repository.find(traefikTag)).state === "found") return;
  await inTemporaryDirectory(join(tmpdir(), "quorum-image-"), async (work) => {
    putFile(join(work, "image"), "/usr/local/bin/traefik", await packagedTraefik());
    // This build needs the C library's loader.
    const base = await debianLayer(shared, console.log);
    const layers = [base, await createLayer(archiveOf(join(work, "image")), join(work, "layer.tar.gz"))];
    const settings = recipes["traefik"]?.settings ?? {};
    await putImage(repository, { layers, settings, platform: machinePlatform, tags: [traefikTag] });
  });
}

/** The path of a request in the local registry. With conda-forge's Kubernetes, four images have other tags there. */
export function localPath(path: string): string {
  const [, repository] = /^\/v2\/(.+)\/manifests\/[\w.-]+$/.exec(path) ?? [];
  if (repository === undefined || !runsPackaged()) return path;
  const standIn = ["etcd", "coredns", "caddy"]
    .map((name) => localImageLocation(name))
    .find((image) => image.repository === repository);
  const tag = repository === "library/traefik" ? traefikTag : standIn?.tag;
  return tag === undefined ? path : `/v2/${repository}/manifests/${tag}`;
}
