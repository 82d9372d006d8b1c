import { createHash } from "node:crypto";

/** Files of one ConfigMap or Secret, by their location in the container. */
export interface PlacedFiles {
  /** Path of their own directory; undefined: there is none. */
  readonly folder: readonly string[] | undefined;
  /** Files that are mounted individually among the image's files, which stay visible: absolute path to key. */
  readonly single: Readonly<Record<string, string>>;
}

/** Key of a file: its name, or a unique key for an absolute path, as keys cannot contain slashes. */
export function fileKey(file: string): string {
  if (!file.startsWith("/")) return file;
  const hash = createHash("sha256").update(file).digest("hex").slice(0, 8);
  return `${hash}-${file.slice(file.lastIndexOf("/") + 1)}`;
}

export function placeFiles(files: readonly string[]): PlacedFiles {
  const directory = files.filter((file) => !file.startsWith("/"));
  const single = files.filter((file) => file.startsWith("/"));
  return {
    folder: directory.length > 0 ? directory : undefined,
    single: Object.fromEntries(single.map((path) => [path, fileKey(path)])),
  };
}
