import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type ConfiguredImage, readImageConfig, readUsers, type UserFiles } from "../../oci/image-config.ts";
import { unreachableReason } from "../../oci/reach.ts";
import { failureReason, RegistryError } from "../../oci/registry-error.ts";
import { Repository } from "../../oci/repository.ts";
import { type ImageName, parseImage } from "../../plan/images/index.ts";
import { attempt, count } from "../../plan/util/index.ts";
import { readJsonFile } from "../../system/files.ts";
import { cacheDir, ensureDir } from "../../system/paths.ts";
import { imageFacts, type ImageFacts, isUserInFiles } from "./image-facts.ts";
import { portsOf } from "./known-images.ts";
import { publicImageFacts } from "./public-images.ts";

/** An image whose configuration determines a service's settings. */
export interface ImageToRead {
  /** As written, such as `postgres:18`. */
  readonly image: string;
  /** Users that the Compose file specifies for it. */
  readonly users: readonly string[];
}

export interface ReadImages {
  /** By the images' names as written; without those that could not be read. */
  readonly facts: ReadonlyMap<string, ImageFacts>;
  readonly digests: ReadonlyMap<string, string>;
  /** The images that Docker has on this machine, and their registry does not. @default none */
  readonly local?: ReadonlySet<string>;
  /** Messages for the user: one for each registry that did not return something. */
  readonly problems: readonly string[];
}

export interface ImageLookup {
  /** Platforms of the cluster's nodes. @default linux/amd64 */
  readonly platforms?: readonly string[];
  /** Registry with copies, for images that their own registry does not return. */
  readonly mirror?: string | undefined;
  /** The configuration of an image that Docker has on this machine. */
  readonly here?: (image: string) => Promise<ConfiguredImage | undefined>;
  /** @throws with the reason if the registry cannot be reached */
  readonly open?: (registry: string, repository: string, signal: AbortSignal) => Promise<Repository>;
  /** Directory for configurations that were read. */
  readonly cache?: string;
}

/** `new` also works without any configuration, so it does not wait longer. */
const limitMilliseconds = 15_000;

/**
 * Reads the configurations of public images, all at the same time. The cache only saves requests: an entry belongs to a digest, so it never
 * changes.
 */
export async function readImages(desired: readonly ImageToRead[], sources: ImageLookup = {}): Promise<ReadImages> {
  const signal = AbortSignal.timeout(limitMilliseconds);
  const results = await Promise.all(desired.map((item) => readOne(item, sources, signal)));
  const found = results.flatMap(({ image, facts }) => (facts === undefined ? [] : [[image, facts] as const]));
  const pinned = results.flatMap(({ image, digest }) => (digest === undefined ? [] : [[image, digest] as const]));
  const isKnown = (image: string) => (portsOf(image)?.user ?? publicImageFacts(image).user) !== undefined;
  const failures = Map.groupBy(
    results.flatMap(({ image, facts, problem }) =>
      facts !== undefined || problem === undefined || isKnown(image) ? [] : [{ image, ...problem }],
    ),
    ({ registry, reason }) => `${registry} ${reason}`,
  );
  const wrongPlatform = results.flatMap(({ otherPlatform }) => otherPlatform ?? []);
  return {
    facts: new Map(found),
    digests: new Map(pinned),
    local: new Set(results.flatMap(({ image, isLocal }) => (isLocal === true ? image : []))),
    problems: [
      ...[...failures].map(([start, images]) => {
        const [{ fix, image } = { fix: "", image: "" }] = images;
        const [which, what] =
          images.length === 1
            ? [image, "its user and ports"]
            : [count(images.length, "image"), "their users and ports"];
        return `${start} for ${which}: ${what} are unknown; ${fix}`;
      }),
      ...wrongPlatform,
    ],
  };
}

interface Outcome {
  readonly image: string;
  readonly facts?: ImageFacts;
  readonly digest?: string;
  readonly problem?: Problem;
  readonly otherPlatform?: string;
  readonly isLocal?: boolean;
}

interface Problem {
  readonly registry: string;
  readonly reason: string;
  readonly fix: string;
  /** Whether the registry has answered that it has no such image for this user. */
  readonly isAbsent?: boolean;
}

async function readOne({ image, users }: ImageToRead, sources: ImageLookup, signal: AbortSignal): Promise<Outcome> {
  const name = parseImage(image);
  if (name === undefined) return { image };
  const { platforms = [], mirror, here } = sources;
  const own = await readFrom(name, users, sources, signal);
  const ofMirror =
    "problem" in own && mirror !== undefined
      ? await readFrom({ ...name, registry: mirror, digest: undefined }, users, sources, signal)
      : own;
  const read = "problem" in ofMirror ? await here?.(image) : ofMirror.read;
  if (read === undefined) return { image, ...("problem" in own && { problem: own.problem }) };
  const { files } = "problem" in ofMirror ? { files: undefined } : ofMirror;
  const isForNodes =
    platforms.length === 0 ||
    read.platforms.length === 0 ||
    platforms.some((platform) => read.platforms.includes(platform));
  return {
    image,
    facts: imageFacts(read, files),
    ...("digest" in own && { digest: own.digest }),
    isLocal: "problem" in ofMirror && "problem" in own && own.problem.isAbsent === true,
    ...(!isForNodes && {
      otherPlatform: `${image} supports ${read.platforms.join(", ")}, but the cluster's nodes are ${platforms.join(", ")}; choose another image`,
    }),
  };
}

interface Found {
  readonly digest: string;
  readonly read: ConfiguredImage;
  readonly files: UserFiles | undefined;
}

async function readFrom(
  { registry, repository: path, tag, digest: pinned }: ImageName,
  users: readonly string[],
  { open = openRepository, platforms = [], cache = join(cacheDir, "images") }: ImageLookup,
  signal: AbortSignal,
): Promise<Found | { readonly problem: Problem }> {
  const again = "delete the stack file and run new again";
  try {
    const repository = await open(registry, path, signal);
    const response =
      pinned === undefined ? await repository.find(tag ?? "latest") : { state: "found" as const, digest: pinned };
    if (response.state === "refused")
      return {
        problem: {
          registry,
          reason: `answered ${response.status}`,
          fix: `docker login ${registry}, ${again}`,
          isAbsent: true,
        },
      };
    if (response.state === "absent")
      return { problem: { registry, reason: "answered 404", fix: "correct the name", isAbsent: true } };
    const { digest } = response;
    const file = join(cache, `${[digest.slice("sha256:".length), ...platforms].join("-").replaceAll("/", "-")}.json`);
    const cached = readCache(file);
    const read = cached?.read ?? (await readImageConfig(repository, digest, platforms));
    if (read === undefined) return { problem: { registry, reason: "answered 404", fix: "correct the name" } };
    const needsFiles = [read.config.User ?? "", ...users].some(isUserInFiles);
    const files = cached?.files ?? (needsFiles ? await readUsers(repository, read).catch(() => undefined) : undefined);
    if (cached === undefined || cached.files !== files) writeCache(file, { read, files });
    return { digest, read, files };
  } catch (error) {
    const { status, connectionError = failureReason(error) }: Partial<RegistryError> =
      error instanceof RegistryError ? error : {};
    const reason = signal.aborted
      ? `took longer than ${limitMilliseconds / 1000} s`
      : status === undefined
        ? `cannot be reached (${connectionError})`
        : `answered ${status}`;
    return { problem: { registry, reason, fix: again } };
  }
}

async function openRepository(registry: string, path: string, signal: AbortSignal): Promise<Repository> {
  const reason = await unreachableReason(registry);
  if (reason !== undefined) throw new Error(reason);
  return new Repository(registry, path, undefined, { tries: 1, signal });
}

type Cached = Pick<Found, "read" | "files">;

function readCache(file: string): Cached | undefined {
  // If it fails, another run is writing it, or was interrupted.
  return attempt(() => readJsonFile<Cached>(file));
}

function writeCache(file: string, cached: Cached): void {
  try {
    ensureDir(join(file, ".."));
    writeFileSync(file, JSON.stringify(cached));
  } catch {
    // Without a cache, the next run reads the image again.
  }
}
