import { expect, test } from "vitest";
import { parse } from "yaml";
import type { ScrapeJob } from "../../src/plan/monitoring/scrape/index.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";
import { runnableSections } from "../support/stack-sections.ts";

test("only the ports that accept plain text are scraped without the mesh's TLS", async () => {
  const objects = objectsOf(await runProgram(runnableSections("prod"), { stack: "prod" }), "prod");
  const data = objects.find(({ metadata }) => metadata.name === "prometheus-config")?.["data"] as Record<
    string,
    string
  >;
  const { scrape_configs: jobs } = parse(data["prometheus.yml"] ?? "") as { scrape_configs: ScrapeJob[] };
  const rules = jobs.find(({ job_name }) => job_name === "business-metrics")?.relabel_configs;
  expect(rules?.filter(({ target_label }) => target_label === "__scheme__")).toMatchObject([
    { regex: "istio", replacement: "https" },
    { regex: "metricsdemo;.+:80", replacement: "http" },
    { regex: "svca;.+:8080", replacement: "http" },
  ]);
});
