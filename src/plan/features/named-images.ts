import { certManagerImages } from "../ingress/index.ts";
import { withoutKeys } from "../util/index.ts";
import { type ImageInputs, type JobImages, requiredImages } from "./required-images.ts";
import {
  buildNamed,
  fullName,
  type ImageCatalog,
  type ImageContext,
  imageReference,
  type NamedImage,
  parseImage,
  repositoryOf,
  thirdPartyImage,
  ownRepository,
} from "../images/index.ts";
import { type ImageSections, type ServiceImages, workloadImages } from "../workloads/index.ts";

/** The parts of a configuration that refer to images. */
export interface NamingParts {
  readonly services: Readonly<Record<string, ServiceImages>>;
  readonly jobs: Readonly<Record<string, JobImages>>;
}

/** Images of workloads that are set as a reference. Invalid names are omitted: another check reports them. */
export function namedImages(sections: ImageSections, imageContext: ImageContext): NamedImage[] {
  return workloadImages(sections).flatMap(({ key, written, isAdded }) => {
    const isOwn = isAdded
      ? buildNamed(written, imageContext.builds) !== undefined
      : imageContext.builds.includes(written) || imageContext.catalog[written] !== undefined;
    const parsed = parseImage(written);
    const reference = thirdPartyImage(written, { ...imageContext, builds: [], catalog: {} });
    return !isOwn && parsed && reference ? [{ key, written, upstream: fullName(parsed), reference }] : [];
  });
}

/** Settings that determine which images pods can run. */
export type TrustInputs = ImageInputs &
  NamingParts & {
    readonly images: {
      readonly registry: string;
      readonly mirror?: string | undefined;
      readonly trusted?: readonly string[] | undefined;
    };
  };

/**
 * Registries and repositories whose images pods can run. Those of the stack's own components are always included, so
 * that users who set the list need not know them. Images of services and jobs are added only if the list is not set.
 */
export function trustedRepositories(config: TrustInputs, catalog: ImageCatalog): string[] {
  const { registry, mirror, trusted, builds } = config.images;
  if (trusted !== undefined) return [...new Set([...trusted, ...ownRepositories(config, catalog)])];
  // Stack files that do not install these must not come to trust them: flannel is in kube-system, which admission exempts.
  const offered = withoutKeys(catalog, "flannel", ...(config.ingress.acme === undefined ? certManagerImages : []));
  const others = mirror === undefined ? Object.values(offered).map(({ image }) => image) : [mirror];
  const named = namedImages(config, { builds: Object.keys(builds), catalog, registry, mirror });
  return [
    ...new Set([
      ...(registry === "" ? [] : [registry]),
      ...others,
      ...named.map(({ reference }) => repositoryOf(reference)),
    ]),
  ].sort();
}

function ownRepositories(config: TrustInputs, catalog: ImageCatalog): string[] {
  const { images, jobs } = config;
  const calls = Object.fromEntries(
    Object.entries(jobs).flatMap(([name, { call }]) => (call === undefined ? [] : [[name, { call }] as const])),
  );
  const parts = requiredImages({ ...config, services: {}, jobs: calls });
  return [
    ...(Object.keys(images.builds).length > 0 ? [ownRepository(images.registry)] : []),
    ...parts.map((name) => repositoryOf(imageReference(catalog, name, images.mirror))),
  ];
}
