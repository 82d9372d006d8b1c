import { imagesOfPods } from "../manifests/index.ts";
import { type ManifestSources, objectsOf, podsOf } from "../calls/index.ts";
import { type Mapping, podImages } from "../objects/index.ts";
import { workloadEntries } from "./workload-entries.ts";

/** Settings that determine the images of a service's pods. */
export interface ServiceImages {
  readonly image?: string | undefined;
  readonly versions?: Readonly<Record<string, Partial<Pick<ServiceImages, "image" | "pod">>>> | undefined;
  readonly pod?: Mapping | undefined;
}

/** The sections of a configuration that name images. */
export interface ImageSections {
  readonly services?: Readonly<Record<string, ServiceImages>> | undefined;
  /** A job with `call` names no image. */
  readonly jobs?: Readonly<Record<string, ServiceImages & { readonly call?: string | undefined }>> | undefined;
  /** Manifests and charts, as they were written. @default none */
  readonly additions?: ManifestSources | undefined;
}

/** An image as the user wrote it. */
interface WorkloadImage {
  readonly key: string;
  readonly written: string;
  /** Whether a manifest or a chart names it, where the names of data/images.yaml have no special meaning. */
  readonly isAdded: boolean;
}

/** Every image that a workload names: services with their versions, jobs, their added containers, manifests and charts. */
export function workloadImages({ services, jobs, additions = {} }: ImageSections): WorkloadImage[] {
  return [
    ...workloadEntries({ services, jobs })
      .flatMap((item) => [...imagesByKey(item.key, item), ...containerImages(item.key, item)])
      .map(([key, written]) => ({ key, written, isAdded: false })),
    ...Object.values(additions).flatMap((source) =>
      objectsOf(source)
        .flatMap((object) => imagesOfPods(podsOf(object) ?? {}))
        .map((written) => ({ key: source.key, written, isAdded: true })),
    ),
  ];
}

/** The images of a service's main container, each with the key that specifies it. */
export function imagesByKey(key: string, service: ServiceImages): [key: string, image: string][] {
  return withVersions(key, service).flatMap(([at, { image }]) => (image === undefined ? [] : [[`${at}.image`, image]]));
}

function containerImages(key: string, service: ServiceImages): [key: string, image: string][] {
  return withVersions(key, service).flatMap(([at, { pod }]) =>
    podImages(pod).map(({ path, image }): [string, string] => [`${at}.pod.${path}`, image]),
  );
}

function withVersions(key: string, service: ServiceImages): [key: string, settings: ServiceImages][] {
  const versions = Object.entries(service.versions ?? {});
  return [[key, service], ...versions.map(([name, own]): [string, ServiceImages] => [`${key}.versions.${name}`, own])];
}
