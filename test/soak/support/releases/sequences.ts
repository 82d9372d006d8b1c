import { Slots } from "../../../../src/system/concurrency.ts";
import { cases } from "../../../model/cases.ts";
import { runSequence } from "../../../model/sequence.ts";
import type { Step } from "../journey/journey.ts";
import type { OnLocalCluster } from "../journey/on-local-cluster.ts";
import { busyboxImages, RealWorld } from "../real-world.ts";

const sequences = [...Object.values(cases), "up web.port=3000; rollback"];

/** The named sequences of test/model with its rules, side by side, each in a stack of its own. */
export function sequenceStep(step: Step, { shop, cli }: OnLocalCluster, engine: "direct" | "plain"): void {
  step(`${engine}: the model's named sequences break no rule`, async () => {
    const images = await busyboxImages();
    // Ten runs of Pulumi at once starve the shop on two cores, and its visitors must not fail.
    const slots = new Slots(engine === "plain" ? 4 : sequences.length);
    const results = await Promise.allSettled(
      sequences.map((sequence, index) =>
        slots.run(async () => {
          const world = new RealWorld({ engine, port: 9580 + index, images, installed: shop, cli });
          try {
            await world.create();
            await runSequence(world, sequence);
          } finally {
            await world.remove();
          }
        }),
      ),
    );
    const errors = results.flatMap((result) => (result.status === "rejected" ? [result.reason as Error] : []));
    if (errors.length > 0) throw new AggregateError(errors, `${errors.length} of ${sequences.length} sequences failed`);
  });
}
