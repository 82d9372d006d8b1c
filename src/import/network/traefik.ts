import { stringify } from "yaml";
import { nameInTable } from "../../plan/images/index.ts";
import { isMapping, mapValues } from "../../plan/util/index.ts";
import { pairsOf, stringsOf, type Typed } from "../compose/compose-file.ts";
import { isSocket, mountsOf } from "../compose/mounts.ts";
import type { Port } from "../compose/ports.ts";
import { wordsOf } from "../compose/words.ts";
import type { Service } from "../images/built-image.ts";
import type { Report } from "../project/todos.ts";

type Label = readonly [key: string, value: string];

const routesFile = "/etc/traefik/routes.yaml";
const fileOption = `--providers.file.filename=${routesFile}`;
const dockerOption = /^--providers\.docker\b/i;
/** Options that are lists in a file. @see https://doc.traefik.io/traefik/reference/dynamic-configuration/file/ */
const lists =
  /\.(entrypoints|middlewares|prefixes|users|sourcerange|excludedips|sans|status|encodings|\w+(list|methods|types|hosts)|(auth|access|hostsproxy)\w*headers|stripprefixregex\.regex)$/i;

/** A service's labels for Traefik, without their prefix. */
function labelsOf({ keys }: Service): Label[] {
  return pairsOf(keys["labels"]).flatMap(([key, value]): Label[] =>
    /^traefik\./i.test(key) ? [[key.slice("traefik.".length), (value ?? "").replaceAll("@docker", "@file")]] : [],
  );
}

/** The port in these labels. */
export const routedPort = (service: Service): number | undefined =>
  Number(labelsOf(service).find(([key]) => /\.server\.port$/i.test(key))?.[1]) || undefined;

/** Whether a Traefik of version 2 or newer has all its settings in its command, and its routes only from Docker. */
function readsLabels({ keys }: Service): boolean {
  const words = wordsOf(keys["command"]) ?? [];
  return (
    nameInTable(stringsOf(keys["image"])[0] ?? "") === "traefik" &&
    words.some((word) => dockerOption.test(word)) &&
    !words.some((word) => /^--(providers\.file|configfile)/i.test(word)) &&
    !mountsOf(keys).some(({ target }) => /\/traefik(\.(toml|ya?ml))?$/.test(target) && !target.startsWith("/var/"))
  );
}

/** The services with a Traefik that reads its HTTP routes from a file instead of Docker's socket. Reports all other routes. */
export function withoutDockerProvider(services: readonly Service[], report: Report): readonly Service[] {
  const proxy = services.find(readsLabels);
  for (const service of services) {
    const rules = labelsOf(service).filter(([key]) => /\.rule$/i.test(key) && !(proxy && /^http\./i.test(key)));
    const [, hostname = "..."] = /Host\(`([^`]+)`/.exec(rules.map(([, rule]) => rule).join()) ?? [];
    if (rules.length > 0)
      report(service.name, `its labels for Traefik are skipped; route to it with: ingress: { hostname: ${hostname} }`);
  }
  if (proxy === undefined) return services;
  const { keys } = proxy;
  const words = wordsOf(keys["command"]) ?? [];
  const byDefault = String(!words.some((word) => /\.exposedbydefault=false$/i.test(word)));
  const routed = services.filter((service) => {
    const labels = labelsOf(service);
    return (new Map(labels).get("enable") ?? byDefault) === "true" && labels.some(([key]) => /^http\./i.test(key));
  });
  const changed = {
    volumes: ((keys["volumes"] ?? []) as Typed[]).filter((volume) => !mountsOf({ volumes: [volume] }).some(isSocket)),
    links: [...stringsOf(keys["links"]), ...routed.map((service) => service.name)],
  };
  return services.map((service) => (service === proxy ? { ...proxy, routed, keys: { ...keys, ...changed } } : service));
}

/** The arguments of such a Traefik. */
export const withFileProvider = (words: readonly string[]): string[] => [
  ...words.flatMap((word) => (dockerOption.test(word) ? [] : word.replaceAll("@docker", "@file"))),
  fileOption,
];

/** That file, by its path; nothing for other services. */
export function routeFiles(
  { routed }: Service,
  ports: ReadonlyMap<string, readonly Port[]>,
): Record<string, { readonly text: string }> {
  if (routed === undefined) return {};
  const tree: Record<string, unknown> = {};
  for (const [key, value] of routed.flatMap((service) => routesOf(service, ports.get(service.name)?.[0]?.number))) {
    const path = key.replace(/\[(\d+)\]/g, ".[$1]").split(".");
    const last = path.pop() ?? "";
    // `tls=true` can have options too.
    const parent = path.reduce((node, name) => (node[name] = isMapping(node[name]) ? { ...node[name] } : {}), tree);
    parent[last] ??= lists.test(key) ? value.split(/\s*,\s*/) : value;
  }
  return { [routesFile]: { text: stringify(withLists(tree), { lineWidth: 0 }) } };
}

/** The labels with what Traefik takes from Docker: the address of the container, and a service for routers without one. */
function routesOf(service: Service, port = 80): Label[] {
  const labels = labelsOf(service).flatMap(([key, value]): Label[] => {
    const [, kind, name = "", option = ""] = /^http\.(\w+)\.([^.]+)\.(.*)/i.exec(key) ?? [];
    return kind === undefined ? [] : [[`http.${kind.toLowerCase()}.${name}.${option.toLowerCase()}`, value]];
  });
  const values = new Map(labels);
  const namesOf = (kind: string) =>
    labels.flatMap(([key]) => (key.startsWith(`http.${kind}.`) ? (key.split(".")[2] ?? []) : []));
  const [first = service.label, ...others] = namesOf("services");
  const servers = [first, ...others].map((name): Label => {
    const key = `http.services.${name}.loadbalancer.server`;
    const url = `${values.get(`${key}.scheme`) ?? "http"}://${service.label}:${values.get(`${key}.port`) ?? port}`;
    return [`${key}s[0].url`, values.get(`${key}.url`) ?? url];
  });
  return [
    ...labels.filter(([key]) => !key.includes(".loadbalancer.server.")),
    ...namesOf("routers").map((name): Label => [`http.routers.${name}.service`, first]),
    ...servers,
  ];
}

function withLists(node: unknown): unknown {
  if (!isMapping(node)) return node;
  return "[0]" in node ? Object.values(node).map(withLists) : mapValues(node, withLists);
}
