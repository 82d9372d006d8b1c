import { workspace } from "../../engine/stack-file/load-stack.ts";
import { runGit } from "../../system/run.ts";
import type { Checkout, Release } from "../records/release.ts";

/**
 * How a checkout relates to the commit that runs. `unknown`: it lacks that commit, and nothing shows that it is newer. `diverged`: it
 * is on another branch.
 */
export type Relation = "contains" | "behind" | "unknown" | "diverged";

/** How many commits are searched for the files of the one that runs, which a squash merge has under another hash. */
const searchedCommits = 500;

/** @returns undefined if the command fails, as it does without Git and outside a repository */
const git = (...args: string[]): Promise<string | undefined> =>
  runGit(workspace.root, args).then(
    (text) => text.trim(),
    () => undefined,
  );

/** The checkout's commit, with the suffix `-dirty` if it has changes. */
export const describeCommit = (): Promise<string | undefined> =>
  git("describe", "--always", "--dirty", "--abbrev=40", "--exclude=*");

export async function readCheckout(): Promise<Checkout | undefined> {
  const [commit, tree, time] = (await git("log", "-1", "--no-show-signature", "--format=%H %T %ct"))?.split(" ") ?? [];
  return commit === undefined || tree === undefined ? undefined : { commit, tree, time: Number(time) };
}

/** The commit of a release. Format 1 has only its hash. */
export function runningCommit({
  checkout,
  commit,
}: Release): (Partial<Checkout> & Pick<Checkout, "commit">) | undefined {
  const hash = checkout?.commit ?? commit?.replace(/-dirty$/, "");
  // It is read from the cluster, and becomes an argument of Git.
  return hash !== undefined && /^[0-9a-f]{40,64}$/.test(hash) ? { ...checkout, commit: hash } : undefined;
}

/** Where history cannot tell, as in a shallow clone or after the deletion of a merged branch, the times of the commits decide. */
export async function relationTo(release: Release, head: Checkout): Promise<Relation> {
  const running = runningCommit(release);
  if (running === undefined || running.commit === head.commit) return "contains";
  const isAncestor = async (older: string, newer: string) =>
    (await git("merge-base", "--is-ancestor", older, newer)) !== undefined;
  if (await isAncestor(running.commit, head.commit)) return "contains";
  if (await isAncestor(head.commit, running.commit)) return "behind";
  const [known, trees = "", shallow] = await Promise.all([
    git("rev-parse", "--verify", "--quiet", `${running.commit}^{tree}`),
    git("log", `-${searchedCommits}`, "--no-show-signature", "--format=%T %ct"),
    git("rev-parse", "--is-shallow-repository"),
  ]);
  // An earlier commit with the same files is no squash merge: the one that runs has reverted to it.
  const isSquashed = trees.split("\n").some((line) => {
    const [tree, time] = line.split(" ");
    return tree === (known ?? running.tree) && Number(time) >= (running.time ?? 0);
  });
  if (isSquashed) return "contains";
  if (shallow === "true") return head.time < (running.time ?? 0) ? "behind" : "contains";
  if (known !== undefined) return "diverged";
  const isPushed = ((await git("branch", "--remotes", "--contains", head.commit)) ?? "") !== "";
  return isPushed && head.time > (running.time ?? Date.parse(release.time) / 1000) ? "diverged" : "unknown";
}
