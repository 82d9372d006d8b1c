import { rmSync } from "node:fs";
import { afterAll, beforeAll, test } from "vitest";
import { stopAtFirstFailure } from "../../../e2e/support/story.ts";
import { journeyDirectory, modeVariable, readProgress, writeProgress } from "./progress.ts";
import type { Site } from "./site.ts";

/** What a journey runs on. It keeps its state in `journeyDirectory` and in the cluster, and none in this process. */
export interface Fixture {
  readonly site: Site;
  /** Ends when the site serves. */
  create(): Promise<void>;
  /** Takes over the fixture of a failed run, and installs the current package. */
  resume(): Promise<void>;
  /** What helps to understand a failed step. */
  describe(): Promise<string>;
  /** Also removes a fixture that is incomplete. */
  remove(): Promise<void>;
}

/**
 * When a step or the fixture's creation counts as hanging, in milliseconds. On two cores, the upgrade of three servers takes more than the
 * half hour of other soak tests, and a first fixture nearly as long, as it compiles its programs.
 */
export const stepTimeout = 3_600_000;

export type Step = (name: string, body: () => Promise<unknown>) => void;

/**
 * Declares a journey: steps that build on each other, while visitors use the site. `Site.check` follows each step. After a failure the
 * fixture stays, and `--continue` starts with the failed step.
 *
 * @param name that of the file, without `.test.ts`
 */
export function journey(name: string, fixture: Fixture, declareSteps: (step: Step) => void): void {
  const remove = async (): Promise<void> => {
    await fixture.remove();
    rmSync(journeyDirectory, { recursive: true, force: true });
  };
  const mode = process.env[modeVariable];
  if (mode === "remove") return test("the fixture of a failed run is removed", remove);

  const passed = mode === "continue" ? [...(readProgress()?.passed ?? [])] : [];
  const steps: string[] = [];
  stopAtFirstFailure();
  beforeAll(async () => {
    if (mode === "continue") await fixture.resume();
    else {
      // A cleaner of temporary files may have left repositories without the progress, by which the runner finds a fixture.
      rmSync(journeyDirectory, { recursive: true, force: true });
      writeProgress({ journey: name });
      await fixture.create();
      writeProgress({ journey: name, passed });
    }
    await fixture.site.startVisitors(mode === "continue");
  }, stepTimeout);
  afterAll(async () => {
    await fixture.site.stopVisitors();
    if (steps.every((step) => passed.includes(step))) await remove();
  });
  declareSteps((step, body) => {
    steps.push(step);
    if (passed.includes(step)) return;
    test(step, { timeout: stepTimeout }, async ({ onTestFailed }) => {
      onTestFailed(async () => console.error(await fixture.describe()), 60_000);
      await body();
      await fixture.site.check();
      passed.push(step);
      writeProgress({ journey: name, passed });
    });
  });
}
