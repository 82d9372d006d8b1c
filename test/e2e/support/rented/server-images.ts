import { tagBases } from "../../../../src/local/build-bases.ts";
import { ensureImages, localImageLocation } from "../../../../src/local/local-images.ts";
import { runsPackaged } from "../../../../src/local/toolchain/index.ts";
import { certManagerPrograms } from "../../../../src/plan/enums/index.ts";
import { controlPlaneImages } from "../../../../src/plan/images/index.ts";
import { ensureCondaImages } from "../official-images/conda-images.ts";

/** The images of `data/images.yaml` that the stack from `init --host` needs, with a database and its backups. */
export const serverImages = (): string[] => [
  ...controlPlaneImages,
  ...["kube-network-policies", "local-path-provisioner", "metrics-server", "busybox", "node", "registry", "restic"],
  ...["prometheus", "alertmanager", "kube-state-metrics", "node-exporter", "blackbox-exporter", "postgres-exporter"],
  ...["opentelemetry-collector", "victoria-logs", "caddy"],
  ...certManagerPrograms.map((name) => `cert-manager-${name}`),
  // conda-forge's Traefik is older than 3.7.6, so it does not notice that a pod drains, and requests fail during a rollout.
  "traefik",
];

/** Puts all images of that stack into the local registry, from which `Internet` serves them. */
export async function provideServerImages(): Promise<void> {
  await Promise.all([ensureCondaImages(["postgres:18"], console.log), ensureImages(serverImages(), console.log)]);
  await tagBases();
}

/** The path of a request in the local registry. With conda-forge's Kubernetes, three images have other tags there. */
export function localPath(path: string): string {
  const [, repository] = /^\/v2\/(.+)\/manifests\/[\w.-]+$/.exec(path) ?? [];
  if (repository === undefined || !runsPackaged()) return path;
  const standIn = ["etcd", "coredns", "caddy"]
    .map((name) => localImageLocation(name))
    .find((image) => image.repository === repository);
  return standIn === undefined ? path : `/v2/${repository}/manifests/${standIn.tag}`;
}
