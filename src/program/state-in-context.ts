import { existsSync, readdirSync, realpathSync } from "node:fs";
import { basename, dirname, isAbsolute, join } from "node:path";
import { pathFrom } from "../system/files.ts";
import type { BuildInputs } from "../../components/image/context-hash.ts";
import { ignoreRules } from "../../components/image/ignore-rules.ts";
import { attempt, type IgnoreRules } from "../plan/util/index.ts";

/** Files that a run may write before it builds. */
const laterFiles = ["secrets.dev.yaml", "dev.kubeconfig", "dev.state.json", "passphrase", "ssh/id", "logs/image.log"];

/**
 * The problem of a build context that includes a state directory, of this project or of another one.
 *
 * @param stateDir this project's, which need not exist yet
 */
export function stateInContext(
  { context, dockerfile }: Pick<BuildInputs, "context" | "dockerfile">,
  stateDir: string,
): string | undefined {
  if (!existsSync(context)) return undefined;
  const rules = ignoreRules(context, dockerfile);
  const own = pathFrom(realpathSync(context), realPath(stateDir));
  const isBelow = !isAbsolute(own) && !`${own}/`.startsWith("../");
  const isSent = (directory: string) =>
    [...laterFiles.map((file) => `${directory}/${file}`), ...entriesBelow(context, directory, rules)].some(
      (path) => !rules.ignores(path),
    );
  const others = entriesBelow(context, "", rules).filter((path) => basename(path) === ".quorum");
  const sent = [...new Set([...(isBelow ? [own] : []), ...others])].find(isSent);
  if (sent === undefined) return undefined;
  const file = ignoreFileOf(context, dockerfile);
  const line = basename(sent) === ".quorum" ? "**/.quorum" : sent;
  return `the build context ${context} includes ${sent}/, whose kubeconfigs, keys and secrets could end up in the image; add the line ${line} at the end of ${file}`;
}

/** The file with the rules of a build context, which need not exist. */
export const ignoreFileOf = (context: string, dockerfile: string): string =>
  existsSync(`${dockerfile}.dockerignore`) ? `${dockerfile}.dockerignore` : join(context, ".dockerignore");

const realPath = (path: string): string =>
  existsSync(path) ? realpathSync(path) : join(realPath(dirname(path)), basename(path));

/** Paths below a directory of the context, except in directories that are excluded as a whole or have no project. */
export function entriesBelow(context: string, directory: string, rules: IgnoreRules): string[] {
  const isSkipped =
    (directory !== "" && rules.prunes(directory)) || ["node_modules", ".git"].includes(basename(directory));
  // The build reports a directory that it needs and cannot read.
  const entries = isSkipped
    ? []
    : (attempt(() => readdirSync(join(context, directory), { withFileTypes: true })) ?? []);
  return entries.flatMap((entry) => {
    const path = directory === "" ? entry.name : `${directory}/${entry.name}`;
    if (entry.isSymbolicLink()) return [];
    return [path, ...(entry.isDirectory() ? entriesBelow(context, path, rules) : [])];
  });
}
