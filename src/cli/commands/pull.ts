import { readOptions } from "../options/options.ts";
import { printLine } from "../../system/output.ts";
import { namedImages } from "../../plan/features/index.ts";
import { attempt, count } from "../../plan/util/index.ts";
import {
  imagesOfStack,
  resolveTag,
  shortDigest,
  unpinnableLines,
  unresolvedLines,
  writeDigests,
} from "../../operations/images/stack-digests.ts";
import { withPullPasswords } from "../../operations/secrets/kept-secrets.ts";
import { createRun } from "../create-run.ts";

/** `npx quorum pull`: pins the third-party images of a stack to the digests that their tags have now. */
export async function pull(argv: string[]): Promise<number> {
  const options = readOptions("pull", argv);
  const given = createRun(options);
  // Before its first deployment, a stack lacks the values of its program.
  const isWhole = attempt(() => given.stack.config({ allowsTags: true })) !== undefined;
  const run = isWhole
    ? given
    : await (await import("../../operations/stack/rendered-config.ts")).withRenderedConfig(given, "review");
  const { stack } = run;
  const signedIn = await withPullPasswords({ ...run, stack: stack.with({ allowsTags: true }) });
  const config = signedIn.config({ secrets: "available" });
  const { file } = stack.options.source;
  const images = imagesOfStack(stack.options.source);
  const tags = [...new Set(images.map(({ tagged }) => tagged))];
  const resolved = new Map(await Promise.all(tags.map(async (tag) => [tag, await resolveTag(tag, config)] as const)));
  const changed = images.flatMap((image) => {
    const latest = resolved.get(image.tagged);
    const isNew = latest !== undefined && "digest" in latest && latest.digest !== image.digest;
    return isNew ? [{ ...image, before: image.digest, digest: latest.digest }] : [];
  });
  const named = namedImages(config, { ...config.images, builds: Object.keys(config.images.builds) });
  const unresolved = [...unresolvedLines(resolved), ...unpinnableLines(named, images)];
  const changes = changed.map(
    ({ tagged, before, digest }) => `${tagged}: ${shortDigest(before)} → ${shortDigest(digest)}`,
  );
  for (const line of [...unresolved, ...new Set(changes)]) printLine(line);
  if (Object.keys(config.manifests).length > 0 || Object.values(config.charts).some(({ key }) => key === undefined))
    printLine("the images in the files of quorum:manifests and quorum:charts are not checked");
  if (changed.length === 0) {
    const checked = images.length === 0 ? "has no image with a tag" : "has the latest digests";
    printLine(`${file} ${unresolved.length === 0 ? checked : "is unchanged"}`);
    return 0;
  }
  const preview = `npx quorum preview --stack ${options.stack}`;
  for (const [path, own] of Map.groupBy(changed, (image) => image.file)) {
    writeDigests(path, own);
    printLine(`${path} has ${count(own.length, "new digest")}; ${preview} shows the changes`);
  }
  return 0;
}
