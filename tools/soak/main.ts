import { tmpdir } from "node:os";
import { compileVariable } from "../../src/local/choose-release.ts";
import { takeLock } from "../../src/system/lock.ts";
import { packageRoot as root } from "../../src/system/paths.ts";
import { git } from "../package/version.ts";
import { readArguments, type SoakArguments } from "./arguments.ts";
import { changedPaths } from "./checkout.ts";
import { idOf, type SoakFile, soakFiles } from "./files.ts";
import { conditions, type GroupName, groupNames, groups } from "./groups.ts";
import { continueJourney, keptJourneyAdvice, removeKeptJourney } from "./kept-journey.ts";
import { fixtureNeeds, provide, startFixture } from "./prepare.ts";
import { filesToRun, readResults, recordResult, resultLines, type SoakResult, verdictOf } from "./results.ts";
import { type FileRun, runFile } from "./run-file.ts";
import { runFiles } from "./schedule.ts";
import { fingerprints, selectByNames, selectByPaths } from "./select.ts";

interface Selection {
  readonly files: readonly SoakFile[];
  readonly wholeGroups: readonly GroupName[];
  /** The IDs of the files that were named singly. */
  readonly named: readonly string[];
}

/** Also prints which changes select each file. */
async function select({ names, since }: SoakArguments): Promise<Selection> {
  const words = names.length === 0 && since === undefined ? groupNames : names;
  const { groups: wholeGroups, files: named } = selectByNames(root, words);
  const changed = selectByPaths(root, since === undefined ? [] : await changedPaths(root, since));
  for (const [id, [first, ...others]] of changed)
    console.log(`${id} is selected by ${first}${others.length > 0 ? ` and ${others.length} more` : ""}`);
  const isSelected = (file: SoakFile): boolean =>
    wholeGroups.includes(file.group) || named.includes(idOf(file)) || changed.has(idOf(file));
  return { files: soakFiles(root).filter(isSelected), wholeGroups, named };
}

/** The files that cannot run on this machine, unless they were named. */
async function unableFiles({ files, named }: Selection): Promise<string[]> {
  const unable: string[] = [];
  for (const id of files.map(idOf))
    if (!named.includes(id) && (await conditions[id]?.canRun()) === false) unable.push(id);
  return unable;
}

/** The checked-out commit, as a result names it for each file. */
async function commitsOfFiles(): Promise<(id: string) => string> {
  const commit = (await git(root, "rev-parse", "--short=8", "HEAD")) ?? "";
  const dirty = selectByPaths(root, await changedPaths(root, "HEAD"));
  return (id) => (dirty.has(id) ? `${commit}-dirty` : commit);
}

function summaryLines(runs: ReadonlyMap<string, FileRun>, isPartial: boolean): { lines: string[]; failed: number } {
  const failures = [...runs].flatMap(([id, run]) =>
    verdictOf(run) === "skipped" && (!isPartial || run.passed === 0)
      ? [`  ${id}: skipped tests, which is no pass; provide what they need`]
      : run.failures,
  );
  const passed = [...runs.values()].reduce((sum, run) => sum + run.passed, 0);
  const lines = [
    ...(failures.length > 0 ? ["What failed:", ...failures] : []),
    `${passed} passed, ${failures.length} failed`,
  ];
  return { lines, failed: failures.length };
}

/** Runs the named files, and the other selected ones unless they have passed with the current code. @returns the exit code */
async function runSelection(selection: Selection, { vitest, restart = false }: SoakArguments): Promise<number> {
  const { files, wholeGroups, named } = selection;
  const [current, commitOf, unable] = await Promise.all([
    fingerprints(root, files),
    commitsOfFiles(),
    unableFiles(selection),
  ]);
  // An option of vitest can select a part of a file, and conda-forge's Kubernetes is not the one that users get.
  const isPartial = vitest.length > 0;
  const isRecorded = !isPartial && process.env[compileVariable] === "1";
  const toRun = filesToRun(current, readResults(root), (id) => restart || isPartial || named.includes(id))
    .filter((id) => !unable.includes(id))
    .flatMap((id) => files.filter((file) => idOf(file) === id));
  const runs = new Map<string, FileRun>();
  const record = (id: string, run: FileRun): void => {
    const { subject = "", test = "" } = current[id] ?? {};
    const date = new Date().toISOString().slice(0, 10);
    const result: SoakResult = {
      verdict: verdictOf(run),
      commit: commitOf(id),
      date,
      seconds: run.seconds,
      subject,
      test,
    };
    recordResult(root, id, result);
  };
  if (toRun.length > 0) await removeKeptJourney();
  await runFiles(toRun, {
    prepare: async (group, fixture) => {
      const { needs, buildsAhead = {} } = groups[group];
      for (const each of [fixtureNeeds[fixture], needs, wholeGroups.includes(group) ? buildsAhead : {}])
        await provide(each);
    },
    start: startFixture,
    runFile: async (file, onWait) => {
      const run = await runFile(file.path, { vitest, onWait });
      runs.set(idOf(file), run);
      if (isRecorded) record(idOf(file), run);
      // The fixture of a failed journey stays, so no other file can run.
      const advice = keptJourneyAdvice();
      if (advice !== undefined) throw new Error(advice);
      return run.failed === 0;
    },
  }).catch((error: unknown) => console.error((error as Error).message));
  const { lines, failed } = summaryLines(runs, isPartial);
  const leftOut = unable.map((id) => `${id} is left out, as it needs ${conditions[id]?.needs}`);
  const unrecorded = isRecorded ? [] : [`a run with options of vitest or ${compileVariable}=0 is not recorded`];
  console.log([...resultLines(current, readResults(root)), ...leftOut, ...unrecorded, "", ...lines].join("\n"));
  return failed === 0 && runs.size === toRun.length ? 0 : 1;
}

/** Fixtures have fixed names and ports, and a run begins by removing that of a journey. */
function lockFixtures(): Disposable {
  try {
    return takeLock({ root, stateDir: tmpdir() }, "quorum-soak");
  } catch (cause) {
    const holder = /\(process .*\)/.exec((cause as Error).message)?.[0];
    if (holder === undefined) throw cause;
    throw new Error(`another soak run is in progress ${holder}; wait until it ends, or stop it`, { cause });
  }
}

/** `npm run test:soak`. @returns the exit code */
export async function runSoak(argv: readonly string[]): Promise<number> {
  process.env[compileVariable] ??= "1";
  const options = readArguments(argv);
  using _lock = options.list === true ? undefined : lockFixtures();
  if (options.continue === true) return await continueJourney();
  if (options.remove === true) return await removeKeptJourney().then(() => 0);
  const selection = await select(options);
  if (selection.files.length === 0) console.log(`no change since ${options.since} selects a file`);
  else if (options.list !== true) return await runSelection(selection, options);
  else console.log(resultLines(await fingerprints(root, selection.files), readResults(root)).join("\n"));
  return 0;
}
