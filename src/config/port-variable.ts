import type { z } from "zod";
import { type KnownImage, listeningPorts } from "../plan/images/index.ts";
import { portsOf } from "../plan/services/index.ts";
import { listOf, mapOf, valueAt } from "../plan/util/index.ts";
import type { StoredConfig } from "./encrypted.ts";
import type { serviceSchema } from "./schema/services.ts";

type GivenService = z.infer<typeof serviceSchema>;

/** A service with the port that a variable gives its known image, such as PGPORT. A written port stays, with a warning if it is another. */
export function withVariablePort(
  name: string,
  service: GivenService,
  image: KnownImage | undefined,
  stored: StoredConfig,
): { readonly service: GivenService; readonly warning?: string } {
  const { command = [], args = [], config, secrets, ports = {} } = service;
  const listed = listOf(mapOf(service.container)["env"]).map(mapOf);
  const env: Record<string, unknown> = {
    ...service.env,
    ...Object.fromEntries(listed.map((entry) => [String(entry["name"]), entry["value"]])),
  };
  const variable = image?.portFrom?.find((each) => each in { ...env, ...secrets.env } && env[each] !== "");
  // An empty list says that it does not listen: a client has the same variable.
  if (variable === undefined || Array.isArray(ports)) return { service };
  const [key, value] = [`quorum:services.${name}`, env[variable]];
  const settings = [[...command, ...args].join(" "), ...Object.values(config ?? {})];
  // A secret does not count, as a render must have the same port without its value.
  const isKnown = typeof value === "string" && !isEncrypted(name, variable, stored);
  const found = isKnown ? listeningPorts(value, settings) : [];
  const written = [service.port ?? [], portsOf({ ports }).map(({ port }) => port)].flat();
  const port = found.find((each) => each === image?.port) ?? found[0];
  if (written.length > 0) {
    if (port === undefined || written.some((each) => found.includes(each))) return { service };
    const warning = `${key} has port ${written[0]}, but with its ${variable} the server listens on ${port}, where no client or probe reaches it; set port: ${port}, or change ${variable}`;
    return { service, warning };
  }
  if (image?.port === undefined) return { service };
  if (port !== undefined) return { service: { ...service, port } };
  const warning = `${key} gets port ${image.port}, as its ${variable} is no plain number in env; set port to the value of ${variable}`;
  return { service, warning };
}

/** Whether a variable is `{ secure: … }` in a service, or in the one that it inherits it from. */
function isEncrypted(service: string, variable: string, { raw, encrypted = [] }: StoredConfig): boolean {
  const owners = [service, valueAt(raw, ["services", service, "like"])];
  return encrypted.some(
    (path) =>
      path[0] === "services" &&
      owners.includes(path[1]) &&
      [path.at(-1), valueAt(raw, [...path.slice(0, -1), "name"])].includes(variable),
  );
}
