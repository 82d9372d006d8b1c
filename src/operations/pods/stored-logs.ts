import { logMask, plainText } from "../../engine/diagnosis/log-mask.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { parts } from "../../plan/catalog/index.ts";
import { parseJson } from "../../plan/util/index.ts";
import { connectToPart, type PartConnection, type PartEndpoint } from "../../program/cluster/part-connection.ts";
import type { LiveMember } from "./live-app.ts";
import type { LogLine } from "./pod-logs.ts";

export type LogStore = "victoriaLogs" | "loki";

interface StoredLine {
  readonly pod: string;
  readonly container: string;
  /** RFC 3339. */
  readonly time: string;
  readonly text: string;
}

/** Of one service or job: Loki's default limit of a query. */
export const maxStoredLines = 5000;

/** The times in RFC 3339, and the number of lines, as both stores name them. */
type Range = Readonly<{ start: string; end?: string; limit: string }>;
type Search = (request: PartConnection["request"], streams: string, range: Range) => Promise<StoredLine[]>;

/** Loki refuses a query over more than 30 days, and a week without any line is unlikely. */
const earlierMilliseconds = 7 * 86_400_000;

/** Both stores select streams in the same syntax, and return the latest lines if there are too many. */
const searches: Readonly<Record<LogStore, Search>> = {
  victoriaLogs: async (request, streams, range) => {
    const asked = new URLSearchParams({ query: streams, ...range });
    const lines = (await request(`/select/logsql/query?${asked.toString()}`)).split("\n").filter((line) => line !== "");
    return lines.map((line) => {
      const fields = parseJson(line, "VictoriaLogs' answer") as Record<"pod" | "container" | "_time" | "_msg", string>;
      return { pod: fields.pod, container: fields.container, time: fields._time, text: fields._msg };
    });
  },
  loki: async (request, streams, range) => {
    const asked = new URLSearchParams({ query: streams, ...range });
    const { data } = parseJson(await request(`/loki/api/v1/query_range?${asked.toString()}`), "Loki's answer") as {
      data: { result: { stream: Record<"pod" | "container", string>; values: [string, string][] }[] };
    };
    const timeOf = (nanoseconds: string) =>
      new Date(Number(nanoseconds.slice(0, -6))).toISOString().replace("Z", `${nanoseconds.slice(-6)}Z`);
    return data.result.flatMap(({ stream: { pod, container }, values }) =>
      values.map(([time, text]) => ({ pod, container, time: timeOf(time), text })),
    );
  },
};

/** The lines that a store has of a member's pods that no longer exist. */
export async function searchDeletedPods(
  store: LogStore,
  request: PartConnection["request"],
  { name, namespace, kind, pods }: Omit<LiveMember, "workloads">,
  since: Date,
): Promise<{ readonly lines: LogLine[]; readonly isComplete: boolean }> {
  // The names are DNS labels, so they need no escaping.
  const others = pods.length === 0 ? "" : `, pod!~"${pods.map(({ metadata }) => metadata.name).join("|")}"`;
  const streams = `{source="pods", namespace="${namespace}", app="${name}", container!~"istio-.*"${others}}`;
  const found = await searches[store](request, streams, { start: since.toISOString(), limit: String(maxStoredLines) });
  const lines = found.flatMap(({ pod, container, time, text }) => {
    const title = kind === "job" ? name : `${name}-${pod.replace(/.*-/, "")}`;
    // Times are sorted as text, so they need all digits.
    const exact = time.replace(/(?:\.(\d+))?Z$/, (_, digits: string = "") => `.${digits.padEnd(9, "0")}Z`);
    // The log agent has joined the lines of a stack trace.
    return text
      .split("\n")
      .map((line) => ({ source: container === name ? title : `${title}/${container}`, time: exact, text: line }));
  });
  return { lines, isComplete: found.length < maxStoredLines };
}

/** Whether a store has an older line of a namespace, so that it has been collecting at that time and has not deleted it yet. */
export async function reachesBack(
  store: LogStore,
  request: PartConnection["request"],
  namespace: string,
  time: Date,
): Promise<boolean> {
  const start = new Date(time.getTime() - earlierMilliseconds).toISOString();
  const streams = `{source="pods", namespace="${namespace}"}`;
  return (await searches[store](request, streams, { start, end: time.toISOString(), limit: "1" })).length > 0;
}

/** What a store has of one member. */
export interface StoredLog {
  readonly lines: readonly LogLine[];
  /** Whether the store reaches back to the time that was asked for. */
  readonly isCovered: boolean;
}

/** The lines of each member's deleted pods from the stack's log store, without the values of the newest pod's Secrets. @throws if the store is unreachable */
export async function readDeletedPods(
  kubectl: Kubectl,
  { store, warn, ...endpoint }: PartEndpoint & { readonly store: LogStore; readonly warn: (line: string) => void },
  members: readonly LiveMember[],
  since: Date,
): Promise<Map<LiveMember, StoredLog>> {
  const service = store === "loki" ? "loki" : "victoria-logs";
  using connection = await connectToPart(kubectl, endpoint, { service, port: parts[store].port });
  const namespaces = [...new Set(members.map(({ namespace }) => namespace))];
  const reach = await Promise.all(namespaces.map((name) => reachesBack(store, connection.request, name, since)));
  const read = async (member: LiveMember): Promise<[LiveMember, StoredLog]> => {
    const { lines, isComplete } = await searchDeletedPods(store, connection.request, member, since);
    if (!isComplete) warn(`only the last ${maxStoredLines} lines of the deleted pods of ${member.name} are shown`);
    const [pod] = member.pods;
    const mask = (lines.length > 0 && pod !== undefined ? await logMask(kubectl, pod) : undefined) ?? plainText;
    // A log that is cut has its own warning.
    const isCovered = !isComplete || reach[namespaces.indexOf(member.namespace)] === true;
    return [member, { lines: lines.map((line) => ({ ...line, text: mask(line.text) })), isCovered }];
  };
  return new Map(await Promise.all(members.map(read)));
}
