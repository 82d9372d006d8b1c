import { existsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { compileVariable } from "../../src/local/choose-release.ts";
import { attempt } from "../../src/plan/util/index.ts";
import { repeatDuring } from "../../src/system/concurrency.ts";
import { inTemporaryDirectory, writeAtomically } from "../../src/system/files.ts";
import { ensureDir, packageRoot as root, stateDir } from "../../src/system/paths.ts";
import { refuseIfInterrupted } from "../../src/system/process.ts";
import { waitVariable } from "../../test/soak/support/begin-wait.ts";
import { git } from "../package/version.ts";
import { runProject } from "../run-project.ts";
import { readArguments, type SoakArguments } from "./arguments.ts";
import { changedPaths } from "./checkout.ts";
import { type SoakFile, soakFiles } from "./files.ts";
import { type GroupName, groupNames, groups, internetFiles } from "./groups.ts";
import { fixtureNeeds, provide, startFixture } from "./prepare.ts";
import { readResults, remainingFiles, soakReport, type SoakResult } from "./results.ts";
import { runFiles } from "./schedule.ts";
import { fingerprints, selectByNames, selectByPaths } from "./select.ts";

interface Selection {
  readonly files: readonly SoakFile[];
  readonly wholeGroups: readonly GroupName[];
  /** The paths of the files that were named singly. */
  readonly named: readonly string[];
  /** A line for each file of those groups that cannot run on this machine. */
  readonly leftOut: readonly string[];
}

/** Also prints which changes select each group. */
async function select({ names, since }: SoakArguments): Promise<Selection> {
  const { groups: wholeGroups, files: named } = selectByNames(
    root,
    names.length === 0 && since === undefined ? groupNames : names,
  );
  for (const [group, paths] of since === undefined ? [] : selectByPaths(root, await changedPaths(root, since))) {
    wholeGroups.push(group);
    console.log(
      `${group} is selected by ${paths.slice(0, 2).join(", ")}${paths.length > 2 ? ` and ${paths.length - 2} more` : ""}`,
    );
  }
  const files = soakFiles(root).filter(({ group, path }) => wholeGroups.includes(group) || named.includes(path));
  const unable = files.filter(({ path }) => !named.includes(path) && internetFiles[path]?.canRun() === false);
  const leftOut = unable.map(({ path }) => `${"left out".padEnd(28)}${path} needs ${internetFiles[path]?.needs}`);
  return { files: files.filter((file) => !unable.includes(file)), wholeGroups, named, leftOut };
}

/** @throws after Ctrl-C, so that an interrupted file gets no result */
async function runVitest(path: string, options: readonly string[], onWait?: () => void): Promise<SoakResult> {
  const commit = (await git(root, "rev-parse", "--short=8", "HEAD")) ?? "";
  refuseIfInterrupted();
  const startedAt = performance.now();
  const { passed, failed, skipped, failures } = await inTemporaryDirectory(
    join(tmpdir(), "quorum-test-"),
    (directory) => {
      const waitFile = join(directory, "waiting");
      return repeatDuring(
        () => runProject("soak", directory, [path, ...options], false, { [waitVariable]: waitFile }),
        async () => (existsSync(waitFile) ? onWait?.() : undefined),
        1000,
      );
    },
  );
  refuseIfInterrupted();
  return { passed, failed, skipped, failures, commit, seconds: (performance.now() - startedAt) / 1000 };
}

/** `npm run test:soak`: continues an unfinished run of the selection, or starts a new one. Named files run whatever their last result. */
export async function runSoak(argv: readonly string[]): Promise<number> {
  process.env[compileVariable] ??= "1";
  const options = readArguments(argv);
  const { files, wholeGroups, named, leftOut } = await select(options);
  if (files.length === 0 && options.since !== undefined) {
    console.log(`no change since ${options.since} selects a group`);
    return 0;
  }
  const current = await fingerprints(root, files);
  const resultsPath = join(ensureDir(stateDir), "soak-results.json");
  // An option of vitest can select a part of a file, so such a run may skip tests, and is not recorded.
  const isPartial = options.vitest.length > 0;
  const results = { ...(options.restart ? attempt(() => readResults(resultsPath)) : readResults(resultsPath)) };
  const save = (): void =>
    isPartial ? undefined : writeAtomically(resultsPath, JSON.stringify(results, undefined, 2));
  if (!options.list) {
    const isNew = options.restart === true || isPartial || remainingFiles(current, results).length === 0;
    for (const path of isNew ? Object.keys(current) : named) delete results[path];
    save();
    const remaining = remainingFiles(current, results).flatMap((path) => files.filter((file) => file.path === path));
    await runFiles(remaining, {
      prepare: async (group, fixture) => {
        const { needs, buildsAhead = {} } = groups[group];
        for (const each of [fixtureNeeds[fixture], needs, wholeGroups.includes(group) ? buildsAhead : {}])
          await provide(each);
      },
      start: startFixture,
      runFile: async ({ path }, onWait) => {
        const result = await runVitest(path, options.vitest, onWait);
        results[path] = { ...result, ...(isPartial && { skipped: 0 }), fingerprint: current[path] };
        save();
        return result.failed === 0;
      },
    }).catch((error: unknown) => console.error((error as Error).message));
  }
  console.log([...leftOut, soakReport(current, results)].join("\n"));
  return files.length > 0 && remainingFiles(current, results).length === 0 ? 0 : 1;
}
