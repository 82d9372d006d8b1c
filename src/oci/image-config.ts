import { pipeline } from "node:stream";
import { constants, createGunzip, createZstdDecompress } from "node:zlib";
import { parseJson } from "../plan/util/index.ts";
import type { ImageOrigin } from "./copy.ts";
import { type Descriptor, digestOfBytes, type FetchedManifest } from "./repository.ts";
import { filesInTar } from "./tar-entries.ts";

/**
 * How an image runs by default.
 *
 * @see https://github.com/opencontainers/image-spec/blob/v1.1.1/config.md
 */
export interface ImageConfig {
  readonly User?: string;
  /** Keys like `8080/tcp`. */
  readonly ExposedPorts?: Readonly<Record<string, object>> | null;
  readonly Volumes?: Readonly<Record<string, object>> | null;
  readonly Env?: readonly string[] | null;
  readonly WorkingDir?: string;
  readonly Entrypoint?: readonly string[] | null;
  readonly Cmd?: readonly string[] | null;
  /** Docker's extension. Its durations are in nanoseconds. */
  readonly Healthcheck?: {
    readonly Test?: readonly string[] | null;
    readonly Interval?: number;
    readonly Timeout?: number;
    readonly StartPeriod?: number;
  } | null;
}

/** An image for one platform. */
export interface ConfiguredImage {
  readonly config: ImageConfig;
  /** Instructions that created the layers. */
  readonly history: readonly HistoryEntry[];
  readonly layers: readonly Descriptor[];
  /** Platforms that the image supports, such as linux/amd64; empty if only its configuration specifies one. */
  readonly platforms: readonly string[];
}

interface HistoryEntry {
  readonly created_by?: string;
  readonly empty_layer?: boolean;
}

const maxConfigBytes = 4 * 1024 * 1024;
/** Layers are compressed, so this is several times as much on disk. */
const maxLayerBytes = 64 * 1024 * 1024;
const defaultPlatform = "linux/amd64";

/**
 * Reads the configuration of an image; undefined if the registry does not have the image.
 *
 * @param platforms those of the cluster's nodes, in order of preference
 * @throws if the registry fails, or returns something else than the digests say
 */
export async function readImageConfig(
  origin: ImageOrigin,
  reference: string,
  platforms: readonly string[] = [],
): Promise<ConfiguredImage | undefined> {
  const found = await origin.manifest(reference);
  if (found === undefined) return undefined;
  const { manifests = [] } = found.manifest;
  // Attestations are listed as images for an unknown platform.
  const images = manifests.flatMap((manifest) =>
    isAttestation(manifest) ? [] : [{ ...manifest, name: platformOf(manifest) }],
  );
  const desired = [...platforms, defaultPlatform].flatMap((name) => images.find((image) => image.name === name) ?? []);
  const [chosen] = [...desired, ...images.filter(({ name }) => name.startsWith("linux/")), ...images];
  const single = chosen === undefined ? found : await origin.manifest(chosen.digest);
  return single && { ...(await configOf(origin, single)), platforms: images.map(({ name }) => name) };
}

const platformOf = ({ platform }: Descriptor) => `${platform?.os ?? "linux"}/${platform?.architecture ?? "amd64"}`;
const isAttestation = ({ platform }: Descriptor) => platform?.os === "unknown";

async function configOf(
  origin: ImageOrigin,
  { manifest, descriptor }: FetchedManifest,
): Promise<Pick<ConfiguredImage, "config" | "history" | "layers">> {
  const { config, layers = [] } = manifest;
  if (config === undefined || config.size > maxConfigBytes)
    throw new Error(`${descriptor.digest} has no configuration of a usual size; push the image again`);
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of await origin.stream(config.digest)) {
    chunks.push(chunk);
    size += chunk.length;
    if (size > config.size) break;
  }
  const bytes = Buffer.concat(chunks);
  if (digestOfBytes(bytes) !== config.digest)
    throw new Error(`the registry returned another configuration than ${config.digest}; do not trust it`);
  const read = parseJson(bytes.toString(), "the image's configuration") as {
    readonly config?: ImageConfig | null;
    readonly history?: readonly HistoryEntry[] | null;
  };
  return { config: read.config ?? {}, history: read.history ?? [], layers };
}

/** Files of an image that list its users and groups. */
export interface UserFiles {
  readonly passwd?: string | undefined;
  readonly group?: string | undefined;
}

/** Reads the lists of users and groups from the layers, the latest first; reads at most 64 MiB. */
export async function readUsers(
  origin: ImageOrigin,
  { layers, history }: Pick<ConfiguredImage, "layers" | "history">,
): Promise<UserFiles> {
  const paths = { passwd: "etc/passwd", group: "etc/group" };
  const commands = history.filter(({ empty_layer: isEmpty }) => isEmpty !== true).map((item) => item.created_by ?? "");
  const latest = layers.map((layer, index) => ({ layer, by: commands[index] ?? "" })).reverse();
  // Only few images copy these files, and copied layers may be large.
  const isCopied = ({ by }: { readonly by: string }) => /\bCOPY\b/.test(by) && !/passwd|\s\/\s/.test(by);
  const found = new Map<string, string>();
  let remaining = maxLayerBytes;
  for (const { layer } of [...latest.filter((item) => !isCopied(item)), ...latest.filter(isCopied)]) {
    const missing = Object.values(paths).filter((path) => !found.has(path));
    if (missing.length === 0 || remaining <= 0) break;
    const counted = (count: number) => (remaining -= count) > 0;
    for (const [path, content] of await filesInTar(
      unpacked(await origin.stream(layer.digest), layer, counted),
      missing,
    ))
      found.set(path, content);
  }
  return { passwd: found.get(paths.passwd), group: found.get(paths.group) };
}

/** A layer's archive, decompressed while it is read; ends early when `counted` returns false. */
function unpacked(
  chunks: AsyncIterable<Uint8Array>,
  { mediaType }: Descriptor,
  counted: (bytes: number) => boolean,
): AsyncIterable<Uint8Array> {
  const limited = async function* () {
    for await (const chunk of chunks) {
      yield chunk;
      if (!counted(chunk.length)) return;
    }
  };
  // The end may be missing.
  const unpacker = mediaType.endsWith("gzip")
    ? createGunzip({ finishFlush: constants.Z_SYNC_FLUSH })
    : mediaType.endsWith("zstd")
      ? createZstdDecompress()
      : undefined;
  // Errors are thrown where the result is read.
  return unpacker === undefined ? limited() : pipeline(limited(), unpacker, () => undefined);
}
