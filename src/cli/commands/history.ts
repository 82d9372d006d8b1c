import { readDelivery } from "../../engine/inventory/delivered.ts";
import { toolTitles } from "../../plan/delivery/index.ts";
import type { DeliveryTool } from "../../plan/enums/index.ts";
import { list, planTable } from "../../plan/util/index.ts";
import { type Options, readOptions } from "../options/options.ts";
import { printLine, printToStderr } from "../../system/output.ts";
import { manifestsLocation, readManifestCommits } from "../../operations/releases/git-history.ts";
import { changesOf, historyTable, timeAgo } from "../../operations/releases/history-table.ts";
import { readReleases } from "../../operations/records/release-store.ts";
import { parseRelease, shortCommit } from "../../operations/records/release.ts";
import { findUnrecordedImages } from "../../operations/records/running-release.ts";
import { findRunningStack } from "../running/open-running.ts";

/** `quorum history`: lists a stack's releases, the latest first. */
export async function history(argv: string[]): Promise<number> {
  const options = readOptions("history", argv);
  const { stack } = options;
  const { kubectl, id, outline, stored, latest } = await findRunningStack(options);
  const [tool, unrecorded] = await Promise.all([
    readDelivery(kubectl, stack, outline.appsNamespace),
    latest?.result === "deployed" ? findUnrecordedImages(kubectl, { ...outline, owner: id.owner }, stack, latest) : [],
  ]);
  if (tool !== undefined) return printCommits(options, tool);
  // If they could not be read, the second attempt says why.
  const releases = stored?.map(parseRelease) ?? (await readReleases(kubectl, id));
  if (options.json) {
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
  } else if (releases.length === 0)
    printLine(`stack ${stack} has no release yet; each deployment that changes it records one`);
  else printLine(historyTable(releases, Date.now()));
  if (unrecorded.length > 0)
    printToStderr(`warning: the running image of ${list(unrecorded)} is in no release, as after dev`);
  return 0;
}

/** After a handover, the history is that of the rendered manifests. */
async function printCommits({ stack, configFile, context, json }: Options, tool: DeliveryTool): Promise<number> {
  const config = (await import("../../engine/stack-file/load-stack.ts")).loadStack(stack, { configFile, context });
  const commits = await readManifestCommits(config, stack);
  if (json) {
    printLine(JSON.stringify({ stack, deliveredBy: tool, commits }, null, 2));
    return 0;
  }
  const location = manifestsLocation(config, stack);
  printLine(`${toolTitles[tool]} delivers stack ${stack}, so its history is the Git log of ${location}`);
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
