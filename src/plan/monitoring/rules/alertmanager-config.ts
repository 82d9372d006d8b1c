import { stringify } from "yaml";
import { credentialPath, deadMansSwitch } from "./alertmanager-credentials.ts";

/** Severities of the alerts in data/rules. */
export const severities = ["critical", "warning", "info"] as const;
export type Severity = (typeof severities)[number];

/** A receiver of alerts: exactly one of webhook, email, slack and pagerduty. */
export interface Receiver {
  readonly webhook?: { readonly url: string; readonly bearerToken?: string | undefined } | undefined;
  readonly email?:
    | {
        readonly to: string;
        readonly from: string;
        /** host:port */
        readonly smarthost: string;
        readonly username?: string | undefined;
        readonly password?: string | undefined;
        /** Whether a relay without TLS is rejected. @default true */
        readonly requireTls?: boolean | undefined;
        /** CA of its certificate, in PEM format. @default the CAs of the image */
        readonly caCertificate?: string | undefined;
      }
    | undefined;
  readonly slack?: { readonly apiUrl: string; readonly channel: string } | undefined;
  readonly pagerduty?: { readonly routingKey: string } | undefined;
  /** Values of the label `severity` of the alerts that it receives. @default all */
  readonly severities?: readonly string[] | undefined;
  /** Labels of the alerts that it receives, each with one or several values. @default all */
  readonly match?: Readonly<Record<string, string | readonly string[]>> | undefined;
}

/** Routing and timing of notifications. */
export interface AlertmanagerSettings {
  readonly receivers: Readonly<Record<string, Receiver>>;
  readonly deadMansSwitch?: { readonly url: string; readonly intervalSeconds: number } | undefined;
  readonly groupWaitSeconds: number;
  readonly groupIntervalSeconds: number;
  readonly repeatHours: number;
}

/** Base URLs of the links in notifications. */
export interface MessageLinks {
  /** URL of Alertmanager's own UI. */
  readonly externalUrl?: string | undefined;
  /** Prefix for the path of a runbook. */
  readonly runbooksUrl?: string | undefined;
  /** URL of the dashboards, if readers can open it. @default none */
  readonly dashboardsUrl?: string | undefined;
  /** The component with the dashboards; only `dashboards` also has the runbooks. @default none */
  readonly dashboardsPart?: "dashboards" | "grafana" | undefined;
}

/** The configuration directory, and its files. */
export const alertmanagerFiles = {
  folder: "/etc/alertmanager",
  config: "alertmanager.yml",
  messages: "messages.tmpl",
  links: "links.tmpl",
} as const;

/** The alert that always fires (data/rules/watchdog.yaml). */
export const watchdog = "Watchdog";
/** The alert of `npx quorum alert test`, with the labels for its only receiver and for its own group. */
export const testAlert = { name: "TestNotification", receiverLabel: "test_receiver", idLabel: "test_id" } as const;
// The user's receivers have lower-case names.
const nullReceiver = "Nobody";

/**
 * Labels that notifications are grouped by. They include the severity, as PagerDuty and Slack show only one for the whole notification,
 * and the cluster and the stack, as PagerDuty takes the same group of two Alertmanagers for one incident.
 */
const groupBy = ["alertname", "severity", "cluster", "stack", "namespace", "service"];
/** Labels that identify the subject of an alert. */
const subject = [
  ...["namespace", "service", "pod", "container", "node", "mountpoint", "device", "persistentvolumeclaim"],
  ...["cronjob", "name", "instance"],
];

/**
 * Alerts of data/rules that are inhibited while an alert for their cause fires: the cause, the inhibited alerts, and
 * the labels that must be equal. A service or a node that is down inhibits all of its warnings.
 */
export const consequences: readonly {
  readonly of: string;
  readonly muted: readonly string[];
  readonly same: readonly string[];
}[] = [
  { of: "NodeDown", muted: ["NodeNotReady"], same: ["node"] },
  { of: "NodeFilesystemAlmostFull", muted: ["NodeFilesystemFillingUp"], same: ["node", "mountpoint", "device"] },
  {
    of: "PersistentVolumeAlmostFull",
    muted: ["PersistentVolumeFillingUp"],
    same: ["namespace", "persistentvolumeclaim"],
  },
  { of: "PodCrashLooping", muted: ["PodNotReady"], same: ["namespace", "pod"] },
  { of: "ContainerWaiting", muted: ["PodNotReady"], same: ["namespace", "pod"] },
  { of: "KubeletCertificateExpires", muted: ["KubeletCertificateRenewalFails"], same: ["node"] },
  { of: "CertificateExpires", muted: ["CertificateNotRenewed"], same: ["namespace", "name"] },
];

/** Alertmanager's configuration file. Its credentials are in the files of `alertmanagerCredentials`. */
export function alertmanagerConfig(settings: AlertmanagerSettings): string {
  const { receivers, groupWaitSeconds, groupIntervalSeconds, repeatHours } = settings;
  return stringify({
    templates: [`${alertmanagerFiles.folder}/*.tmpl`],
    route: {
      receiver: nullReceiver,
      group_by: groupBy,
      group_wait: `${groupWaitSeconds}s`,
      group_interval: `${groupIntervalSeconds}s`,
      repeat_interval: `${repeatHours}h`,
      routes: [
        watchdogRoute(settings),
        ...Object.keys(receivers).map(testRoute),
        ...Object.entries(receivers).map(([receiver, { severities: desired, match = {} }]) => ({
          receiver,
          matchers: [...severityMatchers(desired, namedSeverities(receivers)), ...labelMatchers(match)],
          // Each receiver's route is evaluated, even if an earlier one matched.
          continue: true,
        })),
      ],
    },
    inhibit_rules: inhibitions,
    receivers: [
      { name: nullReceiver },
      ...(settings.deadMansSwitch ? [heartbeat] : []),
      ...Object.entries(receivers).map(([name, receiver]) => ({ name, ...integrations(name, receiver) })),
    ],
  });
}

/** The Watchdog alert is only sent to the dead man's switch. */
function watchdogRoute({ deadMansSwitch: settings }: AlertmanagerSettings) {
  const route = { matchers: [`alertname="${watchdog}"`] };
  if (settings === undefined) return { receiver: nullReceiver, ...route };
  const { intervalSeconds } = settings;
  return {
    receiver: deadMansSwitch,
    ...route,
    group_by: ["alertname"],
    group_wait: "0s",
    // A notification is repeated at the first end of a group interval after the repeat interval: if both were as long
    // as the heartbeat, every other one would be due a moment too early and be skipped.
    group_interval: `${Math.floor(intervalSeconds / 2)}s`,
    repeat_interval: `${Math.floor((intervalSeconds * 3) / 4)}s`,
  };
}

const testRoute = (receiver: string) => ({
  receiver,
  matchers: [`${testAlert.receiverLabel}="${receiver}"`],
  group_by: ["alertname", testAlert.idLabel],
  group_wait: "0s",
  group_interval: "30s",
});

/** Receivers of critical alerts also get those with an unknown severity, so that an unexpected alert is never lost. */
function severityMatchers(desired: readonly string[] | undefined, named: readonly string[]): string[] {
  if (desired === undefined) return [];
  if (!desired.includes("critical")) return [`severity=~"${desired.join("|")}"`];
  const others = named.filter((severity) => !desired.includes(severity));
  return others.length === 0 ? [] : [`severity!~"${others.join("|")}"`];
}

function namedSeverities(receivers: Readonly<Record<string, Receiver>>): string[] {
  return [...new Set([...severities, ...Object.values(receivers).flatMap((receiver) => receiver.severities ?? [])])];
}

function labelMatchers(match: NonNullable<Receiver["match"]>): string[] {
  return Object.entries(match).map(([label, values]) =>
    typeof values === "string"
      ? `${label}=${JSON.stringify(values)}`
      : `${label}=~${JSON.stringify(values.map((value) => value.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")).join("|"))}`,
  );
}

/** Each source has all labels that have to be equal, as labels that both lack count as equal. */
const inhibitions = [
  {
    name: "the worse severity of the same alert",
    source_matchers: ['severity="critical"'],
    target_matchers: ['severity=~"warning|info"'],
    equal: ["alertname", ...subject],
  },
  {
    name: "what becomes of a service that is down",
    source_matchers: ['alertname="ServiceDown"', 'service!=""'],
    target_matchers: ['alertname!~"ServiceDown|NodeDown|NodeNotReady"', 'severity=~"warning|info"'],
    equal: ["namespace", "service"],
  },
  // Critical alerts are not inhibited, such as a full disk, which may be the reason why the node is down: receivers
  // of only critical alerts get no notification about the node itself. One rule for each source: before 0.34.1, a rule
  // stops inhibiting when one of two sources with equal labels ends.
  ...["NodeDown", "NodeNotReady"].map((source) => ({
    name: `warnings about a node with ${source}`,
    source_matchers: [`alertname="${source}"`, 'node!=""'],
    target_matchers: ['alertname!~"NodeDown|NodeNotReady"', 'severity=~"warning|info"'],
    equal: ["node"],
  })),
  ...consequences.map(({ of, muted, same }) => ({
    name: `what follows from ${of}`,
    source_matchers: [`alertname="${of}"`, ...same.map((label) => `${label}!=""`)],
    target_matchers: [`alertname=~"${muted.join("|")}"`],
    equal: same,
  })),
];

const heartbeat = {
  name: deadMansSwitch,
  webhook_configs: [{ url_file: credentialPath(deadMansSwitch, "webhook-url"), send_resolved: false }],
};

const template = (name: string) => `{{ template "quorum.${name}" . }}`;

function integrations(name: string, { webhook, email, slack, pagerduty }: Receiver) {
  const send_resolved = true;
  return {
    ...(webhook && {
      webhook_configs: [
        {
          url_file: credentialPath(name, "webhook-url"),
          send_resolved,
          ...(webhook.bearerToken !== undefined && {
            http_config: { authorization: { credentials_file: credentialPath(name, "webhook-token") } },
          }),
        },
      ],
    }),
    ...(email && {
      email_configs: [
        {
          to: email.to,
          from: email.from,
          smarthost: email.smarthost,
          ...(email.username !== undefined && { auth_username: email.username }),
          ...(email.username !== undefined &&
            email.password !== undefined && { auth_password_file: credentialPath(name, "email-password") }),
          ...(email.requireTls === false && { require_tls: false }),
          ...(email.caCertificate !== undefined && { tls_config: { ca: email.caCertificate } }),
          headers: { Subject: template("title") },
          text: template("mail"),
          html: "",
          send_resolved,
        },
      ],
    }),
    ...(slack && {
      slack_configs: [
        {
          api_url_file: credentialPath(name, "slack-url"),
          channel: slack.channel,
          title: template("title"),
          title_link: template("link"),
          text: template("text"),
          fallback: template("title"),
          color: template("color"),
          send_resolved,
        },
      ],
    }),
    ...(pagerduty && {
      pagerduty_configs: [
        {
          routing_key_file: credentialPath(name, "pagerduty-key"),
          description: template("title"),
          severity: template("severity"),
          client: "quorum",
          client_url: template("link"),
          details: { alerts: template("text") },
          send_resolved,
        },
      ],
    }),
  };
}

/** Templates of the stack-specific links; the rest of a notification is in data/alertmanager/messages.tmpl. */
export function linkTemplates({ externalUrl = "", runbooksUrl, dashboardsUrl, dashboardsPart }: MessageLinks): string {
  const directory = (url: string) => (url.endsWith("/") ? url : `${url}/`);
  const literal = (text: string) => `{{ ${JSON.stringify(text)} }}`;
  const define = (name: string, body: string) => `{{ define "quorum.${name}" }}${body}{{ end }}\n`;
  const dashboards = dashboardsUrl && directory(dashboardsUrl);
  // Without a URL, the package has the runbooks.
  const shipped =
    dashboards !== undefined && dashboardsPart === "dashboards"
      ? `${literal(dashboards)}{{ reReplaceAll "^docs/" "" . }}`
      : "node_modules/quorum/{{ . }}";
  const runbook =
    runbooksUrl === undefined || runbooksUrl === ""
      ? `{{ if match "^docs/runbooks/" . }}${shipped}{{ else }}{{ . }}{{ end }}`
      : `{{ if not (match "://" .) }}${literal(directory(runbooksUrl))}{{ end }}{{ . }}`;
  const ofService =
    "{{ with .CommonLabels.service }}d/quorum-workloads?var-namespace={{ $.CommonLabels.namespace | urlquery }}&var-service={{ . | urlquery }}{{ end }}";
  const command = dashboardsPart === undefined ? "" : `npx quorum open ${dashboardsPart}${template("stack")}`;
  return [
    define("runbook", runbook),
    define("dashboard", dashboards === undefined ? command || literal("") : `${literal(dashboards)}${ofService}`),
    define("next", dashboardsPart === undefined ? literal("") : `\nDashboards: ${template("dashboard")}`),
    define(
      "link",
      externalUrl !== ""
        ? literal(`${directory(externalUrl)}#/alerts`)
        : dashboards
          ? template("dashboard")
          : literal(""),
    ),
    define("mail", `${template("text")}${externalUrl === "" ? "" : `\n\n${template("link")}`}\n`),
  ].join("");
}

/**
 * Hours for which sent notifications are recorded: longer than the repeat interval. Alertmanager's own default is 120.
 */
export function retentionHours({ repeatHours }: Pick<AlertmanagerSettings, "repeatHours">): number {
  return Math.max(120, 2 * repeatHours);
}
