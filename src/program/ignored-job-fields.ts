import type * as pulumi from "@pulumi/pulumi";

/**
 * Ignores the fields of a Job's template by a wildcard. For a plain path, an update by Pulumi's provider copies the live template into the
 * state, with the labels `controller-uid` and `job-name`. Its next diff fails to ignore keys with a hyphen, and replaces the Job.
 */
export const ignoreJobFields: pulumi.ResourceTransformation = ({ type, props, opts }) => {
  if (type !== "kubernetes:batch/v1:Job" || opts.ignoreChanges === undefined) return undefined;
  const ignoreChanges = opts.ignoreChanges.map((path) => (/^spec(\.template)?$/.test(path) ? `${path}.*` : path));
  return { props, opts: { ...opts, ignoreChanges } };
};
