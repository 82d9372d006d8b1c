import { conditionOf, dependenciesOf, waitingFor } from "../compose/services.ts";
import { publicImage } from "../images/builds.ts";
import type { Service } from "../images/built-image.ts";
import { portsOf } from "../images/known-images.ts";
import { namesOther } from "../network/detected-calls.ts";
import type { App } from "./app.ts";

/**
 * `after` of a service: those whose health it waits for, and its other dependencies, as these start much later than in Compose.
 */
export function servicesBefore(service: Service, app: App): string[] {
  const { services, jobs, storage, ports, environments, files } = app;
  // A web server, or another one with the service's address, may not start without it.
  const isDependency = (item: Service) =>
    dependenciesOf(service).includes(item.name) &&
    ports.has(item.name) &&
    portsOf(publicImage(item.keys, files))?.internal !== false &&
    !namesOther(item, service, environments.get(item.name));
  // A claim is created with its service, which may be one that waits.
  const claimsOfOthers = (name: string): string[] =>
    Object.values(storage.get(name)?.volumes ?? {}).flatMap((volume) => volume.persistentVolumeClaim?.claimName ?? []);
  // A dependency may wait for that job.
  const hasClaimOfJob = [...jobs].flatMap(claimsOfOthers).some((claim) => claim.startsWith(`${service.label}-`));
  return services
    .filter((item) => conditionOf(service, item.name) === "service_healthy" || (!hasClaimOfJob && isDependency(item)))
    .filter((item) => !jobs.has(item.name) && claimsOfOthers(item.name).length === 0)
    .map(({ label }) => label);
}

/** `before` of a job; empty if it calls a service that may need one of them, as all would wait for each other. */
export function servicesAfter(job: string, { services, jobs, calls }: App): string[] {
  const waiting = (name: string) => waitingFor(name, services).filter((item) => !jobs.has(item.name));
  const needed = new Set(calls.get(job));
  for (const name of needed) for (const callee of calls.get(name) ?? []) needed.add(callee);
  const isCycle = [...jobs].flatMap(waiting).some(({ name }) => needed.has(name));
  return isCycle ? [] : waiting(job).map(({ label }) => label);
}
