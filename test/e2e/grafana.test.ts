import { afterAll, describe, expect, test } from "vitest";
import { shippedDashboards } from "../../components/monitoring/dashboards.ts";
import { filledDashboards } from "../../src/plan/monitoring/filled-dashboards.ts";
import { readDashboards } from "../data/dashboards/panels.ts";
import { skipReason } from "./support/skipped-components.ts";
import { shownCommands } from "../docs/commands.ts";
import { eventually, kubectl, only, shell, succeed } from "./support/quorum.ts";
import { projectRoot } from "../../src/system/paths.ts";

const url = "http://localhost:3000";
/** A path that each datasource's own API responds to. */
const answers = {
  prometheus: "api/v1/query?query=up",
  zipkin: "api/v2/services",
  alertmanager: "api/v2/status",
} as const;
const datasources = ["prometheus", "zipkin", "alertmanager"] as const;
const manually = { uid: "made-by-hand", title: "Made by hand" };
const reason = skipReason("grafana");

/** The commands of docs/monitoring/monitoring.md: the first prints the password, the second sets it in Grafana. */
const [tellPassword = "", givePassword = ""] = shownCommands(projectRoot)
  .map(({ line }) => line)
  .filter((line) => line === "npx quorum ui password" || line.startsWith("kubectl get secret grafana-admin "));

async function run(line: string): Promise<string> {
  const { code, stdout, stderr } = await shell(line);
  expect(code, `${line}\n${stderr}`).toBe(0);
  return stdout.trim();
}

async function ask<T>(path: string, more: RequestInit = {}): Promise<T> {
  const authorization = `Basic ${Buffer.from(`admin:${await run(tellPassword)}`).toString("base64")}`;
  const headers = { authorization, "content-type": "application/json" };
  const answer = await fetch(`${url}${path}`, { ...more, headers });
  if (!answer.ok) throw new Error(`${path}: ${answer.status} ${await answer.text()}`);
  return (await answer.json()) as T;
}

describe.skipIf(reason !== undefined)("grafana", () => {
  afterAll(() => ask(`/api/folders/${manually.uid}`, { method: "DELETE" }).catch(() => undefined));

  test("serves /login, and shows nothing without a sign-in", async () => {
    const login = await eventually("/login", 60, async () => {
      const answer = await fetch(`${url}/login`);
      return answer.ok ? answer : undefined;
    });
    expect(await login.text()).toContain("<title>Grafana</title>");
    expect((await fetch(`${url}/api/search`)).status).toBe(401);
  });

  test("has the stack's datasources, each of which responds", async () => {
    const found = await ask<{ uid: string }[]>("/api/datasources");
    expect(found.map(({ uid }) => uid).sort()).toEqual([...datasources].sort());
    for (const uid of datasources)
      expect(await ask<object>(`/api/datasources/proxy/uid/${uid}/${answers[uid]}`), uid).toBeTruthy();
  });

  test("has every dashboard of data/dashboards that the stack can fill", async () => {
    const expected = readDashboards(filledDashboards(shippedDashboards(), { datasources })).map(({ uid }) => uid);
    await eventually("every dashboard", 60, async () => {
      const found = await ask<{ uid: string }[]>("/api/search?type=dash-db&limit=5000");
      const there = found.map(({ uid }) => uid);
      const missing = expected.filter((uid) => !there.includes(uid));
      if (missing.length > 0) throw new Error(`there is no ${missing.join(", ")}`);
      return true;
    });
  });

  test("keeps manual changes across a restart", async () => {
    await ask("/api/folders", { method: "POST", body: JSON.stringify(manually) });
    const before = (await only("pods", "monitoring", "app=grafana")).metadata;
    await kubectl(["delete", "pod", before.name, "--namespace", "monitoring"]);
    await kubectl(["rollout", "status", "statefulset/grafana", "--namespace", "monitoring", "--timeout=180s"]);
    expect((await only("pods", "monitoring", "app=grafana")).metadata.uid).not.toBe(before.uid);
    const directory = await eventually("the folder", 30, () => ask<{ title: string }>(`/api/folders/${manually.uid}`));
    expect(directory.title).toBe(manually.title);
  }, 300_000);

  test("accepts the rotated password after the command of docs/monitoring/monitoring.md", async () => {
    const before = await run(tellPassword);
    await succeed(["secret", "rotate", "grafana-admin"]);
    expect(await run(tellPassword)).not.toBe(before);
    await expect(ask("/api/org")).rejects.toThrow(/401/);
    await run(givePassword);
    expect(await ask("/api/org")).toBeTruthy();
  }, 300_000);
});
