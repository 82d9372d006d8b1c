import type { PodChanges } from "../objects/index.ts";
import type { ServiceKeys, Slice } from "../../config/schema/slice.ts";
import { present } from "../util/index.ts";
import type { AutoscaleSettings } from "./scaling.ts";

/** The settings that a version overrides; undefined: as in the service. */
export interface VersionSettings extends PodChanges {
  /** Share of the requests in percent. */
  readonly weight?: number | undefined;
  readonly replicas?: number | undefined;
  readonly autoscale?: AutoscaleSettings | undefined;
  readonly resources?: object | undefined;
}

interface Versioned extends PodChanges, Slice<ServiceKeys, "replicas?" | "resources?.{}"> {
  readonly autoscale?: AutoscaleSettings | undefined;
  readonly versions?: Readonly<Record<string, VersionSettings>> | undefined;
}

/** One workload: a service's pods, or the pods of one of its versions. */
export interface VersionedWorkload<Service> {
  /** Undefined for a service without versions. */
  readonly version: string | undefined;
  /** The service's settings in this version. */
  readonly settings: Service;
}

/** A version as part of object names, which cannot have dots. */
export function slugOf(version: string): string {
  return version.replaceAll(".", "-");
}

/** Name of the workload, the autoscaler and the budget of a version, and of its own Service where it has one. */
export function versionedName(service: string, version: string | undefined): string {
  return version === undefined ? service : `${service}-${slugOf(version)}`;
}

/** Labels that select the pods of a service, or of one of its versions. */
export function podSelector(service: string, version: string | undefined): Record<string, string> {
  return { app: service, ...(version !== undefined && { version }) };
}

/** The workloads of a service: one, or one for each version with the version's settings applied. */
export function workloadsOf<Service extends Versioned>(service: Service): VersionedWorkload<Service>[] {
  if (service.versions === undefined) return [{ version: undefined, settings: service }];
  return Object.entries(service.versions).map(([version, own]) => ({
    version,
    settings: { ...service, ...over(service, own) },
  }));
}

/** A number of replicas and an autoscaler are mutually exclusive: the version's own setting wins. */
function over(service: Versioned, { replicas, autoscale, resources = {}, ...own }: VersionSettings): Versioned {
  const given = present(resources);
  return {
    // The plan only needs to know which containers there may be; the pods themselves are merged by Kubernetes' rules.
    ...(own.pod && { pod: { ...service.pod, ...own.pod } }),
    ...(own.container && { container: { ...service.container, ...own.container } }),
    ...(Object.keys(given).length > 0 && { resources: { ...service.resources, ...given } }),
    ...(replicas !== undefined && { replicas, autoscale: undefined }),
    ...(autoscale !== undefined && { autoscale, replicas: undefined }),
  };
}
