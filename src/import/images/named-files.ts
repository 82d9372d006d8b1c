import { basename } from "node:path/posix";
import { parseDockerIgnore } from "../../plan/util/index.ts";

/** A Dockerfile has the wildcards of a .dockerignore file. A pattern only counts as naming a hidden file if it has the dot itself. */
export const matches = (path: string, pattern: string): boolean =>
  (!path.startsWith(".") || pattern.startsWith(".")) && parseDockerIgnore(pattern).ignores(path);

/** Whether an instruction has the name of an env file, or a pattern for such files. */
export function namesFile(dockerfile: string, path: string): boolean {
  const words = dockerfile
    .replace(/^\s*#.*/gm, "")
    .replace(/\$(\{[^}]*\}|\w+)/g, "*")
    .split(/[\s"',;=[\]()]+/);
  return words.some((word) => word.includes("env") && matches(basename(path), basename(word)) && !word.endsWith("/*"));
}
