import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { describe, expect, onTestFailed, test } from "vitest";
import { stringify } from "yaml";
import { policyExitCode } from "../../src/engine/session/enforce-policy.ts";
import { askingCluster, shownCommands } from "../docs/commands.ts";
import { OwnStack } from "./support/own-stack.ts";
import {
  changes,
  managedState,
  editedDev,
  kubectl,
  list,
  pods,
  quorum,
  setPath,
  shell,
  succeed,
} from "./support/quorum.ts";
import { projectRoot } from "../../src/system/paths.ts";

async function catalog(): Promise<string[]> {
  const { repositories } = (await (await fetch("http://localhost:5000/v2/_catalog")).json()) as {
    repositories: string[];
  };
  const tags = repositories.map(async (name) => {
    const answer = (await (await fetch(`http://localhost:5000/v2/${name}/tags/list`)).json()) as {
      tags: string[] | null;
    };
    return (answer.tags ?? []).map((tag) => `${name}:${tag}`);
  });
  return (await Promise.all(tags)).flat().sort();
}

describe("a changed configuration", () => {
  test("an edit of replicas previews as that one change, and the preview changes nothing, not even the registry", async () => {
    const edited = editedDev("replicas", (config) =>
      setPath(config, ["quorum:services", "metricsdemo", "replicas"], 3),
    );
    const before = await catalog();
    const { stdout } = await succeed(["preview", "--config-file", edited]);
    // With the new pod's series, the estimate that an alert compares with might round up.
    const decided = changes(stdout).filter(
      (line) => !/prometheus-rules .*expr: vector\(\d+\) → expr: vector/.test(line),
    );
    expect(decided).toEqual([expect.stringMatching(/Deployment apps\/metricsdemo\s+spec\.replicas: 2 → 3/)]);
    expect(await pods()).toHaveLength(2);
    expect(await catalog()).toEqual(before);
  });

  test("invalid rules and dashboards are rejected by name, all at once, and nothing is applied", async () => {
    const directory = mkdtempSync(join(projectRoot, ".quorum", "test-files-"));
    const file = (name: string, text: string) => {
      writeFileSync(join(directory, name), text);
      return relative(projectRoot, join(directory, name));
    };
    try {
      const rule = { alert: "Shop", expr: "rate(up)", labels: { severity: "warning" } };
      const rules = file("shop.yaml", stringify({ groups: [{ name: "shop", rules: [rule] }] }));
      const dashboard = file("twin.json", JSON.stringify({ uid: "Dm0tD0Qik", title: "Twin", panels: [] }));
      const edited = editedDev("refused", (config) => {
        setPath(config, ["quorum:monitoring", "prometheus", "rules"], [rules]);
        setPath(config, ["quorum:monitoring", "grafana", "dashboards"], [dashboard]);
        setPath(config, ["quorum:monitoring", "prometheus", "retentionDays"], 3650);
        setPath(config, ["quorum:monitoring", "alertmanager", "receivers"], { mail: { webhook: {} } });
      });
      const inForce = async () => JSON.stringify(await list("configmaps", "monitoring"));
      const before = await inForce();
      const { code, stderr } = await quorum(["up", "--config-file", edited]);
      expect(code).not.toBe(0);
      for (const name of ["shop.yaml", "Dm0tD0Qik", "retentionDays", "receivers.mail"]) expect(stderr).toContain(name);
      expect(await inForce()).toBe(before);
    } finally {
      rmSync(directory, { recursive: true });
    }
  });

  test("an edit of the app's code previews without a build or a push", async () => {
    const before = await catalog();
    const copy = mkdtempSync(join(tmpdir(), "quorum-app-"));
    try {
      for (const file of ["Dockerfile", "package.json", "package-lock.json"])
        copyFileSync(join(projectRoot, "app", file), join(copy, file));
      const edited = editedDev("code", (config) =>
        setPath(config, ["quorum:images", "builds", "app", "context"], copy),
      );
      const { stdout } = await succeed(["preview", "--config-file", edited]);
      expect(changes(stdout).join("\n")).toMatch(/Deployment apps\/metricsdemo.*image/s);
      expect(await catalog()).toEqual(before);
    } finally {
      rmSync(copy, { recursive: true });
    }
  });

  test("an added service comes up; a removed one has only its own objects deleted", async () => {
    const second = {
      image: "app",
      role: "web",
      replicas: 1,
      port: 8080,
      scrape: false,
      traces: false,
      config: { "greeting.txt": "hello" },
    };
    const edited = editedDev("second", (config) => setPath(config, ["quorum:services", "second"], second));
    const others = (await pods()).map(({ uid }) => uid).sort();
    try {
      await succeed(["up", "--config-file", edited]);
      expect((await pods("second")).map(({ ready }) => ready)).toEqual([true]);
      const greeting = await kubectl([
        "exec",
        "--namespace",
        "apps",
        "deploy/second",
        "--",
        "node",
        "-e",
        "console.log(require('fs').readFileSync('/etc/second/greeting.txt','utf8'))",
      ]);
      expect(greeting.trim()).toBe("hello");

      const changed = editedDev("second", (config) =>
        setPath(config, ["quorum:services", "second"], { ...second, config: { "greeting.txt": "good day" } }),
      );
      const [old] = await pods("second");
      await succeed(["up", "--config-file", changed]);
      const [anew] = await pods("second");
      expect(anew?.uid).not.toBe(old?.uid);
    } finally {
      const down = await succeed(["up"]);
      // Alerts and the map know every workload.
      const changed = changes(down.stdout).filter((line) => !line.trim().startsWith("-"));
      expect(changed.map((line) => line.split("  ")[0]).sort()).toEqual([
        "~ v1 ConfigMap monitoring/dashboards-site",
        "~ v1 ConfigMap monitoring/prometheus-rules",
      ]);
    }
    for (const kind of ["deployments", "services", "serviceaccounts", "configmaps"]) {
      expect(
        (await list(kind, "apps")).map(({ metadata }) => metadata.name).filter((name) => name.startsWith("second")),
      ).toEqual([]);
    }
    expect((await pods()).map(({ uid }) => uid).sort()).toEqual(others);
  });

  test("a manual change in the cluster is shown as drift and corrected", async () => {
    await kubectl(["set", "env", "deployment/metricsdemo", "--namespace", "apps", "ROLE=other"]);
    expect(changes((await succeed(["preview"])).stdout).join("\n")).toMatch(/Deployment apps\/metricsdemo.*ROLE|env/s);
    await succeed(["up"]);
    const [deployment] = await list("deployments", "apps");
    expect(JSON.stringify(deployment?.spec)).toContain('{"name":"ROLE","value":"web"}');
  });
});

test("prod, whose policy is mandatory, is not deployed if an exception is missing", async () => {
  const stack = new OwnStack("prod");
  const web = { image: "app", role: "web", replicas: 1, port: 8080, config: { "demo-password": "demonstration" } };
  const exception = {
    rule: "no-plain-secrets",
    object: "ConfigMap prod-apps/web-config",
    reason: "everyone may sign in to the demonstration",
  };
  const sections = (...exceptions: object[]) => ({ services: { web }, policy: { exceptions } });
  expect((await stack.preview(sections(exception))).stdout).toMatch(/[1-9]\d* to be created, 0 to be changed/);
  onTestFailed(() => stack.down());
  const { code, stderr } = await stack.tryUp(sections());
  expect(code).toBe(policyExitCode);
  expect(stderr).toMatch(
    /^quorum: stack prod violates the policy, so nothing was changed; .*\n {2}no-plain-secrets: ConfigMap prod-apps\/web-config: /m,
  );
  expect(await managedState("prod")).toEqual({});
});

test("plan reads the state of the hosts, and resize finds that they are those of the stack file", async () => {
  expect((await succeed(["plan"])).stdout).toMatch(/^cluster \S+ now: 1 etcd member.*all healthy/m);
  expect((await succeed(["control-plane", "resize"])).stdout).toContain("there is nothing to resize");
});

describe("commands of the README and docs/ that query the cluster of stack dev", () => {
  const lines = shownCommands(projectRoot).map(({ line }) => line);

  test.each(lines.filter((line) => askingCluster.test(line)))("%s", async (line) => {
    const { code, stdout, stderr } = await shell(line);
    expect(code, stderr).toBe(0);
    expect(stdout.trim()).not.toBe("");
    if (line.includes("amtool silence add"))
      await shell(line.replace(/silence add .* (?=--alertmanager)/, `silence expire ${stdout.trim()} `));
  });
});
