import type { Config } from "../../config/parse.ts";
import { readDelivery } from "../../engine/inventory/delivered.ts";
import { toolTitles } from "../../plan/delivery/index.ts";
import type { DeliveryTool } from "../../plan/enums/index.ts";
import { list, planTable } from "../../plan/util/index.ts";
import { openStackCluster } from "../open-cluster.ts";
import { chooseCluster } from "../options/choose-cluster.ts";
import { readOptions } from "../options/options.ts";
import { printLine, printToStderr } from "../output.ts";
import { manifestsLocation, readManifestCommits } from "../releases/git-history.ts";
import { changesOf, historyTable, timeAgo } from "../releases/history-table.ts";
import { readReleases } from "../releases/release-store.ts";
import { shortCommit } from "../releases/release.ts";
import { findUnrecordedImages } from "../releases/running-release.ts";
import { createRun, type Run } from "../run.ts";

/** `quorum history`: lists a stack's releases, the latest first. */
export async function history(argv: string[]): Promise<number> {
  const run = await chooseCluster(createRun(readOptions("history", argv), printToStderr));
  const { name: stack } = run.stack;
  const { config, kubectl } = await openStackCluster(run.stack);
  const tool = await readDelivery(kubectl, stack, config.namespaces.apps);
  if (tool !== undefined) return printCommits(run, config, tool);
  const releases = await readReleases(kubectl, { stack, owner: config.owner });
  const [latest] = releases;
  const unrecorded = latest?.result === "deployed" ? await findUnrecordedImages(kubectl, config, stack, latest) : [];
  if (run.options.json) {
    const rows = releases.map((release) => {
      const { number, time, user, commit, result, rollbackTo, promotedFrom, images } = release;
      return {
        number,
        time,
        user,
        commit,
        result,
        rollbackTo,
        promotedFrom,
        images,
        changes: changesOf(release, releases),
      };
    });
    printLine(JSON.stringify({ stack, releases: rows }, null, 2));
  } else if (latest === undefined)
    printLine(`stack ${stack} has no release yet; each deployment that changes it records one`);
  else printLine(historyTable(releases, Date.now()));
  if (unrecorded.length > 0)
    run.log(`warning: the running image of ${list(unrecorded)} is in no release, as after dev`);
  return 0;
}

/** After a handover, the history is that of the rendered manifests. */
async function printCommits({ stack, options }: Run, config: Config, tool: DeliveryTool): Promise<number> {
  const commits = await readManifestCommits(config, stack.name);
  if (options.json) {
    printLine(JSON.stringify({ stack: stack.name, deliveredBy: tool, commits }, null, 2));
    return 0;
  }
  const location = manifestsLocation(config, stack.name);
  printLine(`${toolTitles[tool]} delivers stack ${stack.name}, so its history is the Git log of ${location}`);
  const rows = commits.map(({ commit, time, user, subject }) => [
    shortCommit(commit),
    timeAgo(time, Date.now()),
    user,
    subject,
  ]);
  printLine(
    rows.length > 0
      ? planTable(["commit", "when", "by", "subject"], rows, "text")
      : "this checkout has no commit of it; run git log where it is, or correct quorum:delivery.source.path",
  );
  return 0;
}
