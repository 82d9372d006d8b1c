import { calledService } from "../../calls/index.ts";
import { list, oneProblem, type Problem, problemAt, suggestion } from "../../util/index.ts";
import type { Slice, StackKeys } from "../../../config/schema/slice.ts";
import type { Present } from "../../catalog/index.ts";
import { severities } from "./alertmanager-config.ts";

type Settings = StackKeys["monitoring"]["alertmanager"];
type Target = Slice<NonNullable<Settings["deadMansSwitch"]>, "url?" | "call?">;

interface ReceiverOptions extends Slice<
  Settings["receivers"][string],
  | "email?.smarthost"
  | "email?.username?"
  | "email?.password?"
  | "slack?.apiUrl"
  | "pagerduty?.routingKey"
  | "severities?"
  | "match?.{}"
> {
  readonly webhook?: (Target & { readonly bearerToken?: string | undefined }) | undefined;
}

/** Settings of the monitoring that determine the receivers of alerts. */
export interface AlertmanagerOptions {
  readonly prometheus: Present;
  readonly alertmanager: Slice<Settings, "enabled" | "unattended" | "groupIntervalSeconds" | "repeatHours"> & {
    readonly receivers: Readonly<Record<string, ReceiverOptions>>;
    readonly deadMansSwitch?: Target | undefined;
  };
}

export interface AlertmanagerContext {
  readonly platform: "owned" | "shared";
  /** Whether the stack's cluster runs on local hosts. */
  readonly local: boolean;
  /** Rejects placeholders for unset values. */
  readonly complete: boolean;
  /** Services in the configuration, including invalid ones. */
  readonly services: readonly string[];
  /** Severities of the user's own rules. @default none */
  readonly ownSeverities?: readonly string[] | undefined;
}

const key = "quorum:monitoring.alertmanager";
const kinds = ["webhook", "email", "slack", "pagerduty"] as const;

/** Problems that would prevent notifications of alerts. */
export function alertmanagerProblems(desired: AlertmanagerOptions, context: AlertmanagerContext): Problem[] {
  const { receivers, deadMansSwitch, groupIntervalSeconds, repeatHours } = desired.alertmanager;
  const problems = Object.entries(receivers).flatMap(([name, receiver]) =>
    receiverProblems(`${key}.receivers.${name}`, receiver, context),
  );
  if (deadMansSwitch !== undefined) problems.push(...targetProblems(`${key}.deadMansSwitch`, deadMansSwitch, context));
  if (repeatHours * 3600 < groupIntervalSeconds) {
    problems.push(
      problemAt(`${key}.groupIntervalSeconds`, {
        value: groupIntervalSeconds,
        rule: `it must be at most the ${repeatHours * 3600} of repeatHours`,
        fix: "set it lower",
      }),
    );
  }
  return [...problems, ...(mustReach(desired, context) ? silence(desired.alertmanager) : [])];
}

/** Warnings for valid settings of Alertmanager. */
export function alertmanagerWarnings(
  desired: Pick<AlertmanagerOptions, "prometheus"> & {
    readonly alertmanager: {
      readonly unattended: boolean;
      readonly receivers: Readonly<Record<string, ReceiverFilter>>;
      readonly deadMansSwitch?: object | undefined;
    };
  },
  context: Pick<AlertmanagerContext, "platform" | "local">,
): string[] {
  if (!mustReach(desired, context)) return [];
  const { receivers, deadMansSwitch } = desired.alertmanager;
  const unauditedRules = severities.filter((severity) => !hasReceiver(severity, receivers));
  return [
    ...(unauditedRules.length === 0
      ? []
      : [
          `${key}.receivers: there is no receiver for alerts with severity ${list(unauditedRules)}; they only show in Alertmanager's UI`,
        ]),
    ...(deadMansSwitch === undefined
      ? [`${key}.deadMansSwitch is missing: if the monitoring is down, there is no notification`]
      : []),
  ];
}

function receiverProblems(at: string, receiver: ReceiverOptions, context: AlertmanagerContext): Problem[] {
  const given = kinds.filter((kind) => receiver[kind] !== undefined);
  const problems: Problem[] = [];
  if (given.length !== 1) {
    problems.push(
      problemAt(at, {
        rule: `has ${given.length === 0 ? "no kind" : list(given)}, but it must have exactly one of ${list(kinds)}`,
        fix: given.length === 0 ? "set one" : "make a receiver of each",
      }),
    );
  }
  const { webhook, email, slack, pagerduty, severities: desired } = receiver;
  if (desired?.length === 0) {
    problems.push(
      problemAt(`${at}.severities`, {
        value: "an empty list",
        rule: `it must have one of ${list(severities)}`,
        fix: "omit it for all of them",
      }),
    );
  }
  const known = [...severities, ...(context.ownSeverities ?? [])];
  for (const [index, severity] of (desired ?? []).entries()) {
    if (known.includes(severity)) continue;
    const fix = suggestion(severity, known, `use ${list(known, "or")}`);
    const details = { value: `"${severity}"`, rule: "no alert has that severity", fix };
    problems.push(problemAt(`${at}.severities.${index}`, details));
  }
  if (webhook !== undefined) {
    problems.push(...targetProblems(`${at}.webhook`, webhook, context));
    problems.push(...unsetProblems(`${at}.webhook.bearerToken`, webhook.bearerToken, context));
  }
  if (email !== undefined) problems.push(...emailProblems(`${at}.email`, email, context));
  if (slack !== undefined) problems.push(...urlProblems(`${at}.slack.apiUrl`, slack.apiUrl, context));
  if (pagerduty !== undefined)
    problems.push(...unsetProblems(`${at}.pagerduty.routingKey`, pagerduty.routingKey, context));
  return problems;
}

function targetProblems(at: string, { url, call }: Target, context: AlertmanagerContext): Problem[] {
  if (url === undefined && call === undefined) {
    return [problemAt(at, { rule: "has no address, but it must have url or call", fix: "set one of them" })];
  }
  if (url !== undefined && call !== undefined) {
    return [problemAt(`${at}.call`, { value: `"${call}"`, rule: "url is also set", fix: "remove one of them" })];
  }
  if (url !== undefined) return urlProblems(`${at}.url`, url, context);
  const name = calledService(call ?? "");
  if (context.services.includes(name)) return [];
  const fix = suggestion(name, context.services, "declare it in quorum:services");
  return [problemAt(`${at}.call`, { value: `"${call ?? ""}"`, rule: `there is no service "${name}"`, fix })];
}

function emailProblems(
  at: string,
  { smarthost, username, password }: NonNullable<ReceiverOptions["email"]>,
  context: AlertmanagerContext,
): Problem[] {
  const problems = unsetProblems(`${at}.password`, password, context);
  const port = Number(smarthost.slice(smarthost.lastIndexOf(":") + 1));
  if (port < 1 || port > 65_535) {
    problems.push(
      problemAt(`${at}.smarthost`, {
        value: `"${smarthost}"`,
        rule: "its port must be from 1 to 65535",
        fix: "set it, for example to 587",
      }),
    );
  }
  if ((username === undefined) !== (password === undefined)) {
    const [missing, present] = username === undefined ? ["username", "password"] : ["password", "username"];
    problems.push(
      problemAt(`${at}.${missing}`, {
        value: null,
        rule: `${present} is set, which needs it`,
        fix: "set both or neither",
      }),
    );
  }
  return problems;
}

/** The value may be a secret, so no message shows it. */
function urlProblems(at: string, url: string, context: AlertmanagerContext): Problem[] {
  if (url.startsWith(unset)) return unsetProblems(at, url, context);
  if (URL.canParse(url) && !url.includes("{{")) return [];
  return [problemAt(at, { rule: "is not a URL", fix: "set it, for example to https://alerts.example.com/hook" })];
}

/** Prefix of a secret's placeholder in a render. */
const unset = "unset:";

function unsetProblems(at: string, secret: string | undefined, { complete }: AlertmanagerContext): Problem[] {
  if (!complete || secret?.startsWith(unset) !== true) return [];
  return [problemAt(at, { value: "not set", rule: "required for notifications", fix: "set the secret" })];
}

/** A stack with its own real cluster must be able to send notifications. */
function mustReach(
  { prometheus, alertmanager }: Slice<StackKeys["monitoring"], "prometheus.enabled" | "alertmanager.unattended">,
  { platform, local }: Pick<AlertmanagerContext, "platform" | "local">,
): boolean {
  return platform === "owned" && !local && prometheus.enabled && !alertmanager.unattended;
}

const unattended = "unattended: true if no notifications are needed";

function silence({ enabled, receivers }: AlertmanagerOptions["alertmanager"]): Problem[] {
  if (!enabled) {
    return [
      problemAt(`${key}.enabled`, {
        value: "false",
        rule: "alerts need a receiver",
        fix: `remove it, or set ${unattended}`,
      }),
    ];
  }
  if (Object.keys(receivers).length === 0) {
    return oneProblem(`${key}.receivers`, {
      value: "empty",
      rule: "alerts need a receiver",
      fix: `add a receiver, for example oncall: {webhook: {url: https://alerts.example.com/hook}}, or set ${unattended}`,
    });
  }
  if (hasReceiver("critical", receivers)) return [];
  const some = Object.entries(receivers).filter(([, item]) => item.severities?.includes("critical") ?? true);
  if (some.length > 0) {
    const details = {
      rule: `has ${list(some.map(([name]) => name))} for critical alerts, but each of them only receives alerts of its match, and all critical alerts need a receiver`,
      fix: "add a receiver without match",
    };
    return [problemAt(`${key}.receivers`, details)];
  }
  return oneProblem(`${key}.receivers`, {
    rule: `has ${list(Object.keys(receivers))}, but none receives severity critical, and critical alerts need a receiver`,
    fix: "add critical to the severities of one",
  });
}

export type ReceiverFilter = Pick<ReceiverOptions, "severities" | "match">;

/** Whether a receiver gets every alert of a severity. */
export function hasReceiver(severity: string, receivers: Readonly<Record<string, ReceiverFilter>>): boolean {
  return Object.values(receivers).some(
    ({ severities: desired, match = {} }) => Object.keys(match).length === 0 && (desired?.includes(severity) ?? true),
  );
}
