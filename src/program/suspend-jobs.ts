import type * as pulumi from "@pulumi/pulumi";
import { change } from "../../components/platform/managed-labels.ts";
import { Manifests } from "../../components/platform/manifests.ts";
import { jobLabel } from "../plan/jobs/index.ts";

interface JobProps {
  readonly metadata: { readonly labels?: Readonly<Record<string, unknown>>; readonly annotations?: object };
  readonly spec: pulumi.Input<object>;
}

/**
 * Suspends the app's one-off Jobs during a rollback: the migration tool of an old image often refuses a newer schema. Omitting them
 * would delete those that have run, and the next `up` would run them again.
 *
 * @param jobs the names in `quorum:jobs`
 * @param onlyNew whether Jobs that exist stay as they are
 */
export function suspendJobs(jobs: readonly string[], onlyNew = false): pulumi.ResourceTransformation {
  return ({ type, props, opts }) => {
    // A Job whose changes are ignored would never be resumed.
    if (type !== "kubernetes:batch/v1:Job" || opts.ignoreChanges?.includes("spec") === true) return undefined;
    const { metadata, spec } = props as JobProps;
    if (!(opts.parent instanceof Manifests) && !jobs.includes(String(metadata.labels?.[jobLabel]))) return undefined;
    // Pulumi's provider would wait until the Job has completed.
    const annotations = change(metadata.annotations ?? {}, (given) => ({ ...given, "pulumi.com/skipAwait": "true" }));
    const suspended = change(spec, (given) => ({ ...given, suspend: true }));
    const ignoreChanges = [...(opts.ignoreChanges ?? []), ...(onlyNew ? ["spec.suspend", "metadata.annotations"] : [])];
    return {
      props: { ...props, metadata: { ...metadata, annotations }, spec: suspended },
      opts: { ...opts, ignoreChanges },
    };
  };
}
