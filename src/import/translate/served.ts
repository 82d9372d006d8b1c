import { nameInTable } from "../../plan/images/index.ts";
import { mapOf, withoutEmptyFields } from "../../plan/util/index.ts";
import { isTypedMap } from "../compose/compose-file.ts";
import type { Port } from "../compose/ports.ts";
import { commandOf, replicasOf } from "../compose/services.ts";
import type { Variables } from "../compose/variables.ts";
import { publicImage } from "../images/builds.ts";
import { isOwnCode, type Service } from "../images/built-image.ts";
import { variablesOf } from "../images/dockerfile.ts";
import { isDatabasePort, isForPrograms, portsOf } from "../images/known-images.ts";
import { publicImageFacts } from "../images/public-images.ts";
import { debuggerPorts, publishKey } from "../network/open-ports.ts";
import type { ProjectFiles } from "../project/project-files.ts";
import { servingKeys } from "../sources/kamal.ts";
import type { App } from "./app.ts";
import { type Health, healthOf, probeTarget } from "./health.ts";

/** A service's ports and probes. */
export function servedOf(service: Service, app: App): Record<string, unknown> {
  const { name, keys } = service;
  const image = publicImage(keys, app.files);
  const known = portsOf(image);
  const [found, ...others] = app.ports.get(name) ?? [];
  const main = found?.number;
  // A database's port is only published for the developer, also if its image is not known.
  const isInternal = ({ number }: Port) => isForPrograms(image) || isDatabasePort(number);
  const isDebugger = (port: Port) => port !== found && app.builds.has(name) && debuggerPorts.includes(port.number);
  const isOpen = (port: Port) => port.published !== undefined && !isInternal(port) && !isDebugger(port);
  const published = found !== undefined && isOpen(found) ? found.published : undefined;
  const additional = others.filter(isOpen);
  for (const port of isForPrograms(image) || found === undefined ? [] : [found, ...others])
    if ((port.published !== undefined || publishKey in keys) && (published === undefined || !isOpen(port)))
      app.report(
        name,
        "port {} is only open inside the cluster; if users need it: add it to expose, or make it the main port",
        String(port.number),
      );
  const { probes, port } = checkOf(service, known?.port !== undefined, app);
  if (found?.isUncertain === true && probes === undefined)
    app.report(name, "only its image names its port, so it has no probes; if it listens there: remove probes: false");
  // If `ports` has the number of `port`, it must also have the main port itself.
  const named = found !== undefined && others.some(({ number }) => number === main) ? [found, ...others] : others;
  // Other services connect to the container's port, and a Service has each number once.
  const isNeededInside = app.called.has(name) || others.some(({ number }) => number === published);
  const servicePort = published !== undefined && published !== main && isNeededInside ? main : undefined;
  // A load balancer listens on every port of its Service.
  const ownService = servicePort === undefined && others.length > additional.length ? true : undefined;
  return {
    // With several ports, the main one must be specified.
    port: main === known?.port && !app.builds.has(name) && others.length === 0 ? undefined : main,
    protocol: found?.protocol === "UDP" ? "udp" : undefined,
    ports: Object.fromEntries(
      named.map(({ number, protocol }) => [
        `${protocol.toLowerCase()}-${number}`,
        protocol === "UDP" ? `${number}/UDP` : number,
      ]),
    ),
    servicePort,
    expose:
      published === undefined
        ? undefined
        : withoutEmptyFields({ port: published, ports: additional.map(exposedPort), ownService }),
    replicas: replicasOf(keys),
    probes:
      port !== undefined && port !== main
        ? { ...probeTarget(probes), port }
        : (probes ?? (found?.isUncertain === true ? false : publicImageFacts(image).probes)),
    ...mapOf(keys[servingKeys]),
  };
}

/** Whether a service has probes, but perhaps nothing at its port, to which the liveness probe would connect. Docker restarts no such container. */
export function mayNotListen(service: Service, { probes }: Record<string, unknown>, app: App): boolean {
  const [port] = app.ports.get(service.name) ?? [];
  if (port === undefined || probes === undefined || probes === false) return false;
  const { command } = probeTarget(probes as Health["probes"]);
  const isWorker =
    commandOf(service).length > 0 &&
    isOwnCode(service, app.files) &&
    command?.some((word) => /localhost|127\.0\.0\.1|:\d/.test(word)) === false;
  return port.isUncertain === true || isWorker;
}

function exposedPort({ number, protocol, published }: Port): unknown {
  if (published !== number) return { port: published, targetPort: number, ...(protocol === "UDP" && { protocol }) };
  return protocol === "UDP" ? `${number}/UDP` : number;
}

/** Whether the health check of the Compose file becomes a probe. Those of known databases do not. */
export const hasCheck = (service: Service, files: ProjectFiles): boolean =>
  healthOf(service, portsOf(publicImage(service.keys, files)) !== undefined).probes !== undefined;

/**
 * Whether a server may reject requests for unknown hosts, as Django and Rails do. The kubelet asks for the pod's IP address, not for
 * localhost, so the check then runs as the command that it is.
 */
function mayCheckHost({ name, keys }: Service, { environments, files }: App): boolean {
  const lists = Object.entries(environments.get(name)?.values ?? {}).filter(([key]) =>
    /(ALLOWED|TRUSTED)_?(HOSTS?|DOMAINS)$/i.test(key),
  );
  if (lists.length > 0) return lists.some(([, hosts]) => !hosts.split(/[\s,"'[\]]+/).includes("*"));
  return ["python", "ruby"].includes(nameInTable(publicImage(keys, files) ?? ""));
}

/** The health check of the image, with the keys that the Compose file sets. */
function checkOf(service: Service, hasDefault: boolean, app: App): Health {
  const { name, keys, image } = service;
  const none = { probes: undefined, port: undefined };
  const check = isTypedMap(keys["healthcheck"]) ? keys["healthcheck"] : {};
  const own = app.secrets.services.get(name);
  if (own === undefined || check["disable"] === "true") return none;
  const ofImage = Object.entries(variablesOf(image?.config.Env)).filter(
    ([key, value]) =>
      !(key in own.generated || key in own.kept) && ![...app.privateArguments].some((text) => value.includes(text)),
  );
  const variables = { ...Object.fromEntries(ofImage), ...pickPlain(own.env) };
  const test = own.test();
  const healthcheck = { ...image?.check, ...check, ...(test !== undefined && { test }) };
  const { probes, port } = healthOf(
    { ...service, keys: { healthcheck } },
    hasDefault,
    mayCheckHost(service, app),
    variables,
  );
  const { command } = probeTarget(probes);
  if (test !== undefined)
    return { probes: command === undefined ? probes : { ...probeTarget(probes), command: own.inShell(command) }, port };
  const isOpen = (app.ports.get(name) ?? []).some(
    ({ number, isUncertain }) => number === (port ?? number) && isUncertain !== true,
  );
  // It checks the image's server, which a worker with the same image does not run.
  return isOpen || commandOf(service).length === 0 ? { probes, port } : none;
}

/** The variables that refer to no secret. */
const pickPlain = (env: Variables): Variables =>
  Object.fromEntries(Object.entries(env).filter(([, text]) => !text.includes("$")));
