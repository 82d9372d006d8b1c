import { type NamedImage, parseImage } from "../plan/images/index.ts";
import { list } from "../plan/util/index.ts";
import { twoAtATime } from "../system/concurrency.ts";
import { copyImage, type ImageOrigin } from "./copy.ts";
import type { RegistryCredentials } from "./credentials.ts";
import { whyUnreachable } from "./reach.ts";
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
export async function bringImages(wanted: readonly ImageToPull[], around: RegistryContext): Promise<string[]> {
  const missing: Missing[] = [];
  const once = new Map(wanted.map((image) => [image.reference, image]));
  await twoAtATime(once.values(), async (image) => {
    const rival = wanted.find((other) => other.reference === image.reference && other.upstream !== image.upstream);
    if (rival !== undefined) {
      missing.push({
        written: image.written,
        reason: `${rival.written} has the same path in the mirror, ${image.reference}; copy one of them to another path, and use that`,
      });
      return;
    }
    const reason = await bringImage(image, around).catch((error: unknown) =>
      error instanceof Error ? error.message : String(error),
    );
    if (reason !== undefined) missing.push({ written: image.written, reason });
  });
  const reasons = [...new Set(missing.map(({ reason }) => reason))].sort();
  return reasons.map((reason) => {
    const names = missing.flatMap((one) => (one.reason === reason ? one.written : [])).sort();
    return `${names.length === 1 ? "image" : "images"} ${list(names)} cannot be pulled: ${reason}`;
  });
}

/** The suggested fix if the upstream registry cannot provide an image. */
const otherwise = "load it into Docker on this machine, or add an archive of it to quorum:images.archives";

/** @returns why the image is missing; undefined if it exists, or if only the nodes can check */
async function bringImage(image: ImageToPull, around: RegistryContext): Promise<string | undefined> {
  const target = placeOf(image.reference, around);
  // Nodes may have network access and credentials that this machine does not.
  const unreachable = await whyUnreachable(target.registry);
  const answer = unreachable === undefined ? await target.repository.find(target.asked) : undefined;
  if (answer?.state === "found") return undefined;
  if (!around.ours.some((own) => image.reference.startsWith(`${own}/`)))
    return answer?.state === "absent" ? `registry ${target.registry} does not have it; correct its name` : undefined;
  const unchecked = (reason: string) =>
    void around.log(`  image ${image.written} was neither checked nor copied: registry ${target.registry} ${reason}`);
  if (answer === undefined) return unchecked(`cannot be reached (${unreachable ?? ""})`);

  // Some registries refuse requests for a repository that does not exist yet: the push shows whether access is denied.
  const started = performance.now();
  const copied = { reference: target.asked, tags: target.tags, platforms: around.platforms };
  const copy = (origin: ImageOrigin) => copyImage(origin, target.repository, copied);
  const here = (await around.here.with(image.upstream, copy)) === true;
  if (!here && answer.state === "refused" && image.upstream === image.reference)
    return unchecked(`answered ${answer.status}`);
  const problem = here ? undefined : await fromItsRegistry(image, around, copy);
  if (problem !== undefined) return problem;
  const seconds = Math.round((performance.now() - started) / 1000);
  around.log(
    `  image ${image.written} ${here ? "copied from this machine" : "copied from its registry"} in ${seconds} s`,
  );
  return undefined;
}

async function fromItsRegistry(
  { upstream, reference }: ImageToPull,
  around: RegistryContext,
  copy: (origin: ImageOrigin) => Promise<boolean>,
): Promise<string | undefined> {
  const { registry, repository } = placeOf(upstream, around);
  if (upstream === reference) return `registry ${registry} does not have it; push it, or ${otherwise}`;
  const unreachable = await whyUnreachable(registry);
  if (unreachable !== undefined) return `registry ${registry} cannot be reached (${unreachable}); ${otherwise}`;
  try {
    return (await copy(repository))
      ? undefined
      : `registry ${registry} does not have it; correct its name, or ${otherwise}`;
  } catch (error) {
    const reason = failureReason(error);
    if (!(error instanceof RegistryError && error.isDenied)) return `${reason}; ${otherwise}`;
    const signIn = `sign in with docker login ${error.registry} or quorum:images.pull`;
    return `${reason}; ${signIn}, ${error.registry === registry ? `or ${otherwise}` : "as a user who can push there"}`;
  }
}

function placeOf(name: string, { credentials }: RegistryContext) {
  const parsed = parseImage(name);
  if (parsed === undefined) throw new Error(`${name} is not an image name; write it like postgres:18`);
  const { registry, repository, tag, digest } = parsed;
  return {
    registry,
    repository: new Repository(registry, repository, credentials(registry)),
    asked: digest ?? tag ?? "latest",
    tags: tag === undefined ? [] : [tag],
  };
}
