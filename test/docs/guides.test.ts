import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { parseConfig } from "../../src/config/parse.ts";
import { collectObjects } from "../../src/engine/runtime/collect-objects.ts";
import type { KubeObject } from "../../src/engine/runtime/objects.ts";
import { evaluatePolicies } from "../../src/engine/session/enforce-policy.ts";
import { packageRoot } from "../../src/system/paths.ts";
import { runProgram } from "../support/run-program.ts";
import type { Sections } from "../support/stack-sections.ts";

/** The stack files of a page, with their secrets set. */
function stacksOf(page: string): Sections[] {
  const text = readFileSync(join(packageRoot, "docs", page), "utf8");
  return [...text.matchAll(/```yaml\n(config:[^]*?)```/g)].map(([, file = ""]) => {
    const filled = file.replaceAll("{ secure: unset }", "https://secret.example.com").replaceAll("  quorum:", "  ");
    return (parse(filled) as { config: Sections }).config;
  });
}

/** The objects of a production stack by kind, namespace and name. It must pass the policy. */
async function render(sections: Sections = {}): Promise<Map<string, KubeObject>> {
  const objects = collectObjects((await runProgram(sections, { stack: "prod" })).resources, "prod");
  expect(evaluatePolicies(parseConfig(sections), "prod", objects).violations).toEqual([]);
  return new Map(
    objects.map(({ object }) => [`${object.kind} ${object.metadata.namespace ?? ""}/${object.metadata.name}`, object]),
  );
}

it("the guide for EKS gives the API, the worker and the migration one IAM role", async () => {
  const objects = await render(stacksOf("guides/eks.md")[0]);
  expect(objects.get("ServiceAccount shop/api")?.metadata["annotations"]).toHaveProperty([
    "eks.amazonaws.com/role-arn",
  ]);
  const workloads = [...objects].filter(([key]) => /^(Deployment|Job) shop\//.test(key));
  expect(workloads).toHaveLength(3);
  for (const [key, one] of workloads) expect(one, key).toHaveProperty("spec.template.spec.serviceAccountName", "api");
  expect(objects.get("Ingress shop/api")).toHaveProperty("spec.ingressClassName", "alb");
  expect([...objects.keys()]).toContain("StatefulSet shop-monitoring/alertmanager");
});

describe("the guide for several teams", () => {
  const [platform, team] = stacksOf("guides/teams.md");

  it("keeps a team in its own namespaces, apart from the platform's objects", async () => {
    const [ofPlatform, ofTeam] = [await render(platform), await render(team)];
    const isOwn = (key: string): boolean => /^Namespace \/cart|^\w+ cart(-monitoring)?\//.test(key);
    expect([...ofTeam.keys()].filter((key) => !isOwn(key) || ofPlatform.has(key))).toEqual([]);
    expect([...ofPlatform.keys()]).toContain("DaemonSet monitoring-agents/node-exporter");
    expect([...ofTeam.keys()]).toContain("StatefulSet cart-monitoring/alertmanager");
  });

  it("allows the declared calls between teams", async () => {
    const spec = (await render(team)).get("NetworkPolicy cart/service-cart")?.["spec"] as Record<string, unknown>;
    expect(JSON.stringify(spec["ingress"])).toContain('"storefront"');
    expect(JSON.stringify(spec["egress"])).toContain('"payments"');
  });
});
