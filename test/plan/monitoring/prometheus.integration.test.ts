import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { alertmanagerTargets, prometheusConfig } from "../../../src/plan/monitoring/scrape/prometheus.ts";
import { meshCertificates } from "../../../src/plan/monitoring/scrape/mesh-jobs.ts";
import { scrapeJobs } from "../../../src/plan/monitoring/scrape/scrape-jobs.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { objectsOf, runProgram } from "../../support/run-program.ts";
import { runnableSections } from "../../support/stack-sections.ts";
import { allParts, needs, resources } from "./scrape-needs.ts";
import { settings } from "./prometheus-settings.ts";
import { PrometheusProcess } from "../../data/dashboards/prometheus-process.ts";
import { hangMillis } from "../../support/hang-timeout.ts";
import { isMissing } from "../../support/missing-program.ts";

const promtool = binaryPath("prometheus", "promtool");

/**
 * Runs promtool on a configuration as in a pod: with the files of a service account and a mesh, and rule files next to
 * it.
 */
function check(config: string, rules: Readonly<Record<string, string>> = {}): void {
  const directory = temporaryDirectory();
  const account = join(directory, "account");
  mkdirSync(account);
  for (const file of ["token", "ca.crt"]) writeFileSync(join(account, file), "");
  for (const file of ["cert-chain.pem", "key.pem", "root-cert.pem"]) writeFileSync(join(directory, file), "");
  for (const [name, text] of Object.entries(rules)) writeFileSync(join(directory, name), text);
  const file = join(directory, "prometheus.yml");
  const here = config
    .replaceAll("/var/run/secrets/kubernetes.io/serviceaccount", account)
    .replaceAll(meshCertificates, directory);
  writeFileSync(file, here);
  execFileSync(promtool, ["check", "config", "--lint=all", "--lint-fatal", file], { stdio: "pipe" });
}

describe("Prometheus' configuration", () => {
  it.skipIf(isMissing(promtool)).each([1, 5, 120])(
    "is accepted by promtool at an interval of %i s",
    (scrapeIntervalSeconds) => {
      const jobs = scrapeJobs(needs({ ingress: { controller: "traefik" } }, allParts));
      check(
        prometheusConfig(settings({ jobs, scrapeIntervalSeconds, alertmanagers: alertmanagerTargets(1, "watch") })),
      );
    },
  );

  it.skipIf(isMissing(promtool))("is rejected by promtool if a job has an unknown field", () => {
    const jobs = [{ ...scrapeJobs(needs())[0]!, nonsense: true }];
    expect(() => check(prometheusConfig(settings({ jobs })))).toThrow(/nonsense/);
  });

  it.skipIf(isMissing(promtool)).each(["dev", "prod"] as const)(
    "of the stack %s is accepted by promtool, with its rules",
    async (stack) => {
      const objects = objectsOf(await runProgram(runnableSections(stack), { stack }), stack);
      const data = (name: string) =>
        objects.find(({ kind, metadata }) => kind === "ConfigMap" && metadata.name === name)?.["data"] as Record<
          string,
          string
        >;
      const rules = data("prometheus-rules");
      expect(Object.keys(rules)).toContain("configured-scrapes.rules.yml");
      check(data("prometheus-config")["prometheus.yml"] ?? "", rules);
    },
  );
});

it.skipIf(isMissing(promtool))("Prometheus scrapes a service at a path with $", async () => {
  const path = "/m$1e/$$/${x}";
  const inputs = needs({
    services: {
      web: { kind: "Deployment", volumes: {}, type: "business", port: 80, scrape: true, scrapeAt: { path }, resources },
    },
  });
  const labels = {
    __meta_kubernetes_namespace: inputs.namespaces.apps,
    __meta_kubernetes_service_name: "web",
    __meta_kubernetes_service_label_apptype: "business",
  };
  const asked: string[] = [];
  const service = createServer(({ url = "" }, answer) => answer.end(void asked.push(decodeURIComponent(url))));
  await once(service.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void service.close());
  const target = `127.0.0.1:${(service.address() as AddressInfo).port}`;
  const jobs = scrapeJobs(inputs)
    .filter(({ job_name }) => job_name === "business-metrics")
    .map((job) => ({ ...job, kubernetes_sd_configs: [], static_configs: [{ targets: [target], labels }] }));
  const prometheus = await PrometheusProcess.start({
    "prometheus.yml": prometheusConfig(settings({ jobs, scrapeIntervalSeconds: 1 })),
  });
  onTestFinished(() => prometheus.remove());
  await vi.waitFor(() => expect(asked).not.toEqual([]), hangMillis);
  expect(asked[0]).toBe(path);
});
