import type { Config } from "../../config/parse.ts";
import { workspace } from "../../system/paths.ts";
import { runGit } from "../../system/run.ts";

/** A commit that changed the manifests which a GitOps tool applies. */
export interface ManifestCommit {
  readonly commit: string;
  readonly time: string;
  readonly user: string;
  readonly subject: string;
}

/** Where a stack's manifests are: `DIR`, or `DIR of REPOSITORY`. */
export function manifestsLocation({ delivery: { source } }: Config, stack: string): string {
  return `${source.path ?? stack}${source.repository === undefined ? "" : ` of ${source.repository}`}`;
}

/** The last commits of a stack's manifests, the latest first; empty if they are not in this repository. */
export async function readManifestCommits({ delivery: { source } }: Config, stack: string): Promise<ManifestCommit[]> {
  const path = source.path ?? stack;
  // The top directory of another repository is not that of this one.
  if (path === "." && source.repository !== undefined) return [];
  const args = [
    "log",
    "--max-count=20",
    "--format=%H%x00%cI%x00%an%x00%s",
    "--",
    `:(top,literal)${path === "." ? "" : path}`,
  ];
  const log = await runGit(workspace.root, args).catch(() => "");
  return log
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => {
      const [commit = "", time = "", user = "", subject = ""] = line.split("\0");
      return { commit, time, user, subject };
    });
}
