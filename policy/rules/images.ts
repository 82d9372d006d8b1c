import { list, listOf } from "../../src/plan/util/index.ts";
import { hasContentTag, hasDigest, isTrusted } from "../../src/plan/images/index.ts";
import { at, containersOf, finding, type PodAtPath, podsOf } from "../object-fields.ts";
import type { Finding, PolicyInput, StackRule } from "../rule-types.ts";

export const pinnedImages: StackRule = {
  name: "pinned-images",
  scope: "object",
  description:
    "Every image has a digest, or the exact tag that data/images.yaml pins, so that the tested version is deployed.",
  check: (input) =>
    eachImage(input, (image) => {
      if (hasDigest(image) || hasContentTag(image) || input.facts.pinnedTags.includes(image)) return undefined;
      return `is "${image}", but an image needs a digest (name:tag@sha256:…) or a tag of data/images.yaml; add the digest from the registry`;
    }),
};

export const trustedRegistries: StackRule = {
  name: "trusted-registries",
  scope: "object",
  description: "Images come only from the registries that the stack trusts.",
  check: (input) =>
    eachImage(input, (image, { isAdded }) => {
      const { trusted, trustsNamed = false } = input.facts;
      if (isTrusted(image, trusted) || (isAdded && trustsNamed)) return undefined;
      return `is "${image}", but images come from ${list(trusted.slice(0, 5), "or")}${trusted.length > 5 ? " or others of quorum:images.trusted" : ""}; copy it to one of these, or add its registry to quorum:images.trusted`;
    }),
};

/** Images of containers, and those that pods mount as volumes. */
function eachImage(input: PolicyInput, problem: (image: string, pod: PodAtPath) => string | undefined): Finding[] {
  return podsOf(input).flatMap((pod) => {
    const run = containersOf(pod).map(({ container, path }) => [`${path}.image`, container["image"]] as const);
    const mounted = listOf(pod.spec["volumes"]).flatMap((volume) => {
      const image = at(volume, "image");
      const field = `${pod.path}.volumes.${String(at(volume, "name"))}.image.reference`;
      return image === undefined ? [] : [[field, at(image, "reference")] as const];
    });
    return [...run, ...mounted].flatMap(([field, image]) => {
      // An image that is only known after `up` is from the build's own registry, by digest.
      if (typeof image === "symbol") return [];
      const text = problem(typeof image === "string" ? image : "", pod);
      return text === undefined ? [] : [finding(pod.object, field, text)];
    });
  });
}
