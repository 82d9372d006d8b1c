import { describe, expect, it } from "vitest";
import { plainSecrets } from "../../src/config/plain-secrets.ts";
import { checkPolicy, refusals } from "../../policy/check-policy.ts";
import { policyMarkdown, policyText } from "../../policy/format.ts";
import { facts } from "../policy/objects.ts";

const receivers = {
  chat: { slack: { apiUrl: "https://hooks.example.com/hush", channel: "#alerts" } },
  own: { webhook: { url: "https://bot.example.com/x" } },
  signed: { webhook: { url: "https://bot:hush@bot.example.com/x" } },
};
const raw = {
  services: {
    web: {
      env: { LOG_LEVEL: "debug" },
      secrets: { env: { TOKEN: "hush", URL: "postgres://app:$(PASSWORD)@db/app" }, files: { key: "hush" } },
      ingress: { hostname: "shop.example.com", basicAuth: { ops: "hush" } },
    },
  },
  jobs: { report: { secrets: { env: { TOKEN: "hush" }, generated: { DB: "shop/password" } } } },
  monitoring: { alertmanager: { receivers } },
  backup: {
    repository: "s3:https://s3.example.com/backups",
    password: "hush",
    environment: { AWS_DEFAULT_REGION: "eu-central-1", AWS_SECRET_ACCESS_KEY: "hush" },
  },
  images: { builds: { app: { args: { BASE: "node:24", NPM_TOKEN: "hush" } } } },
  charts: { redis: { chart: "redis", values: { auth: { user: "shop", password: "hush" } } } },
  controlPlane: { ssh: { privateKey: "hush" } },
};
const keysOf = (secretSections: readonly string[], encrypted?: readonly string[][]) =>
  plainSecrets({ raw, secretSections, encrypted }).map(({ key }) => key.replace("quorum:", ""));

describe("secrets in plain text in a stack file", () => {
  it("are reported by key, and never printed", () => {
    expect(keysOf([])).toEqual([
      "services.web.secrets.env.TOKEN",
      "services.web.secrets.files.key",
      "services.web.ingress.basicAuth.ops",
      "jobs.report.secrets.env.TOKEN",
      "monitoring.alertmanager.receivers.chat.slack.apiUrl",
      "monitoring.alertmanager.receivers.signed.webhook.url",
      "backup.password",
      "backup.environment.AWS_SECRET_ACCESS_KEY",
      "images.builds.app.args.NPM_TOKEN",
      "charts.redis.values.auth.password",
      "controlPlane.ssh.privateKey",
    ]);
    expect(JSON.stringify(plainSecrets({ raw, secretSections: [], encrypted: undefined }))).not.toContain("hush");
  });

  it("are distinguished from encrypted values if those are known, and skipped if only the section is known", () => {
    const services = keysOf(["services"], [["services", "web", "secrets", "env", "TOKEN"]]);
    expect(services.slice(0, 2)).toEqual(["services.web.secrets.files.key", "services.web.ingress.basicAuth.ops"]);
    expect(keysOf(["services"])[0]).toBe("jobs.report.secrets.env.TOKEN");
  });

  it("are policy warnings, which do not block a stack", () => {
    const found = plainSecrets({ raw, secretSections: [], encrypted: undefined });
    const settings = { enforcement: "mandatory", mandatory: [], exceptions: [] } as const;
    const report = checkPolicy({ facts: { ...facts, plainSecrets: found }, resources: [] }, settings, "2026-01-01", []);
    expect(refusals(report)).toEqual([]);
    const warning = /quorum:backup\.password is a secret in plain text, .*; write \{ secure: unset \}/;
    expect(policyText(report)).toMatch(warning);
    expect(policyMarkdown(report)).toMatch(warning);
  });
});
