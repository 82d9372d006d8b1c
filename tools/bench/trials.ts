import type { Log } from "../../src/system/output.ts";
import { median, timed } from "./measure.ts";
import type { SlowLine } from "./slow-line.ts";
import { type Row, spread } from "./table.ts";

/** Work whose time is compared with that of another trial. */
export interface Trial {
  readonly title: string;
  /** Runs before each round, and is not timed. */
  readonly prepare?: () => unknown;
  readonly run: () => Promise<unknown>;
  /** Runs after each round, and is not timed. @throws if the work has not had its effect */
  readonly verify?: () => Promise<void>;
  readonly peer?: Trial | undefined;
}

interface TrialOptions {
  readonly rounds: number;
  readonly log: Log;
  /** The line that the trials use; undefined on loopback. */
  readonly line?: SlowLine | undefined;
}

/** Runs the trials and their peers in turn, and reports the medians. */
export async function runTrials(trials: readonly Trial[], { rounds, log, line }: TrialOptions): Promise<Row[]> {
  const all = [...new Set(trials.flatMap((trial) => [trial.peer ?? [], trial].flat()))];
  const samples: { trial: Trial; seconds: number; roundTrips: number }[] = [];
  const place = line === undefined ? "" : " at 100 ms";
  for (let round = 1; round <= rounds; round++)
    for (const trial of all) {
      log(`${trial.title}${place}, round ${round} of ${rounds}`);
      await trial.prepare?.();
      const before = line?.roundTrips ?? 0;
      samples.push({ trial, seconds: await timed(trial.run), roundTrips: (line?.roundTrips ?? 0) - before });
      await trial.verify?.();
    }
  const taken = (trial: Trial, figure: "seconds" | "roundTrips"): number[] =>
    samples.filter((sample) => sample.trial === trial).map((sample) => sample[figure]);
  const secondsOf = (trial: Trial): number => median(taken(trial, "seconds")) ?? NaN;
  return all.map((trial) => {
    const { title, peer } = trial;
    const remarks = [
      line && `${median(taken(trial, "roundTrips")) ?? NaN} round trips`,
      peer && `${(secondsOf(trial) / secondsOf(peer)).toFixed(1)} × ${peer.title}`,
    ];
    return { ...spread(title + place, taken(trial, "seconds")), remark: remarks.filter(Boolean).join(", ") };
  });
}
