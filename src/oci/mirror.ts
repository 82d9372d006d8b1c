import { type NamedImage, parseImage } from "../plan/images/index.ts";
import { list } from "../plan/util/index.ts";
import { twoAtATime } from "../system/concurrency.ts";
import { copyImage, type ImageOrigin, type IndexStore } from "./copy.ts";
import type { RegistryCredentials } from "./credentials.ts";
import { unreachableReason } from "./reach.ts";
import { failureReason, RegistryError } from "./registry-error.ts";
import { Repository } from "./repository.ts";

/** An image that pods will pull. */
export type ImageToPull = Omit<NamedImage, "key">;

export interface RegistryContext {
  /** Registries that the stack can push to, with a path if it only owns part of one. */
  readonly ours: readonly string[];
  /** Images on this machine outside registries. */
  readonly here: {
    with<Result>(name: string, use: (origin: ImageOrigin) => Promise<Result>): Promise<Result | undefined>;
  };
  /** The stack's credentials for a registry. @default those of `docker login` */
  readonly credentials: (registry: string) => RegistryCredentials | undefined;
  /** @default all platforms of the image */
  readonly platforms?: readonly string[] | undefined;
  /** By registry. */
  readonly indexStores?: Readonly<Record<string, IndexStore>> | undefined;
  readonly log: (line: string) => void;
}

/** An image that pods cannot pull, and the reason. */
interface Missing {
  readonly written: string;
  readonly reason: string;
}

/**
 * Copies images to the registry that the cluster pulls from: from this machine, else from their upstream registries.
 * An unavailable image does not stop the others.
 *
 * @returns a line for each reason why images are unavailable, except for problems that only the nodes can detect
 */
export async function copyToMirror(desired: readonly ImageToPull[], context: RegistryContext): Promise<string[]> {
  const missing: Missing[] = [];
  const once = new Map(desired.map((image) => [image.reference, image]));
  await twoAtATime(once.values(), async (image) => {
    const rival = desired.find((other) => other.reference === image.reference && other.upstream !== image.upstream);
    if (rival !== undefined) {
      missing.push({
        written: image.written,
        reason: `${rival.written} has the same path in the mirror, ${image.reference}; copy one of them to another path, and use that`,
      });
      return;
    }
    const reason = await mirrorImage(image, context).catch((error: unknown) =>
      error instanceof Error ? error.message : String(error),
    );
    if (reason !== undefined) missing.push({ written: image.written, reason });
  });
  const reasons = [...new Set(missing.map(({ reason }) => reason))].sort();
  return reasons.map((reason) => {
    const names = missing.flatMap((item) => (item.reason === reason ? item.written : [])).sort();
    return `${names.length === 1 ? "image" : "images"} ${list(names)} cannot be pulled: ${reason}`;
  });
}

/** The suggested fix if the upstream registry cannot provide an image. */
const otherwise = "load it into Docker on this machine, or add an archive of it to quorum:images.archives";

/** @returns why the image is missing; undefined if it exists, or if only the nodes can check */
async function mirrorImage(image: ImageToPull, context: RegistryContext): Promise<string | undefined> {
  const target = locationOf(image.reference, context);
  // Nodes may have network access and credentials that this machine does not.
  const unreachable = await unreachableReason(target.registry);
  const response = unreachable === undefined ? await target.repository.find(target.reference) : undefined;
  if (response?.state === "found") return undefined;
  if (!context.ours.some((own) => image.reference.startsWith(`${own}/`)))
    return response?.state === "absent" ? `registry ${target.registry} does not have it; correct its name` : undefined;
  const unchecked = (reason: string) =>
    void context.log(`  image ${image.written} was neither checked nor copied: registry ${target.registry} ${reason}`);
  if (response === undefined) return unchecked(`cannot be reached (${unreachable ?? ""})`);

  // Some registries refuse requests for a repository that does not exist yet: the push shows whether access is denied.
  const started = performance.now();
  const storeIndex = context.indexStores?.[target.registry];
  const copied = { reference: target.reference, tags: target.tags, platforms: context.platforms, storeIndex };
  const copy = (origin: ImageOrigin) => copyImage(origin, target.repository, copied);
  const here = (await context.here.with(image.upstream, copy)) === true;
  if (!here && response.state === "refused" && image.upstream === image.reference)
    return unchecked(`answered ${response.status}`);
  const problem = here ? undefined : await fromItsRegistry(image, context, copy);
  if (problem !== undefined) return problem;
  const seconds = Math.round((performance.now() - started) / 1000);
  context.log(
    `  image ${image.written} ${here ? "copied from this machine" : "copied from its registry"} in ${seconds} s`,
  );
  return undefined;
}

async function fromItsRegistry(
  { upstream, reference }: ImageToPull,
  context: RegistryContext,
  copy: (origin: ImageOrigin) => Promise<boolean>,
): Promise<string | undefined> {
  const { registry, repository } = locationOf(upstream, context);
  if (upstream === reference) return `registry ${registry} does not have it; push it, or ${otherwise}`;
  const unreachable = await unreachableReason(registry);
  if (unreachable !== undefined) return `registry ${registry} cannot be reached (${unreachable}); ${otherwise}`;
  try {
    return (await copy(repository))
      ? undefined
      : `registry ${registry} does not have it; correct its name, or ${otherwise}`;
  } catch (error) {
    if (error instanceof RegistryError && error.lacksRepository) return error.message;
    const reason = failureReason(error);
    if (!(error instanceof RegistryError && error.isDenied)) return `${reason}; ${otherwise}`;
    const signIn = `sign in with docker login ${error.registry} or quorum:images.pull`;
    return `${reason}; ${signIn}, ${error.registry === registry ? `or ${otherwise}` : "as a user who can push there"}`;
  }
}

function locationOf(name: string, { credentials }: RegistryContext) {
  const parsed = parseImage(name);
  if (parsed === undefined) throw new Error(`${name} is not an image name; write it like postgres:18`);
  const { registry, repository, tag, digest } = parsed;
  return {
    registry,
    repository: new Repository(registry, repository, credentials(registry)),
    reference: digest ?? tag ?? "latest",
    tags: tag === undefined ? [] : [tag],
  };
}
