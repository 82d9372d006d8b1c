import { registryPort } from "../../local/local-registry.ts";
import { mapOf, withoutKeys } from "../../plan/util/index.ts";
import type { Todo } from "../project/todos.ts";

type Keys = Readonly<Record<string, unknown>>;

const portOf = (entry: unknown): number => Number(mapOf(entry)["port"] ?? entry);
const othersOf = (expose: unknown) => (mapOf(expose)["ports"] ?? []) as readonly unknown[];

/**
 * Moves each exposed port that is taken to the next one that no service has, as load balancers may share an address.
 *
 * @param isLocal whether the local cluster's registry has its port there, which is Flask's default
 */
export function withFreePorts(sections: Keys, isLocal: boolean): { readonly sections: Keys; readonly todos: Todo[] } {
  const services = Object.entries(mapOf(sections["services"])).map(([name, keys]) => [name, mapOf(keys)] as const);
  const owners = new Map(isLocal ? [[registryPort, "the local cluster's registry"]] : []);
  const used = new Set([
    ...owners.keys(),
    ...services.flatMap(([, { expose, ports }]) =>
      [expose, ...othersOf(expose), ...Object.values(mapOf(ports))].map(portOf),
    ),
  ]);
  const todos: Todo[] = [];
  /** Undefined if the port can stay, as those of UDP do. */
  const replacement = (name: string, wanted: number, protocol: unknown): number | undefined => {
    if (Number.isNaN(wanted) || /udp/i.test(String(protocol))) return undefined;
    const owner = owners.get(wanted) ?? name;
    owners.set(wanted, owner);
    if (owner === name) return undefined;
    let port = wanted;
    while (used.has(port)) port++;
    used.add(port);
    const text = `port ${wanted} is taken by ${owner}, so it has ${port} outside the cluster; change code and settings that give browsers the old one`;
    todos.push({ service: name, text });
    return port;
  };
  const placed = services.map(([name, keys]) => {
    if (keys["expose"] === undefined) return [name, keys];
    const wanted = portOf(keys["expose"]);
    const port = replacement(name, wanted, keys["protocol"]);
    const ports = othersOf(keys["expose"]).map((entry) => {
      const other = replacement(name, portOf(entry), mapOf(entry)["protocol"]);
      return other === undefined
        ? entry
        : { port: other, targetPort: portOf(entry), ...withoutKeys(mapOf(entry), "port") };
    });
    const expose = { ...mapOf(keys["expose"]), port: port ?? wanted, ...(ports.length > 0 && { ports }) };
    return [name, { ...keys, ...(port !== undefined && { servicePort: keys["servicePort"] ?? wanted }), expose }];
  });
  return {
    sections: todos.length === 0 ? sections : { ...sections, services: Object.fromEntries(placed) as Keys },
    todos,
  };
}
