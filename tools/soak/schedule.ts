import { twoAtATime } from "../../src/system/concurrency.ts";
import type { SoakFile } from "./files.ts";
import { type Fixture, fixtures, type Group, type GroupName, groups } from "./groups.ts";

export interface Runner {
  /** Builds what a group and a fixture need. */
  readonly prepare: (group: GroupName, fixture: Fixture) => Promise<void>;
  readonly start: (fixture: Fixture) => Promise<void>;
  /**
   * @param onWait is called when the file begins its long wait
   * @returns whether it has passed
   */
  readonly runFile: (file: SoakFile, onWait?: () => void) => Promise<boolean>;
}

export const fixtureOf = ({ group, name }: SoakFile): Fixture => groups[group].except?.[name] ?? groups[group].fixture;

/** Runs the files of each fixture together, so that stack dev starts once, and again only after a failure. */
export async function runFiles(files: readonly SoakFile[], runner: Runner): Promise<void> {
  for (const fixture of fixtures) {
    let isReady = false;
    let running = 0;
    const runFile: Runner["runFile"] = async (file, onWait) => {
      // A start of the registry stops all hosts, also those of a file that waits.
      if (!isReady && (fixture === "dev" || (fixture === "registry" && running === 0))) await runner.start(fixture);
      running++;
      isReady = fixture === "dev";
      const hasPassed = await runner.runFile(file, onWait).finally(() => running--);
      isReady &&= hasPassed;
      return hasPassed;
    };
    const withFixture = files.filter((file) => fixtureOf(file) === fixture);
    for (const group of new Set(withFixture.map((file) => file.group))) {
      await runner.prepare(group, fixture);
      await runGroup(
        groups[group],
        withFixture.filter((file) => file.group === group),
        runFile,
      );
    }
  }
}

async function runGroup(
  { overlap, serial = [] }: Group,
  files: readonly SoakFile[],
  runFile: Runner["runFile"],
): Promise<void> {
  const runAll = async (some: readonly SoakFile[]): Promise<void> => {
    const paired = some.filter((file) => fixtureOf(file) === "none" && !serial.includes(file.name));
    for (const file of some) if (!paired.includes(file)) await runFile(file);
    await twoAtATime(paired, async (file) => void (await runFile(file)));
  };
  const waiting = files.find(({ name }) => name === overlap?.file);
  if (waiting === undefined) return runAll(files);
  const others = files.filter((file) => file !== waiting);
  const beside = others.filter(({ name }) => overlap?.beside?.includes(name) ?? true);
  const wait = Promise.withResolvers<void>();
  const ended = runFile(waiting, wait.resolve);
  await Promise.race([wait.promise, ended]);
  for (const result of await Promise.allSettled([ended, runAll(beside)]))
    if (result.status === "rejected") throw result.reason;
  await runAll(others.filter((file) => !beside.includes(file)));
}
