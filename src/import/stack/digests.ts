import { parseImage } from "../../plan/images/index.ts";
import { mapWorkloads } from "./workloads.ts";

type Sections = Readonly<Record<string, unknown>>;
type Workloads = Readonly<Record<string, { readonly image?: string }>>;

/**
 * Pins third-party images by digest, which is required except on local hosts. If a registry does not return a digest,
 * the image keeps its tag, and the stack's settings allow that.
 *
 * @param find returns the digest of an image; undefined if it is unknown
 */
export function withDigests(sections: Sections, find: (image: string) => string | undefined): Sections {
  const images = (sections["images"] ?? {}) as { readonly builds?: object };
  const isBuilt = (image: string) => Object.hasOwn(images.builds ?? {}, image);
  const parts = [sections["services"], sections["jobs"]].map((part) => (part ?? {}) as Workloads);
  const named = new Set(parts.flatMap((part) => Object.values(part).flatMap(({ image }) => image ?? [])));
  const requested = [...named].filter((image) => !isBuilt(image) && parseImage(image)?.digest === undefined);
  const found = new Map(requested.map((image) => [image, find(image)]));
  // Manifests are not changed, and few of them pin their images by digest.
  const isOpen =
    ["manifests", "charts"].some((section) => sections[section] !== undefined) ||
    [...found.values()].includes(undefined);
  const pinned = mapWorkloads(sections, (workload) => {
    const digest = found.get(workload.image ?? "");
    return digest === undefined ? workload : { ...workload, image: `${workload.image ?? ""}@${digest}` };
  });
  return { ...pinned, ...(isOpen && { images: { ...images, digests: "allowed" } }) };
}
