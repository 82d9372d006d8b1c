import type { Environment } from "../compose/compose-environment.ts";
import { commandOf, replicasOf } from "../compose/services.ts";
import type { Service } from "../images/built-image.ts";
import { isForPrograms } from "../images/known-images.ts";
import { escaped, hasAddress } from "./detected-calls.ts";

/** Whether a service has its own address, as Kafka does. Unless that is the pod's hostname, it can neither listen at it nor call it. */
export function isSelfAddressed(
  service: Service,
  environment: Environment | undefined,
  image: string | undefined,
): boolean {
  const variables = Object.entries(environment?.values ?? {}).map((pair) => pair.join("="));
  const strings = [...variables, commandOf(service).join(" ")];
  // Databases often share an env file with their clients.
  const isDatabase = isForPrograms(image) && !/kafka/.test(image ?? "");
  const isUsed = (host: string, text: string) =>
    new RegExp(`(listen|bind)[\\w.-]*[= ](\\S*[/,=])?${escaped(host)}(?![\\w.-])`, "i").test(text) ||
    (!isDatabase && (hasAddress(text, host) || new RegExp(`^\\w*(host|addr)\\w*=${escaped(host)}$`, "i").test(text)));
  return (
    replicasOf(service.keys) === undefined && service.hosts.some((host) => strings.some((text) => isUsed(host, text)))
  );
}

/**
 * A health check with localhost instead of the service's own names: in the cluster these resolve to pods that are ready, which this pod only
 * becomes by the check.
 */
export function withLocalhost(command: readonly string[], { hosts }: Pick<Service, "hosts">): string[] {
  const names = hosts.map(escaped).join("|");
  // As an address, or as the value of an option for a host.
  const address = new RegExp(`(?<![\\w.-])(?:${names})(?=:\\d)|(?<=//|@)(?:${names})(?=[:/?,;"'\\s]|$)`, "g");
  const option = new RegExp(
    `((?:^|\\s)(?:-h ?|-H |-S |--?(?:host(?:name)?|server)[= ]|nc (?:-\\w+ )*))(?:${names})(?![\\w.:/-])`,
    "g",
  );
  const isOption = /^(-h|-H|-S|--?(host(name)?|server))$/;
  return command.map((word, index) => {
    const isHost = isOption.test(command[index - 1] ?? "") || (command[0] === "nc" && !word.startsWith("-"));
    if (isHost && hosts.includes(word)) return "localhost";
    return word.replace(address, "localhost").replace(option, "$1localhost");
  });
}
