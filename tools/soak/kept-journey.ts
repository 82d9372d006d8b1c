import { journeyDirectory, modeVariable, readProgress } from "../../test/soak/support/journey/progress.ts";
import { packageRoot } from "../../src/system/paths.ts";
import { idOf, type SoakFile, soakFiles } from "./files.ts";
import { fixtureNeeds, provide, startFixture } from "./prepare.ts";
import { type FileRun, runFile } from "./run-file.ts";
import { groups } from "./groups.ts";
import { fixtureOf } from "./schedule.ts";

/** A file of any group can have a journey's steps. */
function fileOf(journey: string): SoakFile {
  const file = soakFiles(packageRoot).find(({ name }) => name === journey);
  if (file !== undefined) return file;
  throw new Error(
    `${journeyDirectory} is of the journey ${journey}, which this checkout lacks; use the one that has started it`,
  );
}

async function runKept(name: string, mode: "continue" | "remove"): Promise<FileRun> {
  const file = fileOf(name);
  for (const needs of [fixtureNeeds[fixtureOf(file)], groups[file.group].needs]) await provide(needs);
  await startFixture(fixtureOf(file));
  return runFile(file.path, { env: { [modeVariable]: mode } });
}

/** What the user can do after a journey has failed; undefined if no fixture is left. */
export function keptJourneyAdvice(): string | undefined {
  const progress = readProgress();
  if (progress === undefined) return undefined;
  return [
    `the fixture of ${idOf(fileOf(progress.journey))} still runs, with its repositories in ${journeyDirectory}`,
    ...(progress.passed === undefined
      ? []
      : ["  to repeat the failed step and go on: npm run test:soak -- --continue"]),
    "  to remove it, as any other soak run does first: npm run test:soak -- --remove",
  ].join("\n");
}

/** Goes on at the step that has failed. That is no pass, so nothing is recorded. @returns the exit code */
export async function continueJourney(): Promise<number> {
  const progress = readProgress();
  if (progress?.passed === undefined)
    throw new Error(
      `no journey has failed at one of its steps, so there is none to continue; start one: npm run test:soak -- ${progress === undefined ? "journeys/NAME" : idOf(fileOf(progress.journey))}`,
    );
  const { failures } = await runKept(progress.journey, "continue");
  const passed = `the remaining steps have passed; to record a pass, run the whole journey: npm run test:soak -- ${idOf(fileOf(progress.journey))}`;
  console.log(failures.length === 0 ? passed : ["What failed:", ...failures, keptJourneyAdvice() ?? ""].join("\n"));
  return failures.length === 0 ? 0 : 1;
}

/** Its servers, ports and namespaces would be in the way of other tests. */
export async function removeKeptJourney(): Promise<void> {
  const progress = readProgress();
  if (progress === undefined || (await runKept(progress.journey, "remove")).failed === 0) return;
  throw new Error(
    `the fixture of ${idOf(fileOf(progress.journey))} could not be removed; delete all local hosts with their volumes (npx quorum local reset), and then ${journeyDirectory}`,
  );
}
