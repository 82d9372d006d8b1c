import { readFileSync, realpathSync, statSync } from "node:fs";
import { isAlias, isMap, isScalar, isSeq, type Scalar } from "yaml";
import { type NamedImage, parseImage } from "../../plan/images/index.ts";
import type { Mapping } from "../../plan/objects/index.ts";
import {
  aliasTargets,
  isMapping,
  list,
  mapOf,
  mapValues,
  parseYamlDocument,
  stringsIn,
} from "../../plan/util/index.ts";
import type { StackSource } from "../../engine/stack-file/read-stack.ts";
import { readTextFile } from "../../config/text-file.ts";
import { writeAtomically } from "../../system/files.ts";
import type { Config } from "../../config/parse.ts";
import { unreachableReason } from "../../oci/reach.ts";
import { failureReason } from "../../oci/registry-error.ts";
import { Repository } from "../../oci/repository.ts";

/** An image with a tag in a stack file. */
export interface TaggedImage {
  /** Name and tag. */
  readonly tagged: string;
  readonly digest: string | undefined;
  readonly file: string;
  /** Place in the file. */
  readonly from: number;
  readonly to: number;
}

/** Keys whose entries the user names, so that `image` below them is the name of a variable, a label or a file. */
const freeNames = /^(env|args|files|nodeSelector|\w*([lL]abels|[aA]nnotations))$/;

/** Images with a tag in a stack's file, and those of its bases that it does not override. */
export function imagesOfStack({ file, bases = [], values }: StackSource): TaggedImage[] {
  const used = new Set(stringsIn(values).map(({ text }) => text));
  const inherited = bases.flatMap(({ path }) => imagesIn(path)).filter((image) => used.has(writtenForm(image)));
  return [...inherited, ...imagesIn(file)];
}

const writtenForm = ({ tagged, digest }: TaggedImage): string =>
  digest === undefined ? tagged : `${tagged}@${digest}`;

/** Images with a tag, in the order of the file; for an alias, its anchor. The stack's own have none. */
export function imagesIn(file: string): TaggedImage[] {
  const text = readTextFile(file);
  const document = parseYamlDocument(text, file);
  const targets = aliasTargets(document);
  const found = new Set<Scalar>();
  const walk = (given: unknown, path: readonly string[]): void => {
    const node = isAlias(given) ? targets.get(given) : given;
    if (isScalar(node) && path.at(-1) === "image") found.add(node);
    if (isSeq(node)) for (const item of node.items) walk(item, path);
    if (!isMap(node)) return;
    for (const { key, value } of node.items) {
      const name = isAlias(key) ? targets.get(key) : key;
      if (!isScalar(name)) continue;
      // The library has a symbol for <<.
      if (typeof name.value === "symbol") walk(value, path);
      else if (mayHaveImages(path, String(name.value))) walk(value, [...path, String(name.value)]);
    }
  };
  walk(document.contents, []);
  return [...found]
    .flatMap((node) => rangeOf(node, text) ?? [])
    .map((image) => ({ ...image, file }))
    .sort((a, b) => a.from - b.from);
}

function mayHaveImages(path: readonly string[], key: string): boolean {
  if (path.length === 0) return key === "config";
  // `config:` also contains keys of other programs.
  if (path.length === 1) return /^(quorum:)?[^:]+$/.test(key);
  const isEntryName = path.length === 2 || (path.length === 4 && path[3] === "versions");
  const hasFiles = key === "config" && !path[1]?.endsWith("charts");
  return isEntryName || !(freeNames.test(key) || hasFiles);
}

/** The sections of a stack as they will be once `writeDigests` has written these images. */
export function withWrittenDigests(sections: Mapping, images: readonly TaggedImage[]): Mapping {
  const pinned = new Map<unknown, string>(images.map((image) => [image.tagged, writtenForm(image)]));
  const walk = (value: unknown, path: readonly string[]): unknown => {
    if (Array.isArray(value)) return value.map((item) => walk(item, path));
    if (!isMapping(value)) return path.at(-1) === "image" ? (pinned.get(value) ?? value) : value;
    return mapValues(value, (item, key) => (mayHaveImages(path, key) ? walk(item, [...path, key]) : item));
  };
  return mapOf(walk(sections, ["config"]));
}

function rangeOf({ value, range, type }: Scalar, text: string): Omit<TaggedImage, "file"> | undefined {
  if (typeof value !== "string" || !range) return undefined;
  const { tag, digest } = parseImage(value) ?? {};
  if (tag === undefined) return undefined;
  const [start, end] = [writtenOffset(text, range[0]), writtenOffset(text, range[1])];
  // Escapes can spell it differently; a block has a header before it.
  const from = type === "QUOTE_DOUBLE" ? start + 1 : text.lastIndexOf(value, end - value.length);
  const to = type === "QUOTE_DOUBLE" ? end - 1 : from + value.length;
  return { tagged: value.split("@")[0] ?? value, digest, from, to };
}

/** The parser's offsets count a Windows line ending as one character. */
function writtenOffset(text: string, parsed: number): number {
  let offset = parsed;
  for (let at = text.indexOf("\r\n"); at !== -1 && at < offset; at = text.indexOf("\r\n", at + 2)) offset++;
  return offset;
}

/** A line about the images with a tag that workloads run, but that are not written as a value of the file. */
export function unpinnableLines(named: readonly NamedImage[], placed: readonly TaggedImage[]): string[] {
  const written = new Set(placed.map(writtenForm));
  const keys = named.flatMap((item) => (parseImage(item.written)?.tag && !written.has(item.written) ? item.key : []));
  return keys.length === 0
    ? []
    : [`no digest can be written for ${list(keys)}: not a plain value of the stack file; set it where it is defined`];
}

/** Writes digests at the places of images, and leaves every other character of the file, and its encoding, as it is. */
export function writeDigests(file: string, images: readonly TaggedImage[]): void {
  // From the end, so that the places before stay valid.
  const updated = images.reduceRight(
    (text, { tagged, digest = "", from, to }) => `${text.slice(0, from)}${tagged}@${digest}${text.slice(to)}`,
    readTextFile(file),
  );
  writeAtomically(realpathSync(file), encodedLike(readFileSync(file), updated), statSync(file).mode);
}

/** Encodes text as the byte-order mark of a file's bytes specifies. */
function encodedLike(bytes: Buffer, text: string): Buffer {
  const mark = bytes.toString("hex", 0, 3);
  if (mark.startsWith("fffe")) return Buffer.from(`\uFEFF${text}`, "utf16le");
  if (mark.startsWith("feff")) return Buffer.from(`\uFEFF${text}`, "utf16le").swap16();
  return Buffer.from(mark === "efbbbf" ? `\uFEFF${text}` : text);
}

/** The digest of a tag, or why its registry did not return one. */
export type Resolved = { readonly digest: string } | { readonly reason: string; readonly mayBeAbsent?: true };

/** Asks the registry of an image for the digest of its tag, with the stack's credentials or those of `docker login`. */
export async function resolveTag(image: string, config: Config): Promise<Resolved> {
  const { registry = "", repository = "", tag = "latest" } = parseImage(image) ?? {};
  const unreachable = await unreachableReason(registry);
  if (unreachable !== undefined) return { reason: `${registry} cannot be reached (${unreachable})` };
  // Most runs resolve nothing, and need not load it.
  const { credentialsFor } = await import("./mirror-images.ts");
  try {
    const response = await new Repository(registry, repository, credentialsFor(registry, config), { tries: 1 }).find(
      tag,
    );
    if (response.state === "found") return { digest: response.digest };
    if (response.state === "absent") return { reason: `${registry} does not have the tag`, mayBeAbsent: true };
    return {
      reason: `${registry} answered ${response.status}; sign in with docker login ${registry}`,
      mayBeAbsent: true,
    };
  } catch (error) {
    return { reason: failureReason(error) };
  }
}

/** One line for each reason, with its images. */
export function unresolvedLines(resolved: ReadonlyMap<string, Resolved>): string[] {
  const failed = [...resolved].flatMap(([image, item]) => ("reason" in item ? [{ image, reason: item.reason }] : []));
  return [...Map.groupBy(failed, ({ reason }) => reason)].map(
    ([reason, all]) => `no digest was read for ${all.map(({ image }) => image).join(", ")}: ${reason}`,
  );
}

export const shortDigest = (digest: string | undefined): string =>
  digest?.slice("sha256:".length, "sha256:".length + 12) ?? "no digest";
