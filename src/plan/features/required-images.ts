import { hostStepImages } from "../control-plane/index.ts";
import type { BalancerSettings } from "../control-plane/layout/index.ts";
import { type EtcdJobControlPlane, etcdJobImages } from "../control-plane/etcd-jobs/index.ts";
import {
  exporterImages,
  type Exporters,
  type MonitoringImages,
  monitoringImages,
  type PlatformInputs,
} from "../catalog/index.ts";
import type { EnforcedNetwork } from "../platform/index.ts";
import { type Mapping, podImages } from "../objects/index.ts";
import { controlPlaneImages, type ImageCatalog, runsClusterRegistry } from "../images/index.ts";
import { type ServiceImages, workloadEntries } from "../workloads/index.ts";
import type { JobKeys, Slice, StackKeys } from "../../config/schema/slice.ts";
import { platformImages } from "./platform-images.ts";

/** Settings of a job that determine which image it needs. */
export interface JobImages extends Slice<JobKeys, "call?" | "image?"> {
  readonly pod?: Mapping | undefined;
}

/** Settings of a configuration that determine which third-party images it needs. */
export interface ImageInputs extends Slice<StackKeys, "storage.provisioner" | "mesh?.mode" | "mesh?.kiali.enabled"> {
  readonly images: {
    readonly builds: Readonly<Record<string, { readonly digest?: string | undefined }>>;
    readonly registry?: string;
    readonly catalog?: ImageCatalog | undefined;
  };
  readonly ingress: PlatformInputs["ingress"] & Slice<StackKeys["ingress"], "acme?">;
  readonly jobs?: Readonly<Record<string, JobImages>> | undefined;
  readonly monitoring: MonitoringImages;
  readonly exporters?: Exporters | undefined;
  readonly security: { readonly generatedSecrets: Readonly<Record<string, unknown>> };
  readonly backup?: object | undefined;
  readonly registry?: { readonly kind: "distribution" | "harbor" } | undefined;
  readonly services?:
    | Readonly<
        Record<
          string,
          ServiceImages & { readonly ingress?: object | undefined; readonly hostPorts?: object | undefined }
        >
      >
    | undefined;
  readonly ui: { readonly headlamp: { readonly enabled: boolean } };
  readonly controlPlane: EtcdJobControlPlane &
    EnforcedNetwork &
    ({ readonly mode: "existing" } | { readonly mode: "kubeadm"; readonly balancer?: BalancerSettings | undefined });
}

/** The third-party images that a configuration needs, by their names in the catalogue. */
export function requiredImages(config: ImageInputs): string[] {
  return [
    ...new Set([...appImages(config), ...monitoringImages(config.monitoring), ...exporterImages(config.exporters)]),
  ];
}

/** Images that the stack's applications need to work as intended: all except for the monitoring's. */
export function appImages(config: Omit<ImageInputs, "monitoring">): string[] {
  const { images, controlPlane, security } = config;
  const builds = Object.values(images.builds).some((build) => build.digest === undefined);
  const needed = [
    ...(controlPlane.mode === "kubeadm" ? [...controlPlaneImages, ...hostStepImages(controlPlane)] : []),
    ...etcdJobImages(controlPlane),
    ...(builds || Object.keys(security.generatedSecrets).length > 0 ? ["node"] : []),
    ...(Object.values(config.services ?? {}).some(({ hostPorts }) => hostPorts !== undefined) ? ["node"] : []),
    ...(runsClusterRegistry(images) ? ["registry"] : []),
    ...Object.values(platformImages).flatMap((imagesOf) => imagesOf(config)),
    ...Object.values(config.jobs ?? {}).flatMap((job) => jobImage(job, images) ?? []),
    ...workloadEntries(config)
      .flatMap(imagesOfService)
      .flatMap((image) => serviceImage(image, images) ?? []),
  ];
  return [...new Set(needed)];
}

/** Images that a service's pods run, by the names that the user gives them: one, or one for each version, and those of added containers. */
export function imagesOfService({ image, versions, pod }: ServiceImages): string[] {
  const images = versions === undefined ? [image] : Object.values(versions).map((version) => version.image ?? image);
  const pods = [pod, ...Object.values(versions ?? {}).map((version) => version.pod)];
  const added = pods.flatMap((item) => podImages(item)).map((item) => item.image);
  return [...new Set([...images.filter((item) => item !== undefined), ...added])];
}

/** The third-party image that a service runs; undefined for a build or a full reference. */
export function serviceImage(
  image: string | undefined,
  { builds, catalog = {} }: ImageInputs["images"],
): string | undefined {
  return image !== undefined && builds[image] === undefined && catalog[image] !== undefined ? image : undefined;
}

/** The third-party image that a job runs; undefined for a build or a full reference. */
export function jobImage({ call, image }: JobImages, images: ImageInputs["images"]): string | undefined {
  return call === undefined ? serviceImage(image, images) : "node";
}
