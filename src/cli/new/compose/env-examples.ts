import { basename, dirname, join } from "node:path/posix";
import type { ProjectFiles } from "../app.ts";
import { readmeOf } from "../source-files.ts";
import { readEnvFile } from "./env-file.ts";

const exampleWord = /^(example|sample|template|dist|default)$/;
const wordsIn = (name: string): string[] => name.split(/[._-]/).filter((word) => word !== "");

/** The path of the example next to an env file, whose name has one more word: `.env.example` or `sample.env` for `.env`. */
export function exampleOf(path: string, files: ProjectFiles): string | undefined {
  const names = files.names(dirname(path)) ?? [];
  const wanted = wordsIn(basename(path)).join();
  const found = names.find((name) =>
    wordsIn(name).some((word, index, words) => exampleWord.test(word) && words.toSpliced(index, 1).join() === wanted),
  );
  return found === undefined ? documentedExample(path, files) : join(dirname(path), found);
}

/** The file that the README copies to a path. */
function documentedExample(path: string, files: ProjectFiles): string | undefined {
  return [...readmeOf(files).matchAll(/\bcp +([\w./-]+) +([\w./-]+)/g)].find(
    ([, from = "", to = ""]) => join(to) === join(path) && !/^\/|\.\./.test(from) && files.text(from) !== undefined,
  )?.[1];
}

/** The content of an env file, or of the example that is read instead. */
export const envText = (path: string, files: ProjectFiles): string | undefined =>
  files.text(files.examples?.get(join(path)) ?? path);

/** The variables of the examples that are read. Their values are in the repository, so none is a secret of the user. */
export const exampleVariables = (files: ProjectFiles): [string, string][] =>
  [...(files.examples?.values() ?? [])].flatMap((path) => Object.entries(readEnvFile(files.text(path) ?? "").values));
