import { describe, expect, it } from "vitest";
import {
  alertmanagerProblems,
  alertmanagerWarnings,
  type AlertmanagerOptions,
} from "../../../src/plan/monitoring/rules/alertmanager-checks.ts";

type Settings = AlertmanagerOptions["alertmanager"];
type Receiver = Settings["receivers"][string];

const pager: Receiver = { pagerduty: { routingKey: "k" } };
const defaults: Settings = {
  enabled: true,
  unattended: false,
  receivers: { pager },
  deadMansSwitch: { url: "https://dms.example.com/x" },
  groupIntervalSeconds: 300,
  repeatHours: 12,
};
const real = { platform: "owned", local: false, complete: false, services: ["pager", "shop"] } as const;
const expected = (alertmanager: Partial<Settings>, prometheus = true): AlertmanagerOptions => ({
  prometheus: { enabled: prometheus },
  alertmanager: { ...defaults, ...alertmanager },
});
const problems = (alertmanager: Partial<Settings>, context: object = {}, prometheus = true) =>
  alertmanagerProblems(expected(alertmanager, prometheus), { ...real, ...context }).map(
    ({ key, text }) => `${key.replace("quorum:monitoring.alertmanager.", "")} ${text}`,
  );
/** Next to a receiver for all severities. */
const of = (receiver: Receiver, context: object = {}) => problems({ receivers: { pager, one: receiver } }, context);

describe("a receiver", () => {
  it.each<[string, Receiver]>([
    ["a custom webhook", { webhook: { url: "http://bot.example.com:8080/x", bearerToken: "t" } }],
    ["a service of the stack", { webhook: { call: "pager/alerts" } }],
    ["a mailbox without a password", { email: { smarthost: "smtp.example.com:25" } }],
    ["a mailbox", { email: { smarthost: "smtp.example.com:587", username: "u", password: "p" } }],
    ["a channel", { slack: { apiUrl: "https://hooks.example.com/x" }, severities: ["info"] }],
    ["a pager", pager],
  ])("can be %s", (_what, receiver) => {
    expect(of(receiver)).toEqual([]);
  });

  it.each<[string, Receiver, string]>([
    [
      "no kind",
      { severities: ["critical"] },
      "receivers.one has no kind, but it must have exactly one of webhook, email, slack and pagerduty; set one",
    ],
    [
      "two kinds",
      { ...pager, slack: { apiUrl: "https://hooks.example.com/x" } },
      "receivers.one has slack and pagerduty, but it must have exactly one of webhook, email, slack and pagerduty; make a receiver of each",
    ],
    [
      "no severity",
      { ...pager, severities: [] },
      "receivers.one.severities is an empty list, but it must have one of critical, warning and info; omit it for all of them",
    ],
    [
      "a webhook without an address",
      { webhook: { bearerToken: "t" } },
      "receivers.one.webhook has no address, but it must have url or call; set one of them",
    ],
    [
      "a webhook with two addresses",
      { webhook: { url: "https://bot.example.com", call: "pager/x" } },
      'receivers.one.webhook.call is "pager/x", but url is also set; remove one of them',
    ],
    [
      "a call to an unknown service",
      { webhook: { call: "pagr/x" } },
      'receivers.one.webhook.call is "pagr/x", but there is no service "pagr"; did you mean pager?',
    ],
    [
      "a call to an unknown service without a close match",
      { webhook: { call: "somewhere/x" } },
      'receivers.one.webhook.call is "somewhere/x", but there is no service "somewhere"; declare it in quorum:services',
    ],
    [
      "an invalid port",
      { webhook: { url: "https://bot.example.com:99999/secret" } },
      "receivers.one.webhook.url is not a URL; set it, for example to https://alerts.example.com/hook",
    ],
    [
      "a URL that is a template",
      { slack: { apiUrl: "https://hooks.example.com/{{secret}}" } },
      "receivers.one.slack.apiUrl is not a URL; set it, for example to https://alerts.example.com/hook",
    ],
    [
      "a user without a password",
      { email: { smarthost: "smtp.example.com:587", username: "u" } },
      "receivers.one.email.password is missing, but username is set, which needs it; set both or neither",
    ],
    [
      "a password without a user",
      { email: { smarthost: "smtp.example.com:587", password: "p" } },
      "receivers.one.email.username is missing, but password is set, which needs it; set both or neither",
    ],
    [
      "a mail server with an invalid port",
      { email: { smarthost: "smtp.example.com:70000" } },
      'receivers.one.email.smarthost is "smtp.example.com:70000", but its port must be from 1 to 65535; set it, for example to 587',
    ],
  ])("is rejected with %s", (_what, receiver, problem) => {
    expect(of(receiver)).toEqual([problem]);
  });

  it.each<[string, Receiver]>([
    ["webhook.url", { webhook: { url: "unset:a" } }],
    ["webhook.bearerToken", { webhook: { url: "https://bot.example.com", bearerToken: "unset:a" } }],
    ["email.password", { email: { smarthost: "smtp.example.com:587", username: "u", password: "unset:a" } }],
    ["slack.apiUrl", { slack: { apiUrl: "unset:a" } }],
    ["pagerduty.routingKey", { pagerduty: { routingKey: "unset:a" } }],
  ])("without its secret %s can be rendered, but not deployed", (place, receiver) => {
    expect(of(receiver)).toEqual([]);
    expect(of(receiver, { complete: true })).toEqual([
      `receivers.one.${place} is not set, but required for notifications; set the secret`,
    ]);
  });
});

describe("the dead man's switch", () => {
  it("needs exactly one valid address", () => {
    expect(problems({ deadMansSwitch: {} })).toEqual([
      "deadMansSwitch has no address, but it must have url or call; set one of them",
    ]);
    expect(problems({ deadMansSwitch: { url: "https://a.example.com", call: "shop/x" } })).toEqual([
      'deadMansSwitch.call is "shop/x", but url is also set; remove one of them',
    ]);
    expect(problems({ deadMansSwitch: { url: "unset:a" } }, { complete: true })).toEqual([
      "deadMansSwitch.url is not set, but required for notifications; set the secret",
    ]);
  });
});

describe("the group interval", () => {
  it("is at most the repeat interval", () => {
    expect(problems({ groupIntervalSeconds: 3600, repeatHours: 1 })).toEqual([]);
    expect(problems({ groupIntervalSeconds: 3601, repeatHours: 1 })).toEqual([
      "groupIntervalSeconds is 3601, but it must be at most the 3600 of repeatHours; set it lower",
    ]);
  });
});

describe("a stack whose alerts reach no one", () => {
  const refused: [string, Partial<Settings>, string][] = [
    [
      "has no Alertmanager",
      { enabled: false },
      "enabled is false, but alerts need a receiver; remove it, or set unattended: true if no notifications are needed",
    ],
    [
      "has no receiver",
      { receivers: {} },
      "receivers is empty, but alerts need a receiver; add a receiver, for example oncall: {webhook: {url: https://alerts.example.com/hook}}, or set unattended: true if no notifications are needed",
    ],
    [
      "has none for what is critical",
      { receivers: { team: { ...pager, severities: ["warning", "info"] } } },
      "receivers has team, but none receives severity critical, and critical alerts need a receiver; add critical to the severities of one",
    ],
  ];
  it.each(refused)("is rejected: it %s", (_what, settings, problem) => {
    expect(problems(settings)).toEqual([problem]);
  });

  it.each(refused)(
    "is accepted on local hosts, on an existing cluster, without Prometheus, or if unattended: it %s",
    (_what, settings) => {
      expect(problems({ ...settings, unattended: true })).toEqual([]);
      expect(problems(settings, { local: true })).toEqual([]);
      expect(problems(settings, { platform: "shared" })).toEqual([]);
      expect(problems(settings, {}, false)).toEqual([]);
    },
  );
});

describe("warnings", () => {
  const warnings = (alertmanager: Partial<Settings>, context: object = {}) =>
    alertmanagerWarnings(expected(alertmanager), { ...real, ...context });
  const missing =
    "quorum:monitoring.alertmanager.deadMansSwitch is missing: if the monitoring is down, there is no notification";
  const unheard =
    "quorum:monitoring.alertmanager.receivers: there is no receiver for alerts with severity warning and info; they only show in Alertmanager's UI";

  it("report a missing dead man's switch, and severities without a receiver", () => {
    expect(warnings({})).toEqual([]);
    expect(warnings({ deadMansSwitch: undefined })).toEqual([missing]);
    expect(warnings({ receivers: { pager: { ...pager, severities: ["critical"] } } })).toEqual([unheard]);
  });

  it("are empty if no notifications are needed", () => {
    expect(warnings({ deadMansSwitch: undefined }, { local: true })).toEqual([]);
    expect(warnings({ deadMansSwitch: undefined }, { platform: "shared" })).toEqual([]);
  });
});
