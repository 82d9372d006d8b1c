import { calleeOf } from "../calls/index.ts";
import type { StartedJob } from "../jobs/index.ts";
import { mapValues, withoutKeys } from "../util/index.ts";
import type { Skipped } from "./features.ts";
import { type ImageInputs, imagesOfService, serviceImage } from "./required-images.ts";
import type { ServiceImages } from "../workloads/index.ts";

/** Settings of a service that determine whether it can run in an environment. */
interface ServiceInputs extends ServiceImages {
  readonly volumes?: Readonly<Record<string, { readonly className?: string | undefined }>> | undefined;
}

type Caller = Pick<StartedJob, "call" | "calls">;

export interface SiteLimits {
  /** Third-party images that are unavailable in the environment. */
  readonly unavailable: readonly string[];
  /** Whether volumes without an explicit StorageClass can be provisioned. */
  readonly volumes: boolean;
}

/** The services that cannot run in an environment, by name, each with the reason. */
export function skippedServices(
  services: Readonly<Record<string, ServiceInputs>>,
  images: ImageInputs["images"],
  { unavailable, volumes }: SiteLimits,
): ReadonlyMap<string, Skipped> {
  const reasons = Object.entries(services).flatMap(([name, service]): [string, Skipped][] => {
    const needed = imagesOfService(service).flatMap((image) => serviceImage(image, images) ?? []);
    const lacks = needed.find((image) => unavailable.includes(image));
    const volume = Object.values(service.volumes ?? {}).some(({ className }) => className === undefined);
    if (lacks !== undefined) {
      return [[name, { name: `service ${name}`, reason: `image ${lacks} is unavailable here` }]];
    }
    if (!volumes && volume) {
      const reason = "its volumes need local-path-provisioner, which is skipped";
      return [[name, { name: `service ${name}`, reason }]];
    }
    return [];
  });
  return new Map(reasons);
}

/** Removes the skipped services or jobs, and the others' calls to them. */
export function withoutServices<Value extends object>(
  all: Readonly<Record<string, Value>>,
  skipped: ReadonlyMap<string, unknown>,
): Record<string, Value> {
  return mapValues(withoutKeys(all, ...skipped.keys()), (value: Value) => {
    const { calls } = value as Caller;
    return calls === undefined ? value : { ...value, calls: calls.filter((call) => !skipped.has(calleeOf(call))) };
  });
}

/** The jobs that only call a skipped service. */
export function skippedJobs(
  jobs: Readonly<Record<string, Caller>>,
  services: ReadonlyMap<string, unknown>,
): ReadonlyMap<string, Skipped> {
  return new Map(
    Object.entries(jobs).flatMap(([name, { call }]): [string, Skipped][] => {
      const callee = call?.split("/")[0] ?? "";
      if (!services.has(callee)) return [];
      return [[name, { name: `job ${name}`, reason: `service ${callee} is skipped` }]];
    }),
  );
}
