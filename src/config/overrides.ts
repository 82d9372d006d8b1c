import { isMapping, kindOf, listOf, mapOf, mapValues, withoutKeys } from "../plan/util/index.ts";
import type { DeliveryTool } from "../plan/enums/index.ts";
import { machinePlatform } from "../roots/platform.ts";

/** Settings that override a stack file, depending on where it is run. */
export interface Overrides {
  /** Replaces quorum:controlPlane by an existing cluster's kubeconfig context. */
  readonly context?: string | undefined;
  /** With `context`: replaces quorum:images.registry by one that its nodes can pull from. */
  readonly registry?: string | undefined;
  /**
   * Whether the local registry is running. Without it, a stack for local hosts that is deployed to another context has no mirror. @default
   * true
   */
  readonly localRegistryRuns?: boolean | undefined;
  /** Third-party images that are not available here, in addition to those that the stack lists. */
  readonly unavailableImages?: readonly string[] | undefined;
  /** A cluster that loads the stack's own images from the local Docker: they are referenced by tag, as only a registry provides digests. */
  readonly loadsInto?: object | undefined;
  /** Accepts images without a digest, for commands that add the digests. @default false */
  readonly allowsTags?: boolean | undefined;
  /** The ID to use while Pulumi.yaml has none. */
  readonly owner?: string | undefined;
  /** Tool that applies the manifests, instead of quorum:delivery.tool. */
  readonly deliveryTool?: DeliveryTool | undefined;
  /** Changes the sections before the other overrides, as a rollback does. */
  readonly rewrite?: ((sections: Values) => Values) | undefined;
}

type Values = Readonly<Record<string, unknown>>;

/** The sections of a stack file, with the overrides applied. */
export function applyOverrides(sections: Values, overrides: Overrides): Record<string, unknown> {
  const { owner, context, registry, localRegistryRuns, loadsInto, unavailableImages = [], deliveryTool } = overrides;
  const result: Record<string, unknown> = { ...(overrides.rewrite?.(sections) ?? sections) };
  const given = () => asMap(result["quorum:images"] ?? {}, "quorum:images");
  if (owner !== undefined) result["quorum:owner"] = owner;
  if (context !== undefined) {
    const before = result["quorum:controlPlane"];
    result["quorum:controlPlane"] = { mode: "existing", context };
    if (registry !== undefined) result["quorum:images"] = { ...given(), registry };
    // Nodes that load images, or need another registry, do not pull from the local one.
    const isElsewhere = loadsInto !== undefined || (registry !== undefined && registry !== given()["mirror"]);
    if ((localRegistryRuns === false || isElsewhere) && isMapping(before) && before["local"] === true)
      result["quorum:images"] = withoutKeys(given(), "mirror");
  }
  if (deliveryTool !== undefined)
    result["quorum:delivery"] = {
      ...asMap(result["quorum:delivery"] ?? {}, "quorum:delivery"),
      tool: deliveryTool,
    };
  if (loadsInto !== undefined) result["quorum:images"] = loadedImages(given());
  if (overrides.allowsTags === true) result["quorum:images"] = { ...given(), digests: "allowed" };
  if (unavailableImages.length > 0) {
    const images = given();
    const named = listOf(images["unavailable"]);
    result["quorum:images"] = { ...images, unavailable: [...new Set([...named, ...unavailableImages])] };
  }
  return result;
}

/** Nodes on this machine have its architecture, regardless of those in other clusters. */
function loadedImages(images: Record<string, unknown>): Record<string, unknown> {
  const builds = mapValues(mapOf(images["builds"]), (build) =>
    isMapping(build) ? { platform: machinePlatform, ...withoutKeys(build, "platforms") } : build,
  );
  return {
    digests: "allowed",
    ...images,
    ...(Object.keys(builds).length > 0 && { builds }),
  };
}

/** A value in the Pulumi SDK's format: maps and lists as JSON. */
export function flatten(value: unknown): string {
  return typeof value === "object" && value !== null ? JSON.stringify(value) : String(value);
}

/** @throws with `what` if the value is not a mapping */
export function asMap(value: unknown, what: string): Record<string, unknown> {
  if (!isMapping(value)) throw new Error(`${what} is ${kindOf(value)}, but it must be a mapping; write KEY: value`);
  return value;
}
