import { ask, type Sample } from "./stack.tsx";
import { prometheusUrl } from "./prometheus-url.tsx";

/** An alert that fires, or did within the last day. */
export interface SeenAlert {
  readonly name: string;
  readonly severity: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly fires: boolean;
  /** When its condition became true, in milliseconds. */
  readonly since: number | undefined;
  /** When it last fired, in milliseconds. */
  readonly until: number;
  /** What is wrong, as notifications say it; undefined unless it fires. */
  readonly summary: string | undefined;
  /** URL of its runbook, or path within quorum's repository. */
  readonly runbook: string | undefined;
}

/** Labels that do not identify the object of an alert. */
const common = new Set(["__name__", "alertname", "alertstate", "severity"]);

/** The values that identify the object of an alert. */
export function aboutOf({ labels }: SeenAlert): string {
  return Object.entries(labels)
    .flatMap(([label, value]) => (common.has(label) ? [] : [value]))
    .join(", ");
}

/** The Watchdog alert always fires. */
const chosen = 'ALERTS{alertstate="firing",alertname!="Watchdog"}';

export async function alerts(): Promise<SeenAlert[]> {
  const [now, lately, since] = await Promise.all([
    ask(chosen),
    ask(`max_over_time(timestamp(${chosen})[1d:1m])`),
    ask(`last_over_time(ALERTS_FOR_STATE{alertname!="Watchdog"}[1d])`),
  ]);
  const firing = new Set(now.map(keyOf));
  const began = new Map(since.map((sample) => [keyOf(sample), sample.value * 1000]));
  // The history has one value a minute: what has fired for less time is only in the present.
  const seen = new Map([
    ...now.map((sample) => [keyOf(sample), { labels: sample.labels, until: Date.now() }] as const),
    ...lately.map((sample) => [keyOf(sample), { labels: sample.labels, until: sample.value * 1000 }] as const),
  ]);
  const { runbooks, summaries } = await annotationsOf(
    new Set([...seen.values()].map(({ labels }) => labels["alertname"] ?? "")),
  );
  return [...seen]
    .map(([key, { labels, until }]) => {
      const { alertname: name = "", severity = "" } = labels;
      const fires = firing.has(key);
      // An alert that has ended may have been pending again later, without firing.
      const more = { fires, since: fires || (began.get(key) ?? 0) <= until ? began.get(key) : undefined, until };
      return { name, severity, labels, ...more, summary: summaries.get(key), runbook: runbooks.get(name) };
    })
    .sort((a, b) => Number(b.fires) - Number(a.fires) || rankOf(a) - rankOf(b) || b.until - a.until || order(a, b));
}

const rankOf = ({ fires, severity }: SeenAlert) => (fires ? ["critical", "warning"].indexOf(severity) >>> 0 : 0);
const order = (a: SeenAlert, b: SeenAlert) => a.name.localeCompare(b.name);

/** Labels without those that differ between the series of one alert. */
function keyOf({ labels }: Pick<Sample, "labels">): string {
  const own = Object.entries(labels).filter(([name]) => name !== "__name__" && name !== "alertstate");
  return JSON.stringify(own.sort());
}

interface Annotated {
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
}
interface RuleGroups {
  readonly data?: {
    readonly groups: readonly {
      readonly rules: readonly (Annotated & { readonly name: string; readonly alerts?: readonly Annotated[] })[];
    }[];
  };
}

/** Runbooks by alert, and summaries of those that fire. Without an answer there are none, but the alerts are shown. */
async function annotationsOf(names: ReadonlySet<string>) {
  const wanted = new URLSearchParams([
    ["type", "alert"],
    ...[...names].map((name): [string, string] => ["rule_name[]", name]),
  ]);
  const answer =
    names.size === 0
      ? undefined
      : await fetch(`${prometheusUrl}/api/v1/rules?${wanted}`)
          .then(async (response) => (await response.json()) as RuleGroups)
          .catch(() => undefined);
  const rules = answer?.data?.groups.flatMap((group) => group.rules) ?? [];
  return {
    runbooks: new Map(rules.map(({ name, annotations }) => [name, annotations?.["runbook_url"]])),
    summaries: new Map(
      rules.flatMap(({ alerts = [] }) => alerts.map((alert) => [keyOf(alert), alert.annotations?.["summary"]])),
    ),
  };
}
