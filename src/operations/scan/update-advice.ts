import { basename } from "node:path";
import type { Config } from "../../config/parse.ts";
import { toolTitles } from "../../plan/delivery/index.ts";
import type { DeliveryTool } from "../../plan/enums/index.ts";
import { namedImages } from "../../plan/features/index.ts";
import { parseImage, repositoryOf } from "../../plan/images/index.ts";
import { list } from "../../plan/util/index.ts";
import type { Release } from "../records/release.ts";
import { imageLocation } from "../records/running-release.ts";
import type { StackArguments } from "../stack/run.ts";
import { stackFlags } from "../stack/sign-in-hint.ts";
import type { RunningImage } from "./running-images.ts";

/** How a stack gets its images. */
export interface Delivery {
  readonly config: Config;
  readonly options: StackArguments;
  /** The latest release that has served. */
  readonly release: Release | undefined;
  readonly tool: DeliveryTool | undefined;
}

/** How to replace an image with one that has newer packages. */
export function updateAdvice({ reference, users }: RunningImage, delivery: Delivery): string {
  const { config, options } = delivery;
  const builds = Object.keys(config.images.builds);
  const repository = repositoryOf(reference);
  const build = basename(repository);
  const named = namedImages(config, { ...config.images, builds }).filter(
    (image) => repositoryOf(image.reference) === repository && users.includes(image.key.split(".")[1] ?? ""),
  );
  const isBuilt = builds.includes(build) && repository.endsWith(`${imageLocation(config).imageDirectory}/${build}`);
  // A service may refer to an earlier image of a build by its full name, which no rebuild changes.
  if (isBuilt && !named.some((image) => `${reference}@`.startsWith(`${image.reference}@`)))
    return `if the Dockerfile or a lock file pins the package or its base image, update that; then ${rebuildAdvice(build, delivery)}`;
  if (named.length === 0)
    return "no service or job in the stack file names this image; update the manifest or chart that does, or quorum if it adds the container";
  const keys = list(named.map(({ key }) => key));
  // `pull` only edits the stack file, and takes no context.
  const flags = stackFlags({ ...options, context: undefined });
  return named.every(({ written }) => parseImage(written)?.tag !== undefined)
    ? `run npx quorum pull ${flags}, and deploy; if the findings stay, set a newer tag in ${keys}`
    : `set a newer image in ${keys}, and deploy`;
}

/** Each case but the last is one in which `up --rebuild` would be refused. */
function rebuildAdvice(build: string, { config, options, release, tool }: Delivery): string {
  if (config.images.builds[build]?.digest !== undefined)
    return `build the image again without the cache, set its digest in quorum:images.builds.${build}.digest, and deploy`;
  if (tool !== undefined)
    return `set the base's new digest in the Dockerfile, and render the manifests for ${toolTitles[tool]} again`;
  const [from, flags] = [release?.promotedFrom, stackFlags(options)];
  if (from === undefined) return `run npx quorum up ${flags} --rebuild ${build}`;
  // A release that got its images from a file has a phrase in place of a stack's name.
  return from.includes(" ")
    ? `run up with --rebuild ${build} for the stack that builds it, and promote its images again`
    : `run npx quorum up --stack ${from} --rebuild ${build}, and npx quorum up ${flags} --images-from ${from}`;
}
