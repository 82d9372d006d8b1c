import * as pulumi from "@pulumi/pulumi";
import { readObject, withCluster } from "./cluster/cluster-reads.ts";
import type { StackContext } from "./context.ts";
import { knownCluster, knownValue } from "./known-value.ts";

/** An earlier CLI gives the replacement of a resource the old values of its ignored fields, unless these are at the top level. */
const correctCli = ">=3.250.0";

interface JobMetadata {
  readonly name?: pulumi.Input<string>;
  readonly namespace?: pulumi.Input<string>;
}

/**
 * Ignores the fields of a Job's template by a wildcard. For a plain path, an update by Pulumi's provider copies the live template into the
 * state, with the labels `controller-uid` and `job-name`. Its next diff fails to ignore keys with a hyphen, and replaces the Job.
 *
 * With an earlier CLI, nothing is ignored for a Job that does not exist, as a new run would get the image of the previous one.
 */
export function ignoreJobFields({ access, config }: StackContext): pulumi.ResourceTransformation {
  let isCorrect: Promise<boolean> | undefined;
  const needsNewFields = async (name: string | undefined, namespace: pulumi.Input<string>): Promise<boolean> => {
    isCorrect ??= pulumi.requirePulumiVersion(correctCli).then(
      () => true,
      () => false,
    );
    if (await isCorrect) return false;
    // A preview must ignore the same fields as its run, or `up --plan` fails. It only lacks the name if there is a new build.
    if (name === undefined || config.offline) return name === undefined;
    const cluster = await knownCluster(access);
    if (cluster === undefined) return true;
    const within = (await knownValue(pulumi.output(namespace))) ?? "";
    const job = { apiVersion: "batch/v1", kind: "Job", name };
    const live = await withCluster(cluster, (kubectl) => readObject(kubectl, job, within)).catch((error: unknown) => {
      if (!pulumi.runtime.isDryRun()) throw error;
      return job;
    });
    return live === undefined;
  };
  return ({ type, props, opts }) => {
    if (type !== "kubernetes:batch/v1:Job" || opts.ignoreChanges === undefined) return undefined;
    const ignoreChanges = opts.ignoreChanges.map((path) => (/^spec(\.template)?$/.test(path) ? `${path}.*` : path));
    const metadata = props["metadata"] as JobMetadata;
    // Only the name of a run changes within one resource. It can depend on a build.
    if (!pulumi.Output.isInstance<string>(metadata.name)) return { props, opts: { ...opts, ignoreChanges } };
    // The SDK reads the options only once the inputs have resolved.
    const decided = knownValue(metadata.name).then(async (known) => {
      if (await needsNewFields(known, metadata.namespace ?? "default")) ignoreChanges.length = 0;
    });
    const name = pulumi.all([metadata.name, decided]).apply(([known]) => known);
    return { props: { ...props, metadata: { ...metadata, name } }, opts: { ...opts, ignoreChanges } };
  };
}
