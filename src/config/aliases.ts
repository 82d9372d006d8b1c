import { isMapping, listOf, mapValues, type Problem, problemAt } from "../plan/util/index.ts";
import type { Mapping } from "../plan/objects/index.ts";
import { respellResources } from "./resource-spelling.ts";

/** A service or a job in the schema's canonical form, and the keys that were moved. */
export interface Canonical {
  readonly value: unknown;
  readonly problems: readonly Problem[];
  /** Maps keys of the schema to the keys as written. */
  readonly written: ReadonlyMap<string, string>;
}

/**
 * Accepts common alternative forms that are unambiguous, and suggests quorum's keys for those of Compose files.
 *
 * @param key such as `quorum:services.web`
 * @param known keys of the schema
 * @param secret whether a value may be secret and must not be shown
 */
export function resolveAliases(key: string, value: unknown, known: readonly string[], secret: boolean): Canonical {
  const written = new Map<string, string>();
  if (!isMapping(value)) return { value, problems: [], written };
  const problems: Problem[] = [];
  const spelled: Record<string, unknown> = {};
  for (const [name, item] of Object.entries(value)) {
    const write = known.includes(name) || !Object.hasOwn(composeKeys, name) ? undefined : composeKeys[name];
    if (write === undefined) spelled[name] = inOneForm(`${key}.${name}`, name, item, written);
    else
      problems.push(
        problemAt(`${key}.${name}`, { rule: "is not a known key", fix: `write ${write(secret ? "…" : item)}` }),
      );
  }
  return { value: spelled, problems, written };
}

/** Normalizes the value of a key of a service, a job or a version. */
function inOneForm(at: string, name: string, value: unknown, written: Map<string, string>): unknown {
  if (name === "env") return variables(value);
  if (name === "ports") return namedPorts(value);
  if (!isMapping(value)) return value;
  if (name === "resources")
    return respellResources(value, (ours, theirs) => written.set(`${at}.${ours}`, `${at}.${theirs}`));
  if (name !== "versions") return value;
  return mapValues(value, (item, version) =>
    isMapping(item) ? mapValues(item, (own, key) => inOneForm(`${at}.${version}.${key}`, key, own, written)) : item,
  );
}

/** Converts `[{ name: A, value: b }, A=b]`, the list forms of Kubernetes and Compose. */
function variables(value: unknown): unknown {
  const entries = listOf(value).map((item): [string, unknown] | undefined => {
    if (typeof item === "string" && item.includes("=")) return splitAt(item, item.indexOf("="));
    if (!isMapping(item) || typeof item["name"] !== "string") return undefined;
    const { name, value: text, valueFrom } = item;
    return [name, valueFrom === undefined ? text : { valueFrom }];
  });
  return allNamed(entries) ?? value;
}

/** Converts `[8080, { name: metrics, port: 9090 }]`; an unnamed port is named after its number. */
function namedPorts(value: unknown): unknown {
  const entries = listOf(value).map((item): [string, unknown] | undefined => {
    if (typeof item === "number") return [`port-${item}`, item];
    if (!isMapping(item)) return undefined;
    const port = item["port"] ?? item["containerPort"];
    if (typeof port !== "number") return undefined;
    const name = typeof item["name"] === "string" ? item["name"] : `port-${port}`;
    return [name, item["protocol"] === undefined ? port : { port, protocol: item["protocol"] }];
  });
  return allNamed(entries) ?? value;
}

/** The entries as a mapping; undefined if one is invalid, or two have the same name. */
function allNamed(entries: readonly ([string, unknown] | undefined)[]): Mapping | undefined {
  if (entries.length === 0) return undefined;
  const named = entries.filter((item) => item !== undefined);
  const created = Object.fromEntries(named);
  return Object.keys(created).length === entries.length ? created : undefined;
}

/** quorum's equivalents of Compose keys. Kubernetes' own fields are reported with other unknown keys. */
const composeKeys: Readonly<Record<string, (value: unknown) => string>> = {
  entrypoint: (value) => `command: ${words(value)}`,
  environment: () => "env, a mapping of names to strings",
  env_file: () => "its lines below env",
  depends_on: (value) => `calls: ${words(isMapping(value) ? Object.keys(value) : value)}`,
  links: (value) => `calls: ${words(value)}`,
  healthcheck: () => "probes, a path such as /healthz or { command: [...] }",
  tmpfs: (value) => `writable: ${words(value)}`,
};

function words(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(String).join(", ")}]`;
  return typeof value === "string" ? `[${value.trim().split(/\s+/).join(", ")}]` : "[...]";
}

function splitAt(text: string, index: number): [string, string] {
  return [text.slice(0, index), text.slice(index + 1)];
}
