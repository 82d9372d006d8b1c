import type * as pulumi from "@pulumi/pulumi";
import { type Container, podsOf, type PodTemplate, withPods } from "../plan/calls/index.ts";
import { buildNamed } from "../plan/images/index.ts";
import type { ChartObject } from "../plan/objects/index.ts";
import type { StackContext } from "./context.ts";

/** Uses the images of `quorum:images.builds` wherever a manifest, a chart or a patch refers to one, as services do. */
export function useBuiltImages({ config, images }: StackContext): pulumi.ResourceTransformation {
  const builds = Object.keys(config.images.builds);
  const buildOf = ({ image }: Container) => (typeof image === "string" ? buildNamed(image, builds) : undefined);
  const built = (container: Container) => {
    const name = buildOf(container);
    return name === undefined ? container : { ...container, image: images.of(name) };
  };
  return ({ type, props, opts }) => {
    const object = props as ChartObject;
    if (
      !type.startsWith("kubernetes:") ||
      listsOf(object)
        .flatMap(([, all]) => all)
        .every((item) => !buildOf(item))
    )
      return undefined;
    const lists = Object.fromEntries(listsOf(object).map(([field, all]) => [field, all.map(built)]));
    // The built image's name is an output, which the types of manifests do not have.
    const change = (pods: PodTemplate) => ({ ...pods, spec: { ...pods.spec, ...lists } }) as PodTemplate;
    return { props: withPods(object, change), opts };
  };
}

/** The container lists of an object's pods, if they are plain values. */
function listsOf(object: ChartObject): [string, readonly Container[]][] {
  const { containers, initContainers } = podsOf(object)?.spec ?? {};
  return Object.entries({ containers, initContainers }).flatMap(([field, all]): [string, readonly Container[]][] =>
    Array.isArray(all) ? [[field, all as readonly Container[]]] : [],
  );
}
