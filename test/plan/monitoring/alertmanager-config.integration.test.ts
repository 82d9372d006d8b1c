import { execFileSync } from "node:child_process";
import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  alertmanagerConfig,
  alertmanagerFiles,
  type AlertmanagerSettings,
  linkTemplates,
  type MessageLinks,
} from "../../../src/plan/monitoring/rules/alertmanager-config.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import { deadMansSwitch, told, type Labels, defaults, whole } from "./alertmanager-samples.ts";
import { isMissing } from "../../support/missing-program.ts";

const amtool = binaryPath("alertmanager", "amtool");
const messages = join(packageRoot, "data/alertmanager/messages.tmpl");

describe.skipIf(isMissing(amtool))("amtool", () => {
  const run = (args: readonly string[]) => execFileSync(amtool, args, { stdio: "pipe", encoding: "utf8" });

  /** The pod's configuration, in a local directory. */
  function directoryOf(settings: AlertmanagerSettings, links = {}): { config: string; templates: string } {
    const directory = temporaryDirectory();
    const config = join(directory, alertmanagerFiles.config);
    writeFileSync(config, alertmanagerConfig(settings).replace(alertmanagerFiles.folder, directory));
    copyFileSync(messages, join(directory, alertmanagerFiles.messages));
    writeFileSync(join(directory, alertmanagerFiles.links), linkTemplates(links));
    return { config, templates: join(directory, "*.tmpl") };
  }

  it.each<[string, AlertmanagerSettings]>([
    ["no receiver", defaults],
    ["every kind of receiver", whole],
    [
      "only a dead man's switch, at the shortest interval",
      { ...defaults, deadMansSwitch: { ...deadMansSwitch, intervalSeconds: 10 } },
    ],
  ])("accepts a configuration that notifies %s", (_who, settings) => {
    const { config } = directoryOf(settings);
    expect(run(["check-config", config])).toMatch(/- \d+ inhibit rules[\s\S]*SUCCESS/);
  });

  it.each(["critical", "warning", "info", "page"])("routes %s as these tests do", (severity) => {
    const { config } = directoryOf(whole);
    const answer = run(["config", "routes", "test", `--config.file=${config}`, "alertname=A", `severity=${severity}`]);
    expect(answer.trim().split(",")).toEqual(told(whole, { alertname: "A", severity }));
  });

  const pod = (name: string, more: object = {}) => ({
    status: "firing",
    labels: { alertname: "ServiceDown" },
    annotations: { summary: `${name} is down`, description: "Why.", runbook_url: "docs/runbooks/service-down.md" },
    startsAt: "2026-01-01T10:00:00Z",
    endsAt: "0001-01-01T00:00:00Z",
    ...more,
  });
  const over = { status: "resolved", endsAt: "2026-01-01T11:00:00Z" };

  const published = { externalUrl: "https://alerts.example.com", runbooksUrl: "https://git.example.com/x" };

  /** Renders a template for alerts. */
  function output(
    template: string,
    status: string,
    labels: Labels,
    alerts: readonly object[],
    links: MessageLinks = published,
  ): string {
    const { templates } = directoryOf(defaults, links);
    const data = join(temporaryDirectory(), "data.json");
    const common = { groupLabels: labels, commonLabels: labels, commonAnnotations: {}, externalURL: "http://x" };
    writeFileSync(data, JSON.stringify({ receiver: "team", status, ...common, alerts }));
    const text = `--template.text={{ template "quorum.${template}" . }}`;
    return run(["template", "render", `--template.glob=${templates}`, `--template.data=${data}`, text]);
  }

  const labels = { alertname: "ServiceDown", severity: "critical", namespace: "apps", service: "shop" };
  it("shows what fires, why, since when, and the runbook", () => {
    expect(output("text", "firing", labels, [pod("a"), pod("b"), pod("c", over)])).toBe(
      [
        "a is down",
        "Why.",
        "Runbook: https://git.example.com/x/docs/runbooks/service-down.md",
        "Since 2026-01-01 10:00:00 UTC",
        "",
        "b is down",
        "Why.",
        "Runbook: https://git.example.com/x/docs/runbooks/service-down.md",
        "Since 2026-01-01 10:00:00 UTC",
        "",
        "Run: npx quorum status shop",
        "",
        "No longer:",
        "- c is down, 2026-01-01 10:00:00 to 11:00:00 UTC",
      ].join("\n"),
    );
  });

  it.each<[MessageLinks, string, string]>([
    [{}, "node_modules/quorum/docs/runbooks/service-down.md", ""],
    [
      { dashboardsPart: "dashboards" },
      "node_modules/quorum/docs/runbooks/service-down.md",
      "\nDashboards: npx quorum open dashboards --stack prod",
    ],
    [
      { dashboardsPart: "dashboards", dashboardsUrl: "https://ops.example.com" },
      "https://ops.example.com/runbooks/service-down.md",
      "\nDashboards: https://ops.example.com/d/quorum-workloads?var-namespace=apps&var-service=shop",
    ],
  ])(
    "with the links %j, it has the release, the command and what its reader can open",
    (links, runbook, dashboards) => {
      const alert = pod("a");
      const released = { ...alert, annotations: { ...alert.annotations, release: "release 7 (3f2a1c9), 4m ago" } };
      expect(output("text", "firing", { ...labels, stack: "prod" }, [released], links)).toBe(`a is down
Why.
Runbook: ${runbook}
Since 2026-01-01 10:00:00 UTC

Latest release: release 7 (3f2a1c9), 4m ago
Run: npx quorum status shop --stack prod${dashboards}`);
    },
  );

  it("leaves the URL of a user's runbook as it is", () => {
    const own = pod("a", { annotations: { runbook_url: "https://wiki.example.com/a" } });
    expect(output("text", "firing", labels, [own])).toContain("Runbook: https://wiki.example.com/a\n");
  });

  it("shows what is resolved, and in an email where to look", () => {
    expect(output("mail", "resolved", labels, [pod("a", over)])).toBe(
      "No longer:\n- a is down, 2026-01-01 10:00:00 to 11:00:00 UTC\n\nhttps://alerts.example.com/#/alerts\n",
    );
  });

  it.each<[string, string, Labels, number]>([
    ["CRITICAL ServiceDown in apps/shop (2 times)", "firing", labels, 2],
    ["RESOLVED ServiceDown in apps/shop", "resolved", labels, 0],
    ["[prod] RESOLVED ServiceDown in apps/shop", "resolved", { ...labels, stack: "prod" }, 0],
    ["WARNING NodePressure", "firing", { alertname: "NodePressure", severity: "warning" }, 1],
    ["ALERT Own in apps", "firing", { alertname: "Own", namespace: "apps" }, 1],
  ])("has the title %s", (title, status, of, firing) => {
    const alerts = status === "resolved" ? [pod("a", over)] : Array.from({ length: firing }, () => pod("a"));
    expect(output("title", status, of, alerts)).toBe(title);
  });

  it.each([
    ["critical", "critical", "danger"],
    ["warning", "warning", "warning"],
    ["info", "info", "#439fe0"],
    ["page", "critical", "danger"],
  ])("shows severity %s as %s, in the color %s", (severity, shown, color) => {
    const of = { alertname: "A", severity };
    expect(output("severity", "firing", of, [pod("a")])).toBe(shown);
    expect(output("color", "firing", of, [pod("a")])).toBe(color);
    expect(output("color", "resolved", of, [pod("a", over)])).toBe("good");
  });
});
