import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { appOf } from "../../src/import/import-app.ts";
import { openSource } from "../../src/import/sources/sources.ts";
import type { UserInput } from "../../src/import/translate/translate.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";

export type Files = Readonly<Record<string, string>>;

export function writeFiles(directory: string, files: Files): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text);
  }
}

/** A repository called web. With `untracked` it is in Git, which has only the other files. */
export function repository(files: Files, untracked?: Files): string {
  const directory = join(temporaryDirectory(), "web");
  writeFiles(directory, files);
  if (untracked === undefined) return directory;
  execFileSync("git", ["init", "--quiet"], { cwd: directory });
  execFileSync("git", ["add", "--force", "."], { cwd: directory });
  writeFiles(directory, untracked);
  return directory;
}

export interface Importing extends UserInput {
  readonly from?: string | readonly string[];
  readonly untracked?: Files;
  readonly envFiles?: readonly string[];
}

/** Converts a repository that has these files, or an existing one. `said` has the comments, each after the name of its service. */
export function imported(files: Files | string, { from = ".", untracked, envFiles = [], ...input }: Importing = {}) {
  const root = typeof files === "string" ? files : repository(files, untracked);
  const inside = (paths: string | readonly string[]) => [paths].flat().map((path) => join(root, path));
  const { stack = "dev", shell = {} } = input;
  const source = openSource(inside(from), { root, shell, stack, envFiles: inside(envFiles) });
  const app = appOf(source, { images: new Map(), hasRegistry: true, ...input, stack });
  const { services = {}, jobs = {}, images } = app.sections as Record<string, Record<string, Record<string, unknown>>>;
  return {
    ...app,
    services,
    jobs,
    builds: (images?.["builds"] ?? {}) as Record<string, Record<string, unknown>>,
    note: source.kind === "compose" ? source.note : undefined,
    said: app.todos.map(({ service, text }) => `${service ?? ""}: ${text}`).join("\n"),
  };
}
