import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { Metadata } from "../plan/cluster/index.ts";
import { jobLabel } from "../plan/jobs/index.ts";
import { list } from "../plan/util/index.ts";
import { knownValue } from "./known-value.ts";

/** An object as the program has given it to Pulumi. */
export interface DeclaredObject {
  readonly kind: string;
  readonly metadata: pulumi.Input<Metadata>;
  readonly resource: pulumi.Resource;
}

/**
 * Warns of each migration that Pulumi leaves out, in a preview too. A program is not told the `--target` of its run, but a resource that is
 * left out keeps the outputs that it has in the state: here, the name of the last release's Job, or none.
 *
 * @returns their names
 */
export async function skippedMigrations(
  objects: readonly DeclaredObject[],
  jobs: Readonly<Record<string, { readonly before: readonly string[] }>>,
): Promise<string[]> {
  const found = objects.map(async ({ metadata, resource }) => {
    if (!k8s.batch.v1.Job.isInstance(resource)) return [];
    const given = pulumi.output(metadata);
    // A lifted property is known although the name is not.
    const [labels, wanted, written] = await Promise.all([
      knownValue(pulumi.output(given.labels)),
      knownValue(given.name),
      knownValue(resource.metadata.name),
    ]);
    const job = labels?.[jobLabel] ?? "";
    const { before = [] } = jobs[job] ?? {};
    // A preview knows no outputs of a Job that is to be created.
    if (before.length === 0 || written === wanted || (written === undefined && pulumi.runtime.isDryRun())) return [];
    const urn = (await knownValue(resource.urn)) ?? "";
    void pulumi.log.warn(
      `this run leaves out the migration ${job}, without which ${list(before)} must not get new code; run it without --target, or add --target '${urn}'`,
    );
    return job;
  });
  // Pulumi reports a resource that has failed.
  return (await Promise.all(found).catch(() => [])).flat();
}
