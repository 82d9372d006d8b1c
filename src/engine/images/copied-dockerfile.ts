import { copyFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isContextUrl } from "../../../components/image/context-hash.ts";
import { ensureDir } from "../../system/paths.ts";
import { type ImageJob, isRebuilding, randomTag } from "./image-job.ts";

/** The job with a changed copy of its Dockerfile in `directory`. */
function withCopy(job: ImageJob, directory: string, change: (text: string) => string): ImageJob {
  const { dockerfile: own } = job.inputs;
  const dockerfile = join(ensureDir(directory), "Dockerfile");
  writeFileSync(dockerfile, change(readFileSync(own, "utf8")));
  if (existsSync(`${own}.dockerignore`)) copyFileSync(`${own}.dockerignore`, `${dockerfile}.dockerignore`);
  return { ...job, inputs: { ...job.inputs, dockerfile } };
}

/** The job with a Dockerfile that ends with the instructions of `append`. */
export function withAppended(job: ImageJob, directory: string): ImageJob {
  const { target, append = [] } = job.inputs;
  if (append.length === 0) return job;
  const stage = target === undefined ? [] : [`FROM ${target}`];
  const copy = withCopy(job, join(directory, "appended"), (text) => [text, ...stage, ...append, ""].join("\n"));
  return { ...copy, inputs: { ...copy.inputs, target: undefined } };
}

export interface ContextImages {
  /** The job, which reads from images instead of additional contexts. */
  readonly job: ImageJob;
  /** The builds of these images, by their names in the local Docker. */
  readonly builds: ReadonlyMap<string, ImageJob>;
}

/** Docker 20.10, which Debian 12 has, has no additional contexts. Undefined if one of them is neither a directory nor an image. */
export function withContextImages(job: ImageJob, directory: string): ContextImages | undefined {
  const { additionalContexts = {}, platform } = job.inputs;
  const dockerfile = join(directory, "context.Dockerfile");
  writeFileSync(dockerfile, "FROM scratch\nCOPY . /\n");
  const [images, builds] = [new Map<string, string>(), new Map<string, ImageJob>()];
  for (const [name, context] of Object.entries(additionalContexts)) {
    const [, published] = /^docker-image:\/\/(.+)/.exec(context) ?? [];
    if (published === undefined && isContextUrl(context)) return undefined;
    const image = published ?? `localhost/quorum-context:${randomTag()}`;
    images.set(name, image);
    if (published === undefined)
      builds.set(image, { ...job, inputs: { context, dockerfile, platform, args: {} }, buildKit: {}, secretArgs: [] });
  }
  const source = /(?<=[-,=]from=|^\s*FROM\s+(?:--\S+\s+)*)[^\s,]+/gim;
  const copy = withCopy(job, join(directory, "contexts"), (text) =>
    text.replace(source, (name) => images.get(name) ?? name),
  );
  // With `--pull`, Docker would look for the images of directories in a registry.
  if (builds.size > 0 && isRebuilding(job))
    throw new Error(
      `${job.imageName} has additionalContexts, with which this Docker cannot pull a fresh base; use Docker 23 or later for --rebuild`,
    );
  const rebuildId = builds.size > 0 ? undefined : job.inputs.rebuildId;
  return { job: { ...copy, inputs: { ...copy.inputs, additionalContexts: undefined, rebuildId } }, builds };
}
