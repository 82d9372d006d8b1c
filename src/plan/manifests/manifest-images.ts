import { buildNamed, type ImagePlaces, repositoryOf, thirdPartyImage } from "../images/index.ts";
import { type Additions, type Container, objectsOf, type PodTemplate, withContainers } from "../calls/index.ts";
import { pullSecretName } from "../platform/index.ts";
import { textsIn } from "../util/index.ts";
import { accountOf } from "./tokens.ts";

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
export function mentionedRepositories(additions: Additions): string[] {
  const objects = Object.values(additions).flatMap(objectsOf);
  const texts = objects.filter(({ kind }) => kind !== "CustomResourceDefinition").flatMap((one) => textsIn(one));
  return [...new Set(texts.flatMap(({ text }) => text.match(fullReference) ?? []).map(repositoryOf))].sort();
}

/** Pods whose images are resolved to full references, or to the mirror, like those of services. Builds keep their names until they are built. */
export function placedImages(pods: PodTemplate, places: ImagePlaces): PodTemplate {
  const volumes = pods.spec?.volumes;
  const placed = (one: Container) => (one.image === undefined ? one : { ...one, image: placeOf(one.image, places) });
  const mounted = (volume: Volume) => {
    const image = imageOfVolume(volume);
    return image?.reference === undefined
      ? volume
      : { ...volume, image: { ...image, reference: placeOf(image.reference, places) } };
  };
  return {
    ...pods,
    spec: { ...withContainers(pods, placed), ...(volumes && { volumes: volumes.map(mounted) }) },
  };
}

/** Here, a name from data/images.yaml refers to the image on Docker Hub. */
function placeOf(image: string, places: ImagePlaces): string {
  return buildNamed(image, places.builds) ?? thirdPartyImage(image, { ...places, builds: [], catalog: {} }) ?? image;
}

/**
 * Pods that can pull from registries for which the stack has credentials. Other pods get these from their ServiceAccount, but the account
 * `default` is not the stack's.
 *
 * @param pods with placed images
 * @param hosts of those registries
 */
export function withPullSecret(pods: PodTemplate, hosts: readonly string[], places: ImagePlaces): PodTemplate {
  const { spec = {} } = pods;
  const hostOf = (image: string) => (places.builds.includes(image) ? places.registry : image).split("/")[0] ?? "";
  const isPrivate = imagesOfPods(pods).some((image) => hosts.includes(hostOf(image)));
  if (!isPrivate || accountOf(pods) !== "default" || spec["imagePullSecrets"] !== undefined) return pods;
  return { ...pods, spec: { ...spec, imagePullSecrets: [{ name: pullSecretName }] } };
}

type Volume = NonNullable<NonNullable<PodTemplate["spec"]>["volumes"]>[number];

/** @see https://kubernetes.io/docs/concepts/storage/volumes/#image */
function imageOfVolume(volume: Volume): { readonly reference?: string } | undefined {
  return volume["image"] as { readonly reference?: string } | undefined;
}
