import type { ComposeService } from "../app.ts";
import type { App } from "../compose-service.ts";
import { dotenvOf } from "../compose/compose-environment.ts";
import type { Variables } from "../compose/variables.ts";
import { isForPrograms, portByName } from "../images/image-ports.ts";
import { commandOf } from "./detected-calls.ts";
import { dockerHost, portKeyOf } from "./docker-host.ts";

/** A server outside the stack, whose address is in a variable. */
export interface OtherServer {
  readonly variable: string;
  /** Undefined if it is unknown, or pods cannot resolve the host. */
  readonly port: number | undefined;
  /** Whether it is a database or a broker. */
  readonly isNeeded: boolean;
}

const ofMachine = /^(localhost|127\.[\d.]+|0\.0\.0\.0)$|\.localhost$/;
const resolvable = /^([\w-]+\.)+(?!local$)[a-z]{2,}$|^\d+(\.\d+){3}$/;
/** `postgres://shop@db.example.org`, `kafka.example.org:9092`, and SQL Server's `db.example.org,1433`. */
const address = /(?:(?<![\w+])([\w+]+):\/\/(?:[^\s,]*@)?|(?<![\w.@/-]))([\w.-]+)(?:[:,](\d{2,5})(?![\w.@]))?/gi;
const databaseScheme = /^(postgres|mysql|mariadb|mongodb|redis|amqp)/;
const hostVariable = /(?<=\w)_?(HOST(NAME)?|SERVER)$/;
const databaseVariable = /(^|_)DB_|DATABASE|SQL|AMQP|RABBIT/;
/** They have the addresses of browsers. */
const ofClients = /CORS|ORIGIN/i;

/** A database may share an env file with its clients, but does not use their addresses. */
function settingsOf({ name, keys }: ComposeService, { environments, files }: App): Variables {
  const { image, values } = environments.get(name) ?? {};
  return isForPrograms(image) ? {} : { ...dotenvOf(keys, files), ...values };
}

export function otherServers(service: ComposeService, app: App): OtherServer[] {
  const own = app.services.flatMap(({ hosts, label }) => [...hosts, label]).map((host) => host.toLowerCase());
  const values = settingsOf(service, app);
  return Object.entries(values).flatMap(([variable, value]) =>
    [...value.matchAll(address)].flatMap(([, scheme, host = "", written]) => {
      const isHost = host === value && hostVariable.test(variable);
      if (own.includes(host.toLowerCase()) || ofMachine.test(host) || dockerHost.test(host) || ofClients.test(variable))
        return [];
      if (!isHost && (scheme ?? written) === undefined) return [];
      const given = isHost ? values[portKeyOf(variable)] : written;
      const product = isHost
        ? variable.replace(hostVariable, "").toLowerCase()
        : databaseScheme.exec(scheme ?? "")?.[0];
      const port = Number(given ?? portByName(product));
      const isPort = resolvable.test(host) && Number.isInteger(port) && port > 0 && port <= 65_535;
      const isNeeded = isHost ? databaseVariable.test(variable) && resolvable.test(host) : product !== undefined;
      return { variable, port: isPort ? port : undefined, isNeeded };
    }),
  );
}

/** Whether a service's settings have an address of the machine that runs Docker. */
export function usesMachine(service: ComposeService, app: App): boolean {
  const text = JSON.stringify([
    service.keys["extra_hosts"],
    service.strings,
    commandOf(service),
    settingsOf(service, app),
  ]);
  return text.includes("host-gateway") || dockerHost.test(text);
}
