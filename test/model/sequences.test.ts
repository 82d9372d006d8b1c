// Checks the rules of rules.ts after each step of scripted and drawn sequences.
//
//   QUORUM_SEQUENCES=2000 QUORUM_SEED=7 npm test -- test/model    draws more, and others
//   QUORUM_SEQUENCE='up web.v=2; rollback' npm test -- test/model  runs only this one, and prints its output
import * as fc from "fast-check";
import { test } from "vitest";
import { cases, regressions, withFakeFaults } from "./cases.ts";
import { fakeStep, opening } from "./draw.ts";
import { FakeWorld } from "./fake-world.ts";
import { Checkpoint, replay } from "./replay.ts";
import { stepsOf } from "./sequence.ts";

const { QUORUM_SEQUENCE: given, QUORUM_SEQUENCES: count = 20, QUORUM_SEED: seed = 1 } = process.env;

/** Sequences are drawn in groups with the same beginning, which then runs only once. */
const groupSize = 10;

class Step implements fc.AsyncCommand<{ at: Checkpoint }, FakeWorld> {
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
  }

  /** A step that is not possible does nothing. */
  check(): boolean {
    return true;
  }

  async run(model: { at: Checkpoint }, world: FakeWorld): Promise<void> {
    for (const text of stepsOf(this.#text)) model.at = await model.at.after(world, text);
  }

  toString(): string {
    return this.#text;
  }
}

const commandOf = (text: fc.Arbitrary<string>) => text.map((drawn) => new Step(drawn));
const steps = (first: fc.Arbitrary<string>, maxCommands: number) =>
  fc.tuple(commandOf(first), fc.commands([commandOf(fakeStep)], { maxCommands, size: "max" }));

async function checkGroup(number: number): Promise<void> {
  const world = await FakeWorld.start();
  const start = await Checkpoint.first(world);
  const endings = fc.iterator(steps(fakeStep, 1), { minLength: Infinity });
  const property = fc.property(steps(opening, 4), endings, async (beginning, all) => {
    // Sequences that only differ in impossible steps count as one.
    const ends = new Set<Checkpoint>();
    for (const ending of all) {
      if (ends.size >= groupSize) break;
      const model = { at: start };
      const commands = [beginning, ending].flatMap(([first, others]) => [first, ...others]);
      await fc.asyncModelRun(() => ({ model, real: world }), [...commands, new Step("recover")]);
      ends.add(model.at);
    }
  });
  const options = { seed: Number(seed) * 100_000 + number, numRuns: 1, plugins: [fc.unbiased()], endOnFailure: true };
  await fc.assert(property, options).catch(async (error: Error) => {
    throw await start.shrink(world, error.cause ?? error);
  });
}

if (given === undefined) {
  test.each(Object.entries({ ...cases, ...regressions, ...withFakeFaults }))(
    "%s",
    async (_name, sequence) => void (await replay(await FakeWorld.start(), sequence)),
  );

  const groups = Array.from({ length: Math.ceil(Number(count) / groupSize) }, (_, index) => index + 1);
  test.each(groups)("drawn sequences, group %i", checkGroup);
} else
  test("the given sequence", async () => {
    const { transcript } = await replay(await FakeWorld.start(), given);
    for (const { step: taken, text } of transcript) process.stdout.write(`$ ${taken}\n${text}\n`);
  });
