import type { Environments } from "../compose/compose-environment.ts";
import { isTypedMap, stringsOf, type TypedMap } from "../compose/compose-file.ts";
import { mountsOf } from "../compose/mounts.ts";
import type { Port } from "../compose/ports.ts";
import { dependenciesOf } from "../compose/services.ts";
import { publicImage } from "../images/builds.ts";
import { isOwnCode, isSameImage, type Service } from "../images/built-image.ts";
import { variablesOf } from "../images/dockerfile.ts";
import { isDatabasePort, isForPrograms } from "../images/known-images.ts";
import type { ProjectFiles } from "../project/project-files.ts";
import { callsOther, namesOther } from "./detected-calls.ts";

/** Names of the services that each service and job connects to. */
export type CallGraph = ReadonlyMap<string, ReadonlySet<string>>;

export interface GraphSources {
  readonly environments: Environments;
  readonly files: ProjectFiles;
  readonly jobs: ReadonlySet<string>;
  readonly ports: ReadonlyMap<string, readonly Port[]>;
}

/** The connections that a Compose file shows, by addresses and by dependencies. */
export function callGraph(services: readonly Service[], { environments, files, jobs }: GraphSources): CallGraph {
  const calls = (item: Service, other: Service) => callsOther(item, other, environments.get(item.name));
  const isDatabase = ({ keys }: Service) => isForPrograms(publicImage(keys, files));
  const direct = new Map(
    services.map((service) => {
      // One of them may configure the database addresses for all.
      const alike = services.filter((item) => item !== service && sharesFiles(item.keys, service.keys));
      const callees = services.filter(
        (other) =>
          calls(service, other) ||
          (other !== service &&
            isDatabase(other) &&
            !dependenciesOf(other).includes(service.name) &&
            alike.some((item) => calls(item, other))),
      );
      return [service.name, new Set(callees.map(({ name }) => name))];
    }),
  );
  // A service that waits for a job to prepare a server uses the same server.
  const withJobs = (name: string, seen: readonly string[] = []): string[] =>
    [...(direct.get(name) ?? [])].flatMap((callee) =>
      jobs.has(callee) && !seen.includes(callee) ? [callee, ...withJobs(callee, [...seen, callee])] : [callee],
    );
  return new Map(services.map(({ name }) => [name, new Set(withJobs(name).filter((callee) => callee !== name))]));
}

export const calledIn = (calls: CallGraph) => new Set([...calls.values()].flatMap((callees) => [...callees]));

/** Whether two services run the same program on the same files. */
function sharesFiles(item: TypedMap, other: TypedMap): boolean {
  const sources = mountsOf(item).flatMap(({ source }) => source ?? []);
  return (
    isSameImage(item, other) && mountsOf(other).some(({ source }) => source !== undefined && sources.includes(source))
  );
}

/** Services that have a port but no known client; only other services' images can contain their names. */
export function withoutClients(
  services: readonly Service[],
  graph: CallGraph,
  { files, jobs, ports }: GraphSources,
): Service[] {
  const called = calledIn(graph);
  return services.filter(({ name, keys }) => {
    const image = publicImage(keys, files);
    // Published ports of databases are only for the developer, those of message brokers also for other apps.
    const isDatabase = isForPrograms(image) || isDatabasePort(ports.get(name)?.[0]?.number ?? 0);
    const isInside = isDatabase && !/kafka|rabbitmq/.test(image ?? "");
    return (
      !jobs.has(name) && ports.has(name) && !called.has(name) && (isInside || stringsOf(keys["ports"]).length === 0)
    );
  });
}

/** Adds connections that Compose allows within a network: all of the user's own code, all to the opened services, and those in an image's variables. */
export function withOpened(
  graph: CallGraph,
  opened: readonly Service[],
  services: readonly Service[],
  { environments, files, jobs, ports }: GraphSources,
): CallGraph {
  const servers = services.filter(({ name }) => ports.has(name) && !jobs.has(name));
  return new Map(
    services.map((service) => {
      const { name, keys } = service;
      const values = { ...variablesOf(service.image?.config.Env), ...environments.get(name)?.values };
      const others = [...opened, ...servers.filter((item) => namesOther(service, item, { values }))];
      const allowed = isOwnCode(service, files) ? servers : isForPrograms(publicImage(keys, files)) ? [] : others;
      // A job starts after its callees, so these must not wait for it.
      const isLater = (item: Service) => jobs.has(name) && (dependenciesOf(item).length > 0 || isOwnCode(item, files));
      const reached = allowed.filter(
        (item) =>
          item !== service &&
          !isLater(item) &&
          networksOf(item.keys).some((network) => networksOf(keys).includes(network)),
      );
      return [name, new Set([...(graph.get(name) ?? []), ...reached.map((item) => item.name)])];
    }),
  );
}

export function networksOf({ networks, network_mode: mode }: TypedMap): string[] {
  if (mode !== undefined && mode !== null && mode !== "bridge") return [];
  const named = isTypedMap(networks) ? Object.keys(networks) : stringsOf(networks);
  return named.length === 0 ? ["default"] : named;
}
