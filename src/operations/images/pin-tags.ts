import { basename } from "node:path";
import { namedImages } from "../../plan/features/index.ts";
import { hasDigest, type NamedImage } from "../../plan/images/index.ts";
import { list } from "../../plan/util/index.ts";
import { defaultsOf } from "../../config/schema/editions.ts";
import type { Config } from "../../config/parse.ts";
import { usesLocalRegistry } from "../../local/local-registry.ts";
import type { Run } from "../stack/run.ts";
import { withPullPasswords } from "../secrets/kept-secrets.ts";
import {
  imagesOfStack,
  type TaggedImage,
  type Resolved,
  resolveTag,
  shortDigest,
  unpinnableLines,
  unresolvedLines,
  withWrittenDigests,
  writeDigests,
} from "./stack-digests.ts";

/**
 * Writes the digest of each image of services and jobs that has only a tag into the stack file. The plan is then made from the file, so the
 * same commit runs the same images everywhere. An image whose digest cannot be read stays as it is.
 */
export async function pinTags(run: Run): Promise<Run> {
  const { options, log } = run;
  const { pinned, unresolved } = await resolveTags(run);
  for (const line of unresolved) log(line);
  if (pinned.length === 0) return run;
  for (const [file, own] of Map.groupBy(pinned, (image) => image.file)) {
    const names = list([...new Set(own.map(({ tagged, digest }) => `${tagged} to ${shortDigest(digest)}`))]);
    try {
      writeDigests(file, own);
      log(
        `pinned ${names} in ${basename(file)}; commit it; for newer images: npx quorum pull --stack ${options.stack}`,
      );
    } catch (error) {
      log(`${basename(file)} cannot be written (${(error as Error).message}), so ${names} is not pinned`);
    }
  }
  return { ...run, stack: run.stack.reload() };
}

/** Says what `pinTags` would write. @returns the run with those digests, as a stack that requires them is not valid without */
export async function previewPins(run: Run): Promise<Run> {
  const { stack, log } = run;
  const { pinned } = await resolveTags(run);
  if (pinned.length === 0) return run;
  const names = list([...new Set(pinned.map(({ tagged }) => tagged))]);
  log(`up first adds the digest of ${names} to ${list([...new Set(pinned.map(({ file }) => basename(file)))])}`);
  return { ...run, stack: stack.changed((sections) => withWrittenDigests(sections, pinned)) };
}

interface Pins {
  readonly pinned: readonly TaggedImage[];
  /** Messages about the others. */
  readonly unresolved: readonly string[];
}

async function resolveTags(run: Run): Promise<Pins> {
  const stack = run.stack.with({ allowsTags: true });
  const config = stack.config();
  const { "quorum:edition": edition = "1" } = stack.values().values;
  // With targets, all other workloads stay as they are.
  const isRequested = defaultsOf(Number(edition)).pinsTags && run.options.targets === undefined;
  const named = namedImages(config, { ...config.images, builds: Object.keys(config.images.builds) });
  const open = named.filter(({ written }) => !hasDigest(written));
  const unique = new Map(open.map((item) => [item.written, item]));
  if (!isRequested || open.length === 0) return { pinned: [], unresolved: [] };
  const signedIn = (await withPullPasswords({ ...run, stack })).config({ secrets: "available" });
  const responses = await Promise.all([...unique.values()].map((image) => digestToRun(image, signedIn)));
  const resolved = new Map(
    [...unique.keys()].flatMap((written, index) =>
      responses[index] === undefined ? [] : [[written, responses[index]]],
    ),
  );
  const placed = imagesOfStack(stack.options.source);
  const pinned = placed.flatMap((image) => {
    const response = image.digest === undefined ? resolved.get(image.tagged) : undefined;
    return response !== undefined && "digest" in response ? [{ ...image, digest: response.digest }] : [];
  });
  return { pinned, unresolved: [...unresolvedLines(resolved), ...unpinnableLines(open, placed)] };
}

/** The digest of what the nodes would pull; undefined for a copy whose digest may exist on this machine only. */
async function digestToRun({ reference, upstream }: NamedImage, config: Config): Promise<Resolved | undefined> {
  const pulled = await resolveTag(reference, config);
  if (reference === upstream) return pulled;
  if ("reason" in pulled && pulled.mayBeAbsent === true)
    return config.images.archives.length > 0 ? undefined : resolveTag(upstream, config);
  return usesLocalRegistry(config) ? undefined : pulled;
}
