import type { ComposeService } from "../app.ts";
import type { Variables } from "../compose/variables.ts";
import { hostPorts } from "./ports.ts";

/** The addresses at which a container finds the machine that runs Docker. */
export const dockerHost = /\b(?:(?:host|gateway)\.docker\.internal|172\.17\.0\.1)\b/;
const withPort = new RegExp(`${dockerHost.source}:(\\d+)`, "g");

/** The variable with the port for that of a host: `DB_PORT` for `DB_HOST`. */
export const portKeyOf = (key: string): string => key.replace(/(HOST(NAME)?|SERVER)$/, "PORT");

/** Replaces the machine's address with a service's name, where its port is one that the service publishes. */
export function withoutDockerHost(variables: Variables, services: readonly ComposeService[]): Variables {
  const ports = services.flatMap(({ name, keys }) => hostPorts(keys["ports"]).map((port) => ({ ...port, name })));
  const at = (port: string | undefined) => ports.find(({ published = 0 }) => published === Number(port));
  const values = { ...variables };
  for (const [key, value] of Object.entries(variables).filter(([, text]) => dockerHost.test(text))) {
    const portKey = portKeyOf(key);
    const target = value.replace(dockerHost, "") === "" ? at(variables[portKey]) : undefined;
    if (target !== undefined) Object.assign(values, { [key]: target.name, [portKey]: String(target.number) });
    else
      values[key] = value.replace(withPort, (all, port: string) => {
        const found = at(port);
        return found === undefined ? all : `${found.name}:${found.number}`;
      });
  }
  return values;
}
