import { readLevel, removeColours } from "./log-levels.ts";
import { quoted } from "./redaction.ts";

/**
 * Labels of log streams, with the same names as Prometheus' target labels, so that queries can be reused.
 *
 * The pod is included although pods come and go: Loki rejects a line that is an hour older than the newest of its stream, so
 * pods with a shared stream would lose lines whenever an agent reads some of them late. Everything else is structured metadata.
 */
export const streamLabels = ["source", "namespace", "app", "pod", "container", "node"] as const;

/** Where lines come from. */
export type LogSource = "pods" | "node" | "events" | "apps";

/** Attributes of a line that are sent separately; everything else is in the line itself. */
const lineFields = ["level", "request_id", "kind", "name", "reason", "count", "file"];

/** Statements of the transform processor that parse a line's fields, if it has any. Only colours are removed from the line. */
export function readFields(): string[] {
  const json = `IsString(log.body) and IsMatch(log.body, ${quoted(String.raw`^\s*\{`)})`;
  return [
    ...removeColours(),
    `set(log.cache["line"], ParseJSON(log.body)) where ${json}`,
    ...readLevel(),
    ...["traceId", "trace_id", "traceID"].map((name) => ids("trace_id", name, 32)),
    ...["spanId", "span_id", "spanID"].map((name) => ids("span_id", name, 16)),
    ...["requestId", "request_id"].map(
      (name) =>
        `set(log.attributes["request_id"], log.cache["line"]["${name}"]) where IsString(log.cache["line"]["${name}"])`,
    ),
  ];
}

function ids(field: string, name: string, digits: number): string {
  const value = `log.cache["line"]["${name}"]`;
  return `set(log.${field}.string, ${value}) where IsString(${value}) and IsMatch(${value}, ${quoted(`^[0-9a-f]{${digits}}$`)})`;
}

/** Statements that remove all other attributes of a line. */
export function keepFields(): string[] {
  return [
    `keep_keys(log.attributes, ${JSON.stringify(lineFields)})`,
    // The level is one of the fields; these two would duplicate it.
    `set(log.severity_text, "")`,
    `set(log.severity_number, 0)`,
    // The observed time is only useful if the line has no timestamp.
    `set(log.observed_time_unix_nano, 0) where log.time_unix_nano != 0`,
  ];
}

/** Statements that map the source's attributes to the stream labels, and remove all others. */
export function nameSource(source: LogSource): string[] {
  const from: readonly (readonly [string, string])[] = [
    ["namespace", "k8s.namespace.name"],
    ["app", "service.name"],
    ["pod", "k8s.pod.name"],
    ["container", "k8s.container.name"],
    ["node", "k8s.node.name"],
  ];
  return [
    `set(resource.attributes["source"], "${source}")`,
    ...from.map(
      ([label, attribute]) =>
        `set(resource.attributes["${label}"], resource.attributes["${attribute}"]) where resource.attributes["${attribute}"] != nil and resource.attributes["${attribute}"] != ""`,
    ),
    `keep_keys(resource.attributes, ${JSON.stringify(streamLabels)})`,
  ];
}
