import * as pulumi from "@pulumi/pulumi";

const accountTypes = /:(ServiceAccount|Role|RoleBinding)$/;

/**
 * Options that make the objects of a component wait until these Jobs have succeeded. The dependency is not one of an input, such as the
 * namespace: to replace a Job, Pulumi would first delete every object with such an input. Claims do not wait, as a Job may mount them.
 *
 * @param sharesAccount whether other pods use the component's ServiceAccount, which then does not wait either
 */
export function afterJobs(jobs: readonly pulumi.Resource[], sharesAccount: boolean): pulumi.ComponentResourceOptions {
  if (jobs.length === 0) return {};
  const transformation: pulumi.ResourceTransformation = ({ type, props, opts }) => {
    const isNeeded = type.endsWith(":PersistentVolumeClaim") || (sharesAccount && accountTypes.test(type));
    if (!type.startsWith("kubernetes:") || isNeeded) return undefined;
    return { props, opts: pulumi.mergeOptions(opts, { dependsOn: [...jobs] }) };
  };
  return { transformations: [transformation] };
}
