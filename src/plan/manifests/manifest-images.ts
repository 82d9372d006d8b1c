import { buildNamed, type ImageContext, repositoryOf, thirdPartyImage } from "../images/index.ts";
import { type ManifestSources, type Container, objectsOf, type PodTemplate, withContainers } from "../calls/index.ts";
import { pullSecretName } from "../platform/index.ts";
import { stringsIn } from "../util/index.ts";
import { accountOf } from "./tokens.ts";
import { instanceImages } from "./postgres-clusters.ts";

/** The images of pods, those of volumes included. */
export function imagesOfPods({ spec = {} }: PodTemplate): string[] {
  const { containers = [], initContainers = [], volumes = [] } = spec;
  return [
    ...[...containers, ...initContainers].flatMap(({ image }) => image ?? []),
    ...volumes.flatMap((volume) => imageOfVolume(volume)?.reference ?? []),
  ];
}

/** A fully qualified image reference, with its tag or digest, inside a longer string. */
const fullReference =
  /(?<![\w./:@-])[a-z0-9][a-z0-9.-]*\.[a-z]{2,}(?::\d+)?(?:\/[a-z0-9._-]+)+(?::\w[\w.-]*|@sha256:[0-9a-f]{64})/g;

/**
 * Repositories of images that operators run: their environment, arguments and custom resources specify them, and no pod template does.
 */
export function mentionedRepositories(sources: ManifestSources): string[] {
  const objects = Object.values(sources).flatMap(objectsOf);
  const strings = objects
    .filter(({ kind }) => kind !== "CustomResourceDefinition")
    .flatMap((object) => stringsIn(object));
  const texts = [...strings.map(({ text }) => text), ...instanceImages(sources)];
  return [...new Set(texts.flatMap((text) => text.match(fullReference) ?? []).map(repositoryOf))].sort();
}

/** Pods whose images are resolved to full references, or to the mirror, like those of services. Builds keep their names until they are built. */
export function withResolvedImages(pods: PodTemplate, imageContext: ImageContext): PodTemplate {
  const volumes = pods.spec?.volumes;
  const placed = (item: Container) =>
    item.image === undefined ? item : { ...item, image: resolveImage(item.image, imageContext) };
  const mounted = (volume: Volume) => {
    const image = imageOfVolume(volume);
    return image?.reference === undefined
      ? volume
      : { ...volume, image: { ...image, reference: resolveImage(image.reference, imageContext) } };
  };
  return {
    ...pods,
    spec: { ...withContainers(pods, placed), ...(volumes && { volumes: volumes.map(mounted) }) },
  };
}

/** Here, a name from data/images.yaml refers to the image on Docker Hub. */
function resolveImage(image: string, imageContext: ImageContext): string {
  return (
    buildNamed(image, imageContext.builds) ??
    thirdPartyImage(image, { ...imageContext, builds: [], catalog: {} }) ??
    image
  );
}

/**
 * Pods that can pull from registries for which the stack has credentials. Other pods get these from their ServiceAccount, but the account
 * `default` is not the stack's.
 *
 * @param pods with placed images
 * @param hosts of those registries
 */
export function withPullSecret(pods: PodTemplate, hosts: readonly string[], imageContext: ImageContext): PodTemplate {
  const { spec = {} } = pods;
  const hostOf = (image: string) =>
    (imageContext.builds.includes(image) ? imageContext.registry : image).split("/")[0] ?? "";
  const isPrivate = imagesOfPods(pods).some((image) => hosts.includes(hostOf(image)));
  if (!isPrivate || accountOf(pods) !== "default" || spec["imagePullSecrets"] !== undefined) return pods;
  return { ...pods, spec: { ...spec, imagePullSecrets: [{ name: pullSecretName }] } };
}

type Volume = NonNullable<NonNullable<PodTemplate["spec"]>["volumes"]>[number];

/** @see https://kubernetes.io/docs/concepts/storage/volumes/#image */
function imageOfVolume(volume: Volume): { readonly reference?: string } | undefined {
  return volume["image"] as { readonly reference?: string } | undefined;
}
