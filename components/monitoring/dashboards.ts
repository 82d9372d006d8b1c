import { basename, dirname } from "node:path";
import {
  type DashboardFile,
  dashboardProblems,
  type DashboardSources,
  filledDashboards,
  ownFolder,
} from "../../src/plan/monitoring/index.ts";
import { type Problem, problemAt } from "../../src/plan/util/index.ts";
import { noSuchFile, packageFiles, packageText, projectFiles, projectText } from "./project-files.ts";

const shipped = "data/dashboards";
const key = "quorum:monitoring.grafana.dashboards";

let shippedOnce: readonly DashboardFile[] | undefined;

/** The dashboards of `data/dashboards/<folder>/`, unchanged. Tests check them, so commands need not. */
export function shippedDashboards(): readonly DashboardFile[] {
  return (shippedOnce ??= packageFiles(`${shipped}/*/*.json`).map((file) => ({
    file,
    folder: basename(dirname(file)),
    text: packageText(file),
  })));
}

/** The pages of `docs/runbooks`, by file name. */
export function shippedRunbooks(): Record<string, string> {
  return Object.fromEntries(packageFiles("docs/runbooks/*.md").map((file) => [basename(file), packageText(file)]));
}

/**
 * The user's own dashboards.
 *
 * @param patterns files of the project, with `*` and `**`
 */
export function ownDashboards(patterns: readonly string[]): { files: DashboardFile[]; problems: Problem[] } {
  const problems: Problem[] = [];
  const found = patterns.flatMap((pattern, index) => {
    const files = projectFiles(pattern);
    if (files.length === 0) problems.push(problemAt(`${key}[${index}]`, noSuchFile(pattern)));
    return files;
  });
  return { files: [...new Set(found)].map((file) => ({ file, folder: ownFolder, text: projectText(file) })), problems };
}

/**
 * All dashboards of a stack, in Grafana's format.
 *
 * @param sources data that the built-in dashboards can show; undefined: everything
 */
export function grafanaDashboards(patterns: readonly string[], sources?: DashboardSources): readonly DashboardFile[] {
  const shown = sources === undefined ? shippedDashboards() : filledDashboards(shippedDashboards(), sources);
  return [...shown, ...ownDashboards(patterns).files];
}

/**
 * Problems in a stack's dashboards, individually and in combination.
 *
 * @param areShown whether the stack has a component that shows them
 * @param datasources uids of the user's own
 */
export function allDashboardProblems(
  patterns: readonly string[],
  areShown: boolean,
  datasources: readonly string[] = [],
): Problem[] {
  if (!areShown) {
    const details = {
      rule: "has files, but this stack has no UI for dashboards",
      fix: "set quorum:monitoring.dashboards.enabled or .grafana.enabled to true, or remove it",
    };
    return patterns.length === 0 ? [] : [problemAt(key, details)];
  }
  if (patterns.length === 0) return [];
  const own = ownDashboards(patterns);
  return [...own.problems, ...dashboardProblems([...shippedDashboards(), ...own.files], datasources)];
}
