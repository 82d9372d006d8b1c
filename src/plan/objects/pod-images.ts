import { listOf } from "../util/index.ts";
import { isPlainMapping, type Mapping, plainMappingOf } from "./merge.ts";

const containerLists = ["initContainers", "containers"] as const;

/** The image of a container in `pod`. */
export interface PodImage {
  /** Path in `pod`, such as `initContainers.0.image`. */
  readonly path: string;
  readonly image: string;
}

export function podImages(pod: Mapping = {}): PodImage[] {
  return containerLists.flatMap((list) =>
    listOf(pod[list]).flatMap((item, index) => {
      const { image } = plainMappingOf(item);
      return typeof image === "string" ? [{ path: `${list}.${index}.image`, image }] : [];
    }),
  );
}

/** The same `pod` with each image resolved by `reference`: image names work as for services. */
export function withImages<Pod extends Mapping>(
  pod: Pod | undefined,
  reference: (image: string) => unknown,
): Pod | undefined {
  if (pod === undefined) return undefined;
  const changed = containerLists.flatMap((list) => {
    const items: unknown = pod[list];
    if (!Array.isArray(items)) return [];
    const named = items.map((item: unknown) =>
      isPlainMapping(item) && typeof item["image"] === "string" ? { ...item, image: reference(item["image"]) } : item,
    );
    return [[list, named] as const];
  });
  return { ...pod, ...Object.fromEntries(changed) };
}
