import type { ComposeService, ProjectFiles } from "../app.ts";
import { exposedPort, publicImage } from "../images/builds.ts";
import { addressedPorts, commandOf, type Environments, impliedPort, isCalled } from "./detected-calls.ts";
import { healthOf } from "../health.ts";
import { isForPrograms, portsOf, portByName } from "../images/image-ports.ts";
import { publicImageFacts } from "../images/public-images.ts";
import { listenersOf } from "./listeners.ts";
import { type Port, readPorts } from "./ports.ts";

/** Ports of each service that has one; the main one is the first. */
export function portsOfAll(
  services: readonly ComposeService[],
  environments: Environments,
  { files, given }: { readonly files: ProjectFiles; readonly given: Readonly<Record<string, number>> },
): Map<string, readonly Port[]> {
  const found = services.map((service): [string, readonly Port[]] => {
    const { name, keys } = service;
    const written = readPorts(keys["ports"], keys["expose"]);
    const addressed = addressedPorts(service, services, environments);
    if (written.length + addressed.length === 0 && given[name] === undefined && isReplaced(service, files))
      return [name, []];
    const image = publicImage(keys, files);
    const known = portsOf(image);
    const alike = services.filter((other) => image !== undefined && publicImage(other.keys, files) === image);
    const isServer = isCalled(service, services, environments);
    const peers = isCalled(service, alike, environments) ? (known?.peers ?? []) : [];
    const listening = listenersOf(service, environments.get(name));
    // A worker shares the web server's image, which exposes a port that the worker does not open.
    const isMain = isServer || (alike.length < 2 && commandOf(service).length === 0);
    const declared = known === undefined && isMain ? (service.image?.ports ?? []) : [];
    const numbers = [...new Set([...addressed, ...peers])].map((number): Port => ({ number, protocol: "TCP" }));
    const unwritten = [...numbers, ...(isServer ? declared : [])].filter(
      (port, index, all) =>
        !written.some(({ number }) => number === port.number) &&
        all.findIndex(({ number, protocol }) => number === port.number && protocol === port.protocol) === index,
    );
    const all = [...written, ...unwritten];
    const defaults = known && all.find(({ number }) => number === known.port);
    // A database listens on its image's default port, regardless of published ports, unless another one is configured.
    const own =
      known?.internal === true ? all.filter(({ number }) => mentionsPort(service, number, environments)) : written;
    // Docker also publishes ports on which nothing listens.
    const certain = own.find(
      ({ number, published }) => number === publicImageFacts(image).port && published !== undefined,
    );
    const open = defaults ?? own.find(isWebPort) ?? certain ?? own.find(({ protocol }) => protocol === "TCP") ?? own[0];
    const exposed = isServer ? exposedPort(keys, files) : undefined;
    const configured = known?.internal === true && !listening.includes(known.port ?? 0) ? listening[0] : undefined;
    const other =
      exposed ??
      known?.port ??
      healthOf(service, false).port ??
      listening.find((port) => addressed.includes(port)) ??
      addressed[0] ??
      (isMain ? (listening[0] ?? publicImageFacts(image).port) : undefined) ??
      declared[0]?.number ??
      portByName(image) ??
      impliedPort(service, services, environments);
    const number = given[name] ?? configured ?? open?.number ?? other;
    if (number === undefined) return [name, []];
    const same = all.filter((port) => port.number === number);
    const main = same.find(({ protocol, published }) => protocol === "TCP" && published !== undefined) ??
      same.find(({ published }) => published !== undefined) ??
      same.find(({ protocol }) => protocol === "TCP") ??
      same[0] ??
      declared.find((port) => port.number === number) ?? { number, protocol: "TCP" };
    return [name, [main, ...all.filter((port) => port !== main)]];
  });
  return new Map(found.filter(([, ports]) => ports.length > 0));
}

/** Programs that start a server, or an image's own entrypoint. */
const server =
  /entrypoint|\bexec\b|eswrapper|(bin\/|^)elasticsearch(\s|$)|mysqld|mariadbd|mongod\b|(redis|valkey|rabbitmq)-server|clickhouse-server|kafka-server|(^|\s)(postgres|run|start)(\s|$)/;

/** Whether a database's image runs a script or a client instead of its server, as in containers that only prepare something. */
function isReplaced(service: ComposeService, files: ProjectFiles): boolean {
  const [program = "", ...words] = commandOf(service);
  const isOther = /^(\/\S*\/)?((ba|da|a)?sh|psql|pg_\w+|mysql(dump|admin)?|mongosh?|(redis|valkey)-cli|curl)$/.test(
    program,
  );
  return isOther && isForPrograms(publicImage(service.keys, files)) && !server.test(words.join(" "));
}

/** A mail server or a Git forge also has ports for other clients, which may be listed first or last. */
const isWebPort = ({ number, protocol }: Port) => number === 80 && protocol === "TCP";

/** Whether a service's own command or environment mentions a port. */
function mentionsPort(service: ComposeService, port: number, environments: Environments): boolean {
  const values = environments.get(service.name)?.values ?? {};
  const strings = [...commandOf(service), ...Object.values(values)];
  return strings.some((word) => new RegExp(`(^|[\\s=])${port}$`).test(word));
}
