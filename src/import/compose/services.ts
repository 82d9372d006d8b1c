import { valueAt } from "../../plan/util/index.ts";
import { labelOf } from "../project/label-names.ts";
import { isTypedMap, stringsOf, type Typed, type TypedMap } from "./compose-file.ts";
import { wordsOf } from "./words.ts";

/** A service to convert, with all variables substituted. */
export interface ComposeService {
  readonly name: string;
  /** Its name in the stack. */
  readonly label: string;
  /** Its hostnames in Compose, starting with its own name. */
  readonly hosts: readonly string[];
  readonly keys: TypedMap;
}

/** Whether these profiles enable a service; a service without profiles is always enabled. */
export function isRequested(keys: Typed | undefined, profiles: readonly string[]): boolean {
  const own = isTypedMap(keys) ? stringsOf(keys["profiles"]) : [];
  return own.length === 0 || profiles.includes("*") || own.some((profile) => profiles.includes(profile));
}

/**
 * The services with these names, each with a name for the stack.
 *
 * @param project the name of the Compose project
 */
export function servicesNamed(names: readonly string[], all: TypedMap, project: string): ComposeService[] {
  // A name that is valid stays, even if another one would become the same.
  const taken = new Set(names.filter((name) => labelOf(name) === name));
  return Object.entries(all).flatMap(([name, keys]) => {
    if (!names.includes(name) || !isTypedMap(keys)) return [];
    let label = labelOf(name);
    while (label !== name && taken.has(label)) label += "-2";
    taken.add(label);
    return { name, label, keys, hosts: hostsOf(name, keys, all, project) };
  });
}

/** All hostnames of a service in Compose, except another service's name, and those that mean the own machine to a pod or a browser. */
function hostsOf(name: string, keys: TypedMap, services: TypedMap, project: string): string[] {
  const all = Object.values(services).filter(isTypedMap);
  const networks = isTypedMap(keys["networks"]) ? Object.values(keys["networks"]).filter(isTypedMap) : [];
  const aliases = networks.flatMap((network) => stringsOf(network["aliases"]));
  const links = all
    .flatMap((other) => stringsOf(other["links"]))
    .flatMap((link) => (link.startsWith(`${name}:`) ? [link.slice(name.length + 1)] : []));
  // A hostname with a domain is meant for browsers too.
  const own = [
    ...stringsOf(keys["container_name"]),
    ...stringsOf(keys["hostname"]).filter((host) => !host.includes(".")),
  ];
  const given = all.flatMap((other) => stringsOf(other["container_name"]));
  const isSingle = !("container_name" in keys) && replicasOf(keys) === undefined;
  const byDefault = (isSingle ? [`${project}-${name}-1`, `${project}_${name}_1`] : []).filter(
    (host) => !given.includes(host),
  );
  const others = [...own, ...aliases, ...links, ...byDefault].filter(
    (other) => !Object.hasOwn(services, other) && !/(^|\.)localhost$|^$/.test(other),
  );
  return [...new Set([name, ...others])];
}

/** Names of a service's dependencies and links. */
export function dependenciesOf({ keys }: Pick<ComposeService, "keys">): string[] {
  const depends = keys["depends_on"];
  const links = stringsOf(keys["links"]).map((link) => link.split(":")[0] ?? link);
  return [...(isTypedMap(depends) ? Object.keys(depends) : stringsOf(depends)), ...links];
}

/**
 * The services that wait for one to finish. That is the only sign of a job in Compose: servers also have `restart: "no"`, and steps
 * that end also have `on-failure`.
 */
export const waitingFor = (name: string, all: readonly ComposeService[]): ComposeService[] =>
  all.filter((service) => conditionOf(service, name) === "service_completed_successfully");

export const conditionOf = ({ keys }: ComposeService, name: string): unknown =>
  valueAt(keys, ["depends_on", name, "condition"]);

/** Undefined for a single container. */
export function replicasOf(keys: TypedMap): number | undefined {
  const replicas = Number((valueAt(keys, ["deploy", "replicas"]) ?? keys["scale"]) || 1);
  return replicas > 1 || replicas === 0 ? replicas : undefined;
}

/** A service's entrypoint and command, as far as the Compose file sets them. */
export const commandOf = ({ keys }: Pick<ComposeService, "keys">): string[] => [
  ...(wordsOf(keys["entrypoint"]) ?? []),
  ...(wordsOf(keys["command"]) ?? []),
];
