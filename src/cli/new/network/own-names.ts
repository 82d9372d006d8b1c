import type { ComposeService } from "../app.ts";
import { replicasOf } from "../compose-limits.ts";
import type { ServiceEnvironment } from "../secrets/plan-secrets.ts";
import { commandOf, escaped } from "./detected-calls.ts";

/** Whether a service listens at its own name, as Kafka does. That is the address of its Service, unless it is the pod's hostname. */
export function isSelfAddressed(service: ComposeService, environment: ServiceEnvironment | undefined): boolean {
  const variables = Object.entries(environment?.values ?? {}).map((pair) => pair.join("="));
  const names = service.hosts.map(escaped).join("|");
  const listener = new RegExp(`(?<!advertised?[._-]?)(listen|bind)[\\w.-]*[= ](\\S*[/,=])?(${names})(?![\\w.-])`, "i");
  return (
    replicasOf(service.keys) === undefined &&
    [...variables, commandOf(service).join(" ")].some((text) => listener.test(text))
  );
}

/**
 * A health check with localhost instead of the service's own names: in the cluster these resolve to pods that are ready, which this pod only
 * becomes by the check.
 */
export function withLocalhost(command: readonly string[], { hosts }: Pick<ComposeService, "hosts">): string[] {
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
