import { mapOf, mapValues, withoutKeys } from "../../plan/util/index.ts";

/**
 * Placeholder for the environment's registry in a bundle's manifests. `.invalid` never resolves (RFC 6761), so that
 * nothing runs by accident before it is replaced.
 */
export const siteRegistry = "quorum-registry.invalid";

type Raw = Readonly<Record<string, unknown>>;

/** An image in a bundle. */
export interface BundledReference {
  /** Reference in the manifests, without a digest: host, path and tag. */
  readonly named: string;
  /** Path in any registry. */
  readonly repository: string;
  readonly tag: string | undefined;
  /** The digest in the manifests; undefined if they only use the tag. */
  readonly digest: string | undefined;
}

const character = "[A-Za-z0-9._/-]";
const referencePattern = new RegExp(
  `${siteRegistry.replaceAll(".", "\\.")}/(${character}+?)(?::([A-Za-z0-9_][A-Za-z0-9._-]*))?(?:@(sha256:[0-9a-f]{64}))?(?!${character}|[:@])`,
  "g",
);

/**
 * A stack's `quorum:images` with the environment's registry instead of its own and its mirror, so that every reference
 * and policy of the render uses it.
 *
 * @param digests of the stack's own images, by their names: nothing is built
 */
export function atSite(images: Raw, digests: Readonly<Record<string, string>>): Raw {
  const builds = mapValues(mapOf(images["builds"]), (build, name) => ({ ...mapOf(build), digest: digests[name] }));
  const { trusted, ...others } = withoutKeys(images, "pull");
  const replaced = (trusted as string[] | undefined)?.map((item) => replaceHost(item, images));
  return {
    ...others,
    registry: siteRegistry,
    mirror: siteRegistry,
    builds,
    ...(replaced !== undefined && { trusted: [...new Set([siteRegistry, ...replaced])] }),
  };
}

function replaceHost(trusted: string, { registry, mirror }: Raw): string {
  const own = [registry, mirror].find(
    (host) => typeof host === "string" && (trusted === host || trusted.startsWith(`${host}/`)),
  );
  return typeof own === "string" ? `${siteRegistry}${trusted.slice(own.length)}` : trusted;
}

/** All distinct images that the manifests refer to. */
export function referencesIn(manifests: Iterable<string>): BundledReference[] {
  const found = new Map<string, BundledReference>();
  for (const text of manifests) {
    for (const [whole, repository = "", tag, digest] of text.matchAll(referencePattern)) {
      // A prefix, as used in policies, is not an image.
      if (tag === undefined && digest === undefined) continue;
      const named = whole.replace(/@.*$/, "");
      found.set(`${named}@${digest ?? ""}`, { named, repository, tag, digest });
    }
  }
  return [...found.values()].sort((a, b) => (a.named < b.named ? -1 : a.named > b.named ? 1 : 0));
}

/** Pins every image reference of a manifest to the bundled digest. */
export function byDigest(manifest: string, digests: ReadonlyMap<string, string>): string {
  return manifest.replace(referencePattern, (whole: string) => {
    const named = whole.replace(/@.*$/, "");
    const digest = digests.get(whole) ?? digests.get(named);
    return digest === undefined ? whole : `${named}@${digest}`;
  });
}
