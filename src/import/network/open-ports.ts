import { listeningPorts } from "../../plan/images/index.ts";
import { valueAt } from "../../plan/util/index.ts";
import type { Environments } from "../compose/compose-environment.ts";
import { stringsOf, type Typed } from "../compose/compose-file.ts";
import { type Port, readPorts } from "../compose/ports.ts";
import { commandOf } from "../compose/services.ts";
import { publicImage } from "../images/builds.ts";
import { isOwnCode, isSameImage, type Service } from "../images/built-image.ts";
import { variablesOf } from "../images/dockerfile.ts";
import { isForPrograms, portsOf, portVariablesOf } from "../images/known-images.ts";
import { publicImageFacts } from "../images/public-images.ts";
import type { ProjectFiles } from "../project/project-files.ts";
import { addressedPorts, impliedPort, isCalled, namesOther } from "./detected-calls.ts";
import { routedPort } from "./traefik.ts";

/** Marks the service of a Dockerfile without a Compose file, whose main port is published. */
export const publishKey = "x-quorum-publish";

/** Delve, JDWP, debugpy and Node's inspector run any client's code. */
export const debuggerPorts = [2345, 5005, 5678, 9229];

/**
 * Ports of each service that has one; the main one is the first. They are those of the Compose file, else those of the image, else that
 * of the table of public images.
 *
 * @param given the user's answers
 */
export function portsOfAll(
  services: readonly Service[],
  environments: Environments,
  { files, given }: { readonly files: ProjectFiles; readonly given: Readonly<Record<string, number>> },
): Map<string, readonly Port[]> {
  const hasOwnCode = services.some((item) => isOwnCode(item, files));
  const found = services.map((service): [string, readonly Port[]] => {
    const { name, keys } = service;
    const tcp = (number: number): Port => ({ number, protocol: "TCP" });
    const image = publicImage(keys, files);
    const known = portsOf(image);
    const written = readPorts(keys["ports"], keys["expose"]);
    // Compose opens every port, so a client's address may be all that it says about one.
    const addressed = [addressedPorts(service, services, environments), routedPort(service) ?? []].flat();
    const alike = services.filter((other) => isSameImage(other.keys, keys));
    const isServer = isCalled(service, services, environments);
    const isNamed = services.some((item) => item !== service && namesOther(item, service, environments.get(item.name)));
    if (written.length + addressed.length === 0 && given[name] === undefined && runsClient(service, isNamed, files))
      return [name, []];
    // A worker shares the web server's image, which exposes a port that the worker does not open.
    const hasCommand = commandOf(service).length > 0;
    const { built, ports: ofImage = [] } = service.image ?? {};
    const isMain =
      isServer || (built === undefined ? alike.length < 2 && !hasCommand : alike.length < 2 || !hasCommand);
    const declared = (known === undefined || built?.hasPorts === true) && isMain ? ofImage : [];
    const peers = isCalled(service, alike, environments) ? (known?.peers ?? []) : [];
    const hasAll = isServer || (built === undefined ? hasOwnCode : written.length === 0 && !hasCommand);
    const all = [...written, ...[...addressed, ...peers].map(tcp), ...(hasAll ? declared : [])].filter(
      (port, index, ports) =>
        ports.findIndex((item) => item.number === port.number && item.protocol === port.protocol) === index,
    );
    const ofTable = known?.port ?? publicImageFacts(image).port;
    const isOwn = ({ number }: Port) => known?.internal !== true || mentionsPort(service, number, environments);
    // A database listens on its usual port, whichever is published, unless its own settings have another.
    const own = (known?.internal === true ? all : written).filter(isOwn);
    // The server of a base image, such as PHP-FPM, runs unless something replaces its command.
    const ofBase = ofImage.find(({ number }) => built?.hasPorts === false && !hasCommand && addressed.includes(number));
    const preferred =
      (known?.internal === true && own.length > 0 ? own : all).find(({ number }) => number === known?.port) ??
      [80, ofTable].flatMap((number) => own.filter((port) => port.number === number && port.protocol === "TCP"))[0] ??
      ofBase ??
      own.find(({ protocol, number }) => protocol === "TCP" && !debuggerPorts.includes(number)) ??
      own[0];
    const stated =
      given[name] ??
      preferred?.number ??
      (built?.hasPorts === true ? undefined : known?.port) ??
      addressed[0] ??
      healthPort(service) ??
      (isMain && built?.hasPorts !== true ? ofTable : undefined);
    const implied = impliedPort(service, services, environments);
    const usual = stated ?? declared[0]?.number ?? implied;
    if (usual === undefined) return [name, []];
    const set = portsOfVariable(service, image, environments);
    const number = set.includes(usual) ? usual : (given[name] ?? set[0] ?? usual);
    const same = [...all, ...declared].filter((port) => port.number === number);
    const main =
      same.find(({ protocol, published }) => protocol === "TCP" && published !== undefined) ??
      same.find(({ published }) => published !== undefined) ??
      same.find(({ protocol }) => protocol === "TCP") ??
      same[0] ??
      tcp(number);
    const isUncertain = hasCommand && (built !== undefined || alike.length > 1) && (stated ?? implied) === undefined;
    const first = { ...main, ...(isUncertain && { isUncertain }), ...(publishKey in keys && { published: number }) };
    return [name, [first, ...all.filter((port) => port !== main)]];
  });
  return new Map(found.filter(([, ports]) => ports.length > 0));
}

/** The ports that a variable such as PGPORT gives a known image, in the Compose file or in a Dockerfile that extends the image. */
function portsOfVariable(service: Service, image: string | undefined, environments: Environments): number[] {
  const env = { ...variablesOf(service.image?.built?.own.Env), ...environments.get(service.name)?.values };
  const value = portVariablesOf(image)
    .map((name) => env[name])
    .find(Boolean);
  return value === undefined ? [] : listeningPorts(value, [commandOf(service).join(" "), ...(service.strings ?? [])]);
}

/** The port that Compose's health check requests. */
function healthPort({ keys }: Service): number | undefined {
  const test = stringsOf(valueAt(keys, ["healthcheck", "test"]) as Typed | undefined).join(" ");
  return Number(/\/\/(?:localhost|127\.0\.0\.1):(\d+)/.exec(test)?.[1]) || undefined;
}

/** Programs that start a server, or an image's own entrypoint. */
const server =
  /entrypoint|\bexec\b|eswrapper|(bin\/|^)elasticsearch(\s|$)|mysqld(_safe)?\b|mariadbd|mongod\b|(redis|valkey|rabbitmq)-server|clickhouse-server|kafka-server|sqlservr|(?<!cqlsh )cassandra -f|(^|\s|bin\/)(postgres|run|start)(\s|$)/;

/** Whether a database's image runs a script or a client instead of its server, as in containers that only prepare something. */
function runsClient(service: Service, hasClients: boolean, files: ProjectFiles): boolean {
  const [program = "", ...words] = commandOf(service);
  const isOther = /^(\/\S*\/)?((ba|da|a)?sh|psql|pg_\w+|mysql(dump|admin)?|mongosh?|(redis|valkey)-cli|curl)$/.test(
    program,
  );
  const isScript = program.endsWith(".sh") && !program.includes("entrypoint.") && !hasClients;
  return (isOther || isScript) && isForPrograms(publicImage(service.keys, files)) && !server.test(words.join(" "));
}

/** Whether a service's own command or environment sets a port, or has an address without a host that has it. */
function mentionsPort(service: Service, port: number, environments: Environments): boolean {
  const strings = [...commandOf(service), ...Object.values(environments.get(service.name)?.values ?? {})];
  return strings.some((word) => new RegExp(String.raw`(^|[\s=]|(//|0\.0\.0\.0):)${port}($|[\s,])`).test(word));
}
