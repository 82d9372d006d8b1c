import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { shippedRules } from "../../../components/monitoring/alert-rules.ts";
import {
  alertmanagerConfig,
  consequences,
  linkTemplates,
  retentionHours,
  severities,
  watchdog,
} from "../../../src/plan/monitoring/rules/alertmanager-config.ts";
import { alertmanagerCredentials } from "../../../src/plan/monitoring/rules/alertmanager-credentials.ts";
import { ruleGroups } from "../../../src/plan/monitoring/rules/rule-files.ts";
import {
  deadMansSwitch,
  everyKind,
  matches,
  told,
  type Labels,
  defaults,
  whole,
  written,
} from "./alertmanager-samples.ts";

function mutes(source: Labels, target: Labels): boolean {
  return written(defaults).inhibit_rules.some(
    (rule) =>
      rule.source_matchers.every((matcher) => matches(source, matcher)) &&
      rule.target_matchers.every((matcher) => matches(target, matcher)) &&
      rule.equal.every((label) => (source[label] ?? "") === (target[label] ?? "")),
  );
}

describe("the receivers", () => {
  it.each([
    ["critical", ["bot", "team", "pager"]],
    ["warning", ["bot", "mailbox", "team"]],
    ["info", ["bot"]],
    // Unknown severities go to the receivers of critical alerts.
    ["page", ["bot", "team", "pager"]],
    ["", ["bot", "team", "pager"]],
  ])('of severity "%s": %j', (severity, receivers) => {
    expect(told(whole, { alertname: "A", severity })).toEqual(receivers);
  });

  it("of the Watchdog are only the dead man's switch, at each interval and never on resolution", () => {
    expect(told(whole, { alertname: watchdog, severity: "info" })).toEqual(["DeadMansSwitch"]);
    const { route, receivers } = written(whole);
    expect(route.routes[0]).toMatchObject({ group_wait: "0s", group_interval: "30s", repeat_interval: "45s" });
    expect(receivers.find(({ name }) => name === "DeadMansSwitch")).toEqual({
      name: "DeadMansSwitch",
      webhook_configs: [{ url_file: "/etc/alertmanager-credentials/DeadMansSwitch.webhook-url", send_resolved: false }],
    });
  });

  it("of the Watchdog are none without a dead man's switch", () => {
    expect(told({ ...whole, deadMansSwitch: undefined }, { alertname: watchdog, severity: "info" })).toEqual([
      "Nobody",
    ]);
  });

  const receiver = fc.record({
    severities: fc.option(fc.subarray([...severities], { minLength: 1 }), { nil: undefined }),
  });
  const receivers = fc.dictionary(fc.stringMatching(/^[a-z][a-z0-9-]{0,10}$/), receiver, { minKeys: 1 });
  it("are exactly those that accept the alert's severity", async () => {
    await fc.assert(
      fc.property(receivers, fc.constantFrom(...severities), (some, severity) => {
        const wanting = Object.keys(some).filter((name) => some[name]?.severities?.includes(severity) ?? true);
        const got = told({ ...defaults, receivers: some }, { alertname: "A", severity });
        expect(got).toEqual(wanting.length === 0 ? ["Nobody"] : wanting);
      }),
    );
  });

  it("all exist", () => {
    const { route, receivers: known } = written(whole);
    const names = known.map(({ name }) => name);
    expect(new Set(names).size).toBe(names.length);
    expect(names).toEqual(expect.arrayContaining([route.receiver, ...route.routes.map((one) => one.receiver)]));
  });
});

describe("the heartbeat", () => {
  it("is due at the end of the second group interval after the previous one, never the first", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 10, max: 86_400 }), (intervalSeconds) => {
        const [route] = written({ ...whole, deadMansSwitch: { ...deadMansSwitch, intervalSeconds } }).route.routes;
        const group = Number.parseInt(String(route?.["group_interval"]));
        const repeat = Number.parseInt(String(route?.["repeat_interval"]));
        expect(group).toBeGreaterThan(0);
        expect(group).toBeLessThan(repeat);
        expect(repeat).toBeLessThan(2 * group);
        expect(2 * group).toBeLessThanOrEqual(intervalSeconds);
      }),
    );
  });
});

describe("the notification log", () => {
  it.each([
    [1, 120],
    [12, 120],
    [720, 1440],
  ])("is retained for longer than the repeat interval: %i h: %i h", (repeatHours, hours) => {
    expect(retentionHours({ repeatHours })).toBe(hours);
  });
});

describe("each kind of receiver", () => {
  const of = (name: string) => written(whole).receivers.find((receiver) => receiver.name === name);

  it("is also notified of resolved alerts", () => {
    for (const name of Object.keys(everyKind)) {
      const configs = Object.values(of(name) ?? {}).flatMap((value) => (Array.isArray(value) ? value : [])) as object[];
      expect(configs, name).toHaveLength(1);
      expect(configs[0], name).toMatchObject({ send_resolved: true });
    }
  });

  it("reads its secrets verbatim from files, and the configuration has none", () => {
    const path = (name: string) => `/etc/alertmanager-credentials/${name}`;
    expect(of("bot")).toMatchObject({
      webhook_configs: [
        {
          url_file: path("bot.webhook-url"),
          http_config: { authorization: { credentials_file: path("bot.webhook-token") } },
        },
      ],
    });
    expect(of("mailbox")).toMatchObject({
      email_configs: [{ auth_username: "alerts", auth_password_file: path("mailbox.email-password") }],
    });
    expect(of("team")).toMatchObject({ slack_configs: [{ api_url_file: path("team.slack-url"), channel: "#alerts" }] });
    expect(of("pager")).toMatchObject({ pagerduty_configs: [{ routing_key_file: path("pager.pagerduty-key") }] });
    const files = alertmanagerCredentials(whole);
    expect(files).toEqual({
      "DeadMansSwitch.webhook-url": "https://dms.example.com/x",
      "bot.webhook-url": "https://bot.example.com/x",
      "bot.webhook-token": `t"o: '{k}\\en`,
      "mailbox.email-password": "#p: ass",
      "team.slack-url": "https://hooks.example.com/s",
      "pager.pagerduty-key": "0123456789abcdef",
    });
    const config = alertmanagerConfig(whole);
    for (const [name, text] of Object.entries(files)) {
      expect(config).toContain(path(name));
      expect(config).not.toContain(text);
    }
  });
});

describe("inhibition", () => {
  const shop = { namespace: "apps", service: "shop" };
  it.each<[string, Labels, Labels, boolean]>([
    [
      "a warning while the same alert is critical",
      { alertname: "ServiceErrorsHigh", severity: "critical", ...shop },
      { alertname: "ServiceErrorsHigh", severity: "warning", ...shop },
      true,
    ],
    [
      "the same of another service",
      { alertname: "ServiceErrorsHigh", severity: "critical", ...shop },
      { alertname: "ServiceErrorsHigh", severity: "warning", namespace: "apps", service: "cart" },
      false,
    ],
    [
      "one disk of a node while another is full",
      { alertname: "NodeFilesystemAlmostFull", severity: "critical", node: "a", mountpoint: "/", device: "sda1" },
      { alertname: "NodeFilesystemAlmostFull", severity: "warning", node: "a", mountpoint: "/var", device: "sdb1" },
      false,
    ],
    [
      "a service's latency alert while it is down",
      { alertname: "ServiceDown", severity: "critical", ...shop },
      { alertname: "ServiceSlow", severity: "warning", ...shop },
      true,
    ],
    [
      "alerts without a service label on both sides",
      { alertname: "ServiceDown", severity: "critical", namespace: "apps" },
      { alertname: "QuotaFull", severity: "warning", namespace: "apps" },
      false,
    ],
    [
      "a pod of a node that is down",
      { alertname: "NodeDown", severity: "warning", node: "a" },
      { alertname: "PodNotReady", severity: "warning", namespace: "apps", pod: "shop-1", node: "a" },
      true,
    ],
    [
      "a node's full disk, which might be why it is lost",
      { alertname: "NodeNotReady", severity: "warning", node: "a" },
      { alertname: "NodeFilesystemAlmostFull", severity: "critical", node: "a", mountpoint: "/", device: "sda1" },
      false,
    ],
    [
      "a pod of another node",
      { alertname: "NodeDown", severity: "warning", node: "a" },
      { alertname: "PodNotReady", severity: "warning", namespace: "apps", pod: "shop-1", node: "b" },
      false,
    ],
    [
      "an alert without a node while one is down",
      { alertname: "NodeDown", severity: "warning", node: "a" },
      { alertname: "ServiceDown", severity: "critical", ...shop },
      false,
    ],
    [
      "a node's not-ready alert while it is down",
      { alertname: "NodeDown", severity: "warning", node: "a" },
      { alertname: "NodeNotReady", severity: "warning", node: "a" },
      true,
    ],
    [
      "a node's down alert while it is not ready: one of them must be sent",
      { alertname: "NodeNotReady", severity: "warning", node: "a" },
      { alertname: "NodeDown", severity: "warning", node: "a" },
      false,
    ],
    [
      "a pod's not-ready alert while it crashes",
      { alertname: "PodCrashLooping", severity: "warning", namespace: "apps", pod: "shop-1", container: "shop" },
      { alertname: "PodNotReady", severity: "warning", namespace: "apps", pod: "shop-1" },
      true,
    ],
  ])("%s", (_what, source, target, muted) => {
    expect(mutes(source, target)).toBe(muted);
  });

  it("leaves at least one of any set of alerts: no alert inhibits itself, and no two inhibit each other", async () => {
    const label = fc.constantFrom("a", "b", "");
    const names = [...new Set(["ServiceDown", "NodeDown", ...consequences.flatMap(({ of, muted }) => [of, ...muted])])];
    const alert = fc.record({
      alertname: fc.constantFrom(...names),
      severity: fc.constantFrom(...severities),
      namespace: label,
      service: label,
      pod: label,
      node: label,
    });
    await fc.assert(
      fc.property(alert, alert, (one, other) => {
        expect(mutes(one, one)).toBe(false);
        expect(mutes(one, other) && mutes(other, one)).toBe(false);
      }),
    );
  });

  it("refers only to existing alerts", () => {
    const shipped = shippedRules()
      .files.flatMap(ruleGroups)
      .flatMap(({ rules }) => rules.flatMap((rule) => ("alert" in rule ? [rule.alert] : [])));
    const named = [
      ...consequences.flatMap(({ of, muted }) => [of, ...muted]),
      ...["ServiceDown", "NodeDown", "NodeNotReady", watchdog],
    ];
    expect(named.filter((name) => !shipped.includes(name))).toEqual([]);
  });
});

describe("links in notifications", () => {
  it("are empty if no URL is known", () => {
    expect(linkTemplates({})).toContain('{{ define "quorum.link" }}{{ "" }}{{ end }}');
  });

  it.each(["https://git.example.com/x", "https://git.example.com/x/"])(
    "put %s before a runbook's path",
    (runbooksUrl) => {
      expect(linkTemplates({ runbooksUrl })).toContain('{{ "https://git.example.com/x/" }}{{ end }}{{ . }}');
    },
  );

  it.each(["https://alerts.example.com", "https://alerts.example.com/"])("point to the alerts of %s", (externalUrl) => {
    expect(linkTemplates({ externalUrl })).toContain('"quorum.link" }}{{ "https://alerts.example.com/#/alerts" }}');
  });
});
