import type { FakeWorld } from "./fake-world.ts";
import type { Model } from "./model.ts";
import { BrokenRule, deployFirst, stepsOf, takeStep } from "./sequence.ts";

/** The state of a fake world after some steps. Sequences that begin alike share it, so that those steps run only once. */
export class Checkpoint {
  static #first: Checkpoint | undefined;
  readonly model: Model;
  readonly #restore: (world: FakeWorld) => void;
  readonly #next = new Map<string, Promise<Checkpoint>>();

  private constructor(world: FakeWorld, model: Model) {
    this.model = model;
    this.#restore = world.save();
  }

  /** The state after release 1. */
  static async first(world: FakeWorld): Promise<Checkpoint> {
    const first = (Checkpoint.#first ??= new Checkpoint(world, await deployFirst(world)));
    first.#restore(world);
    return new Checkpoint(world, first.model);
  }

  /** @throws BrokenRule */
  after(world: FakeWorld, step: string): Promise<Checkpoint> {
    const take = async () => {
      this.#restore(world);
      const model = await takeStep(world, this.model, step);
      return model === this.model ? this : new Checkpoint(world, model);
    };
    const next = this.#next.get(step) ?? take();
    this.#next.set(step, next);
    return next;
  }

  /**
   * Drops each step, change and interruption without which a sequence still breaks a rule. That takes far fewer deployments than
   * fast-check needs to shrink a group of sequences.
   *
   * @returns the failure of the shortest sequence
   */
  async shrink(world: FakeWorld, failure: unknown): Promise<unknown> {
    let shortest = failure;
    for (const part of [/[^;]+; /g, / (\S+=[^ ;]*|[!~<]\w+)/g])
      for (let kept = 0; shortest instanceof BrokenRule;) {
        const { sequence } = shortest;
        const dropped = [...sequence.matchAll(part)].at(-1 - kept);
        if (dropped === undefined) break;
        const shorter = stepsOf(sequence.slice(0, dropped.index) + sequence.slice(dropped.index + dropped[0].length));
        try {
          await shorter.reduce<Promise<Checkpoint>>(
            async (at, step) => (await at).after(world, step),
            Promise.resolve(this),
          );
          kept++;
        } catch (error) {
          shortest = error;
        }
      }
    return shortest;
  }
}

/** Runs a sequence in a fake world, which is then in its last state. @throws BrokenRule */
export async function replay(world: FakeWorld, sequence: string): Promise<Model> {
  let { model } = await Checkpoint.first(world);
  for (const step of stepsOf(sequence)) model = await takeStep(world, model, step);
  return model;
}
