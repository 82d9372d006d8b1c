import { createHash, type Hash } from "node:crypto";
import { closeSync, existsSync, lstatSync, openSync, readdirSync, readFileSync, readlinkSync, readSync } from "node:fs";
import { join, resolve } from "node:path";
import { type IgnoreRules, mapValues, secretHash } from "../../src/plan/util/index.ts";
import { ignoreRules } from "./ignore-rules.ts";

/** Inputs that determine a build's result, except for the content behind its base image's tag. */
export interface BuildInputs {
  /** Absolute path of the build context. */
  readonly context: string;
  /** Absolute path of the Dockerfile. */
  readonly dockerfile: string;
  readonly args: Readonly<Record<string, string>>;
  readonly platform?: string | undefined;
  readonly target?: string | undefined;
  /** Further contexts by name: absolute paths and URLs. */
  readonly additionalContexts?: Readonly<Record<string, string>> | undefined;
  /** Instructions after those of the built stage. */
  readonly append?: readonly string[] | undefined;
  /** Distinguishes a rebuild from earlier images of the same files. */
  readonly rebuildId?: string | undefined;
}

/** The variable in which `quorum build-image` gets the inputs of an image, as JSON. */
export const imageVariable = "QUORUM_IMAGE";

export const isContextUrl = (source: string): boolean => /^([a-z][a-z+-]+:\/\/|git@|github\.com\/)/.test(source);

/** Further contexts, with absolute paths for their directories. */
export const resolveContexts = (
  root: string,
  contexts: Readonly<Record<string, string>> = {},
): Record<string, string> => mapValues(contexts, (source) => (isContextUrl(source) ? source : resolve(root, source)));

/**
 * A hash of a build's inputs: 40 hex digits, the same for the same files on any machine. File times and owners are
 * ignored; names, contents, links and the executable bit count.
 *
 * @param only absolute paths of the files and directories that count. @default all
 * @throws if the context or the Dockerfile does not exist
 */
export function contextHash(inputs: BuildInputs, only?: ReadonlySet<string>): string {
  if (!existsSync(inputs.context))
    throw new Error(`build context ${inputs.context} does not exist; set images.builds.<name>.context`);
  if (!existsSync(inputs.dockerfile)) {
    throw new Error(
      `${inputs.dockerfile} does not exist; create it, or set the Dockerfile in images.builds.<name>.dockerfile`,
    );
  }
  const hash = createHash("sha256");
  part(hash, "args", JSON.stringify(Object.entries(inputs.args).sort(([a], [b]) => (a < b ? -1 : 1))));
  part(hash, "platform", inputs.platform ?? "");
  part(hash, "target", inputs.target ?? "");
  part(hash, "dockerfile", readFileSync(inputs.dockerfile));
  if (inputs.rebuildId !== undefined) part(hash, "rebuild", inputs.rebuildId);
  for (const instruction of inputs.append ?? []) part(hash, "append", instruction);
  addDirectory(hash, inputs.context, "", ignoreRules(inputs.context, inputs.dockerfile), only);
  for (const [name, source] of Object.entries(inputs.additionalContexts ?? {}).sort(([a], [b]) => (a < b ? -1 : 1))) {
    part(hash, "context", isContextUrl(source) ? `${name}=${source}` : name);
    if (isContextUrl(source)) continue;
    if (!existsSync(source))
      throw new Error(`build context ${source} does not exist; set images.builds.<name>.additionalContexts.${name}`);
    addDirectory(hash, source, "", ignoreRules(source, join(source, "Dockerfile")), only);
  }
  return hash.digest("hex").slice(0, 40);
}

/**
 * A tag that is a hash of everything the image is built from.
 *
 * @param secretArgs names of the build arguments that are secret: tags are public, so a hash that is too expensive to
 * guess replaces their values
 * @param repository the image's name without a tag
 */
export function contentTag(inputs: BuildInputs, secretArgs: readonly string[], repository: string): string {
  const entries = Object.entries(inputs.args);
  const [hidden, plain] = [true, false].map((secret) =>
    Object.fromEntries(entries.filter(([name]) => secretArgs.includes(name) === secret)),
  ) as [Record<string, string>, Record<string, string>];
  const args = secretArgs.length === 0 ? plain : { ...plain, "": secretHash(hidden, repository) };
  return `ctx-${contextHash({ ...inputs, args })}`;
}

function addDirectory(
  hash: Hash,
  root: string,
  directory: string,
  rules: IgnoreRules,
  only?: ReadonlySet<string>,
): void {
  for (const name of readdirSync(join(root, directory)).sort()) {
    const path = directory === "" ? name : `${directory}/${name}`;
    const full = join(root, path);
    if (only?.has(full) === false) continue;
    const stat = lstatSync(full);
    const ignored = rules.ignores(path);
    if (stat.isDirectory()) {
      if (!ignored) part(hash, "folder", path);
      if (!rules.prunes(path)) addDirectory(hash, root, path, rules, only);
    } else if (ignored) continue;
    else if (stat.isSymbolicLink()) part(hash, "link", `${path}\0${readlinkSync(full)}`);
    else if (stat.isFile()) {
      part(hash, (stat.mode & 0o111) === 0 ? "file" : "program", path);
      addContent(hash, full, stat.size);
    }
  }
}

const chunk = Buffer.alloc(2 ** 20);

/** Like `part`, in chunks: Node cannot read a file of over 2 GiB at once. */
function addContent(hash: Hash, file: string, size: number): void {
  hash.update(`content ${size}\n`);
  const descriptor = openSync(file, "r");
  try {
    for (let read; (read = readSync(descriptor, chunk)) > 0;) hash.update(chunk.subarray(0, read));
  } finally {
    closeSync(descriptor);
  }
}

/** Each part is hashed with its length, so that different lists of parts never result in the same bytes. */
function part(hash: Hash, kind: string, content: string | Buffer): void {
  const bytes = typeof content === "string" ? Buffer.from(content) : content;
  hash.update(`${kind} ${bytes.length}\n`).update(bytes);
}
