import { parse } from "yaml";
import {
  alertmanagerConfig,
  type AlertmanagerSettings,
  type Receiver,
} from "../../../src/plan/monitoring/rules/alertmanager-config.ts";

export const defaults: AlertmanagerSettings = {
  receivers: {},
  groupWaitSeconds: 30,
  groupIntervalSeconds: 300,
  repeatHours: 12,
};
export const everyKind: Record<string, Receiver> = {
  bot: { webhook: { url: "https://bot.example.com/x", bearerToken: `t"o: '{k}\\en` } },
  mailbox: {
    severities: ["warning"],
    email: {
      to: "oncall@example.com",
      from: "alerts@example.com",
      smarthost: "smtp.example.com:587",
      username: "alerts",
      password: "#p: ass",
    },
  },
  team: {
    severities: ["critical", "warning"],
    slack: { apiUrl: "https://hooks.example.com/s", channel: "#alerts" },
  },
  pager: { severities: ["critical"], pagerduty: { routingKey: "0123456789abcdef" } },
};
export const deadMansSwitch = { url: "https://dms.example.com/x", intervalSeconds: 60 };
export const whole = { ...defaults, receivers: everyKind, deadMansSwitch };

interface Route {
  readonly receiver: string;
  readonly matchers?: readonly string[];
  readonly continue?: boolean;
  readonly [field: string]: unknown;
}
interface Inhibition {
  readonly source_matchers: readonly string[];
  readonly target_matchers: readonly string[];
  readonly equal: readonly string[];
}
interface Written {
  readonly route: Route & { readonly routes: readonly Route[] };
  readonly inhibit_rules: readonly Inhibition[];
  readonly receivers: readonly { readonly name: string; readonly [kind: string]: unknown }[];
}
export type Labels = Readonly<Record<string, string>>;

export const written = (settings: AlertmanagerSettings) => parse(alertmanagerConfig(settings)) as Written;

/** Evaluates a matcher like Alertmanager; a missing label counts as empty. */
export function matches(labels: Labels, matcher: string): boolean {
  const [, name = "", operator, value = ""] = /^(\w+)(=~|!~|!=|=)"(.*)"$/.exec(matcher) ?? [];
  if (operator === undefined) throw new Error(`${matcher} is no matcher`);
  const found = labels[name] ?? "";
  const same = operator.includes("~") ? new RegExp(`^(?:${value})$`).test(found) : found === value;
  return operator.startsWith("!") ? !same : same;
}

/** The receivers of an alert. */
export function told(settings: AlertmanagerSettings, labels: Labels): string[] {
  const { route } = written(settings);
  const receivers: string[] = [];
  for (const one of route.routes) {
    if (!(one.matchers ?? []).every((matcher) => matches(labels, matcher))) continue;
    receivers.push(one.receiver);
    if (one.continue !== true) return receivers;
  }
  return receivers.length === 0 ? [route.receiver] : receivers;
}
