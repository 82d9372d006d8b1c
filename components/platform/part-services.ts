import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { exposure, type ExposureArgs } from "./exposure.ts";
import type { PartMetadata } from "./part-pods.ts";

interface ServiceArgs {
  /** Metadata of the component; its labels are also the selector. */
  readonly metadata: PartMetadata & Pick<k8s.types.input.meta.v1.ObjectMeta, "annotations">;
  readonly expose?: ExposureArgs | undefined;
  /** @default None */
  readonly sessionAffinity?: "ClientIP";
}

/** A port of a Service, with the name of the container's port. */
export function servicePort(name: string, port: pulumi.Input<number>, protocol = "TCP") {
  return { name, port, protocol, targetPort: name };
}

/** A Service that selects a component's pods: of type LoadBalancer if it is exposed. */
export function selectingService(
  name: string,
  { metadata, expose, ...fields }: ServiceArgs & k8s.types.input.core.v1.ServiceSpec,
  opts: pulumi.CustomResourceOptions,
): k8s.core.v1.Service {
  const { annotations, ...reach } = exposure(expose);
  const spec = { ...(fields.clusterIP !== "None" && reach), selector: metadata.labels, ...fields };
  return new k8s.core.v1.Service(name, { metadata: { ...metadata, ...(annotations && { annotations }) }, spec }, opts);
}

/** A Service for clients in the cluster, with the names of the container's ports; if it is exposed, also a public one for the first port. */
export function partService(
  name: string,
  { expose, ports, ...args }: ServiceArgs & { readonly ports: Readonly<Record<string, number>> },
  opts: pulumi.CustomResourceOptions,
): k8s.core.v1.Service {
  const all = Object.entries(ports).map(([port, number]) => servicePort(port, number));
  const service = selectingService(`${name}-service`, { ...args, ports: all }, opts);
  if (expose && all[0]) publicService(`${name}-public`, { ...args, expose, port: all[0].name }, opts);
  return service;
}

/** Service `<component>-public`, whose port is configurable: clients inside the cluster use another one with a fixed port. */
export function publicService(
  name: string,
  { port, ...args }: ServiceArgs & { readonly expose: ExposureArgs; readonly port: string },
  opts: pulumi.CustomResourceOptions,
): k8s.core.v1.Service {
  const metadata = { ...args.metadata, name: `${args.metadata.name}-public` };
  return selectingService(name, { ...args, metadata, ports: [servicePort(port, args.expose.port)] }, opts);
}
