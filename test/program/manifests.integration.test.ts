import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { helm } from "../support/helm.ts";
import { passes } from "../plan/connections/policy-evaluator.ts";
import { runProgram } from "../support/run-program.ts";
import { base, podOf, policiesOf, service } from "./manifests-stack.ts";
import { isMissing } from "../support/missing-program.ts";

describe.skipIf(isMissing(helm))("a chart", () => {
  const cache = { chart: "test/fixtures/cache-chart", values: { password: "hush" } };

  it("can be called by its Service name or its chart name", async () => {
    const recording = await runProgram({
      ...base,
      services: { shop: service({ calls: ["cache"] }), cart: service({ calls: ["cache-master"] }), other: service({}) },
      charts: { cache },
    });
    const pod = podOf(recording, "cache-statefulset-cache-master");
    const policies = policiesOf(recording);
    const can = (name: string, port: number) =>
      passes(policies, { from: podOf(recording, `${name}-deployment`), to: pod, port, protocol: "TCP" });
    expect(["shop", "cart", "other"].map((name) => can(name, 6379))).toEqual([true, true, false]);
    expect(can("shop", 80)).toBe(false);
    expect(recording.get("cache-secret-cache").secretPaths).toContainEqual(["stringData"]);
  });

  it("of Harbor is created after the policies of its namespace, with its certificate", async () => {
    const tls = { secretName: "harbor-tls", issuer: "ca" };
    const registry = {
      kind: "harbor",
      hostname: "harbor.example.com",
      chart: "test/fixtures/cache-chart",
      tls,
      internalSecret: "0123456789abcdef",
    };
    const { resources } = await runProgram({ ...base, services: {}, registry });
    const policy = resources.find(({ type, name }) => type.endsWith(":NetworkPolicy") && name.includes("registry"));
    const objects = resources.filter(({ custom, name }) => custom && name.startsWith("harbor-"));
    expect(objects.length).toBeGreaterThan(1);
    for (const { name, dependencies } of objects) expect(dependencies, name).toContain(policy?.urn);
  });

  it("can come from a repository, and is rejected with its key if unavailable", async () => {
    const directory = mkdtempSync(join(tmpdir(), "charts-"));
    execFileSync("tar", ["-czf", join(directory, "cache-1.0.0.tgz"), "-C", "test/fixtures", "cache-chart"]);
    const entry = { name: "cache", version: "1.0.0", apiVersion: "v2", urls: ["cache-1.0.0.tgz"] };
    writeFileSync(join(directory, "index.yaml"), JSON.stringify({ apiVersion: "v1", entries: { cache: [entry] } }));
    // In a separate process: this one blocks while it waits for helm, and could not respond.
    const serve = `require("node:http").createServer(({ url }, answer) =>
      require("node:fs").readFile(process.argv[1] + url, (error, data) => answer.writeHead(error ? 404 : 200).end(data)),
    ).listen(0, "127.0.0.1", function () { console.log(this.address().port) })`;
    const server = spawn(process.execPath, ["-e", serve, directory], { stdio: ["ignore", "pipe", "inherit"] });
    try {
      const [port] = (await once(server.stdout, "data")) as [Buffer];
      const repository = `http://127.0.0.1:${port.toString().trim()}`;
      const make = (version: string) =>
        runProgram({ ...base, services: {}, charts: { redis: { chart: "cache", repository, version } } });
      const names = (await make("1.0.0")).names().filter((name) => name.includes("::redis-"));
      expect(names).toContain("kubernetes:core/v1:Service::redis-service-redis-master");
      await expect(make("2.0.0")).rejects.toThrow(/quorum:charts.redis cannot be used: .*2\.0\.0/);
    } finally {
      server.kill();
      rmSync(directory, { recursive: true });
    }
  });

  it("accepts encrypted values and keeps them secret, but not in an object's name", async () => {
    const settings = { chart: "test/fixtures/named-chart", values: { suffix: "settings", password: "hunter2" } };
    const run = (encrypted: string) =>
      runProgram(
        { ...base, services: {}, charts: { settings } },
        { secretSections: ["charts"], encrypted: [["charts", "settings", "values", encrypted]] },
      );
    const { secretPaths } = (await run("password")).get("settings-configmap-settings-settings");
    expect(secretPaths).toEqual([
      ["data", "encoded"],
      ["data", "url"],
    ]);
    await expect(run("suffix")).rejects.toThrow(
      /quorum:charts\.settings\.values\.suffix is \{ secure: … \}, but names, .*; write it in plain text/,
    );
  });

  it("must be pinned unless it is in the project", async () => {
    const charts = { redis: { chart: "redis", repository: "https://charts.example.com" }, cache };
    await expect(runProgram({ ...base, services: {}, charts })).rejects.toThrow(
      "quorum:charts.redis.version is missing, but it must be a chart's version, so that every run uses the same one; set it, for example to 20.6.0",
    );
  });
});
