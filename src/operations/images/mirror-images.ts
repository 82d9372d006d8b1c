import { etcdJobImages } from "../../plan/control-plane/etcd-jobs/index.ts";
import { mapValues, withoutKeys } from "../../plan/util/index.ts";
import { namedImages, requiredImages } from "../../plan/features/index.ts";
import {
  type CatalogImage,
  catalogRelease,
  controlPlaneImages,
  type ImageCatalog,
  imageReference,
} from "../../plan/images/index.ts";
import type { Config } from "../../config/parse.ts";
import { machinePlatform } from "../../roots/platform.ts";
import { registryRuns } from "../../local/cluster-project.ts";
import { LocalImageSources } from "../../local/image-sources.ts";
import type { Stack } from "../../engine/stack-file/load-stack.ts";
import { withObjects } from "../../engine/stack-file/with-objects.ts";
import { copyToMirror, type ImageToPull } from "../../oci/mirror.ts";
import type { RegistryCredentials } from "../../oci/credentials.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import { registryPort, storeIndex, usesLocalRegistry } from "../../local/local-registry.ts";
import type { Run } from "../stack/run.ts";

/**
 * Copies the workloads' images to the registry that the cluster pulls from; with a mirror, also those of the stack's own components.
 *
 * @throws if an image is unavailable, as its pods could never start
 */
export async function mirrorImages({ stack, log }: Run): Promise<void> {
  // Load the stack as it is deployed: on another cluster, a stack for local hosts does not use the local mirror.
  const config = stack.onThisMachine().config({ secrets: "available" });
  const local = usesLocalRegistry(config);
  const { registry, mirror, archives, builds } = config.images;
  const desired: ImageToPull[] = [
    ...namedImages(await withObjects(config), { ...config.images, builds: Object.keys(builds) }),
    ...(local || mirror === undefined ? [] : ownParts(config, log)),
  ];
  if (desired.length === 0) return;
  const problems = await copyToMirror(desired, {
    ours: [registry, ...(mirror === undefined ? [] : [mirror])],
    here: new LocalImageSources(archives),
    credentials: (host) => credentialsFor(host, config),
    platforms: local ? [machinePlatform] : mirror === undefined ? undefined : await nodePlatforms(stack),
    indexStores: registryRuns() ? { [`localhost:${registryPort}`]: storeIndex } : undefined,
    log,
  });
  if (problems.length > 0) throw new Error(problems.join("\n"));
}

/** The images in data/images.yaml, whose path on a mirror is derived from their upstream location. */
export function ownParts(config: Config, log: Run["log"]): ImageToPull[] {
  const { mirror } = config.images;
  const catalog = catalogOfHosts(config, log);
  return requiredImages(config)
    .filter((name) => name in catalog && !config.images.unavailable.includes(name))
    .map((name) => {
      const { image, tag } = catalog[name] as CatalogImage;
      return { written: name, upstream: `${image}:${tag}`, reference: imageReference(catalog, name, mirror) };
    });
}

/** The catalog for the stack's version of Kubernetes. Only the kubeadm of another version knows its etcd, CoreDNS and pause. */
function catalogOfHosts(config: Config, log: Run["log"]): ImageCatalog {
  const { controlPlane } = config;
  const { catalog, mirror } = config.images;
  if (controlPlane.mode !== "kubeadm" || controlPlane.kubernetesVersion === catalogRelease(catalog)) return catalog;
  const tag = `v${controlPlane.kubernetesVersion}`;
  if (mirror !== undefined)
    log(
      `${mirror} also needs the etcd, CoreDNS and pause that "kubeadm config images list" of ${tag} prints; quorum does not copy them`,
    );
  const ofPods = [...etcdJobImages(controlPlane), ...requiredImages({ ...config, controlPlane: { mode: "existing" } })];
  const ofRelease: readonly string[] = controlPlaneImages.filter((name) => name.startsWith("kube-"));
  const unknown = controlPlaneImages.filter((name) => !ofRelease.includes(name) && !ofPods.includes(name));
  return mapValues(withoutKeys(catalog, ...unknown), (entry, name) =>
    ofRelease.includes(name) ? { ...entry, tag } : entry,
  );
}

/** Credentials of the stack for a registry; undefined if they are not set, or not known here. */
export function credentialsFor(host: string, { images }: Config): RegistryCredentials | undefined {
  const [build] = Object.values(images.builds).flatMap(({ credentials }) => credentials ?? []);
  const given = images.registry.split("/")[0] === host ? (build ?? images.pull[host]) : images.pull[host];
  return given?.password.startsWith("unset:") === true ? undefined : given;
}

interface NodeInfo {
  readonly operatingSystem?: string;
  readonly architecture?: string;
}

/** The platforms of the cluster's nodes; undefined if unknown, as before the cluster exists. */
async function nodePlatforms(stack: Stack): Promise<string[] | undefined> {
  try {
    const { kubectl } = await openStackCluster(stack);
    const nodes = await kubectl.list<{ status?: { nodeInfo?: NodeInfo } }>("nodes", {}, { timeoutSeconds: 10 });
    const platformOf = ({ operatingSystem = "", architecture = "" }: NodeInfo = {}) =>
      `${operatingSystem}/${architecture}`;
    const platforms = [...new Set(nodes.map(({ status }) => platformOf(status?.nodeInfo)))];
    return platforms.length === 0 ? undefined : platforms;
  } catch {
    return undefined;
  }
}
