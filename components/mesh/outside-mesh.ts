import * as pulumi from "@pulumi/pulumi";

type Labels = Readonly<Record<string, unknown>>;
interface Template {
  readonly metadata?: { readonly labels?: Labels; readonly annotations?: pulumi.Input<Labels> };
}
interface Spec {
  readonly template?: Template;
  readonly jobTemplate?: { readonly spec?: Spec };
}

/** Label that prevents sidecar injection into a pod. */
const noProxy = { "sidecar.istio.io/inject": "false" };
/**
 * Destination ports that bypass a pod's proxy. @see https://istio.io/latest/docs/reference/config/annotations/#TrafficExcludeOutboundPorts
 */
const pastProxy = "traffic.sidecar.istio.io/excludeOutboundPorts";
const makers = /^kubernetes:(apps|batch)\/v1:(Deployment|StatefulSet|DaemonSet|Job|CronJob)$/;

/**
 * Disables sidecar injection for pods, regardless of the component that creates them: services and jobs that opt out,
 * and platform components that only connect to the API server or to a repository.
 *
 * @param apps values of their label app
 */
export function excludeFromMesh(apps: ReadonlySet<string>): pulumi.ResourceTransformation {
  return changePods((app, metadata) =>
    apps.has(app) ? { ...metadata, labels: { ...metadata.labels, ...noProxy } } : undefined,
  );
}

/**
 * Labels the lasting pods of the mesh's members. A label of their namespace alone would replace no running pod, so those would get no
 * proxy when the mesh is turned on, and keep it afterwards. A Job's template is immutable, and its next pod is new anyway.
 *
 * @param apps values of their label app
 */
export function includeInMesh(apps: ReadonlySet<string>): pulumi.ResourceTransformation {
  const label = changePods((app, metadata) =>
    apps.has(app) ? { ...metadata, labels: { ...metadata.labels, "sidecar.istio.io/inject": "true" } } : undefined,
  );
  return (resource) => (resource.type.startsWith("kubernetes:apps/") ? label(resource) : undefined);
}

/**
 * Makes connections of pods to some ports bypass their proxies.
 *
 * @param ports by label app of the pods
 */
export function bypassProxy(ports: ReadonlyMap<string, readonly number[]>): pulumi.ResourceTransformation {
  return changePods((app, metadata) => {
    const own = ports.get(app);
    if (own === undefined) return undefined;
    const annotations = pulumi
      .output(metadata.annotations ?? {})
      .apply((given) => ({ ...given, [pastProxy]: own.join(",") }));
    return { ...metadata, annotations };
  });
}

type Metadata = NonNullable<Template["metadata"]>;

/** @param change returns new metadata for pods by their label app; undefined: no change */
function changePods(change: (app: string, metadata: Metadata) => Metadata | undefined): pulumi.ResourceTransformation {
  return ({ type, props, opts }) => {
    if (!makers.test(type)) return undefined;
    const { spec } = props as { readonly spec?: Spec };
    const changed = spec && changeSpec(spec, change);
    return changed === undefined ? undefined : { props: { ...props, spec: changed }, opts };
  };
}

/** @returns undefined for pods that do not change */
function changeSpec(spec: Spec, change: (app: string, metadata: Metadata) => Metadata | undefined): Spec | undefined {
  const { template, jobTemplate } = spec;
  if (jobTemplate?.spec !== undefined) {
    const inner = changeSpec(jobTemplate.spec, change);
    return inner && { ...spec, jobTemplate: { ...jobTemplate, spec: inner } };
  }
  const app = template?.metadata?.labels?.["app"];
  const metadata = typeof app === "string" ? change(app, template?.metadata ?? {}) : undefined;
  return metadata && { ...spec, template: { ...template, metadata } };
}
