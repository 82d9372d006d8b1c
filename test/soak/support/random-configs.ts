import * as fc from "fast-check";
import { expect } from "vitest";
import { InputError } from "../../../src/plan/util/problems.ts";
import { parseConfig } from "../../../src/config/parse.ts";
import { validConfig } from "../../support/arbitrary-config.ts";
import { mutate, mutation } from "./config-mutations.ts";
import { objectsOf, runProgram } from "../../support/run-program.ts";
import { runnableSections, type Sections } from "../../support/stack-sections.ts";
import { kubectl, tryKubectl } from "../../e2e/support/quorum.ts";

/** Generates valid configurations of a stack on a shared cluster, and dry-runs all their objects on the API server. */
export async function expectAccepted(count: number, name: string): Promise<void> {
  await withNamespaces(name, async (base) => {
    for (const sections of await fc.sample(validConfig(base), { numRuns: count })) await expectDryRun(sections);
  });
}

/** The same for invalid mutations that are accepted. Those that rename a namespace are skipped, as only the test's own namespaces exist. */
export async function expectMutatedAccepted(count: number, name: string): Promise<void> {
  await withNamespaces(name, async (base) => {
    for (let left = count; left > 0;) {
      const [sections] = await fc.sample(validConfig(base), { numRuns: 1 });
      const [mutations = []] = await fc.sample(fc.array(mutation, { minLength: 1, maxLength: 3 }), { numRuns: 1 });
      if (sections === undefined) continue;
      const mutated = structuredClone(sections);
      for (const one of mutations) mutate(mutated, one);
      if (JSON.stringify(mutated["namespaces"]) !== JSON.stringify(base["namespaces"]) || !isTaken(mutated)) continue;
      await expectDryRun(mutated);
      left--;
    }
  });
}

function isTaken(sections: Sections): boolean {
  try {
    parseConfig(sections);
    return true;
  } catch (error) {
    if (error instanceof InputError) return false;
    throw error;
  }
}

/** The cluster has no mesh, and so none of its kinds: test/soak/analyzers/mesh-analysis.test.ts checks those with istioctl. */
const meshGroups = /^([a-z]+\.istio\.io|gateway\.networking\.k8s\.io)\//;

async function expectDryRun(sections: Sections): Promise<void> {
  const items = objectsOf(await runProgram(sections)).filter(({ apiVersion }) => !meshGroups.test(apiVersion));
  const flags = ["--dry-run=server", "--server-side", "--force-conflicts", "--field-manager=quorum"];
  const input = JSON.stringify({ apiVersion: "v1", kind: "List", items });
  const dryRun = await tryKubectl(["apply", ...flags, "--filename", "-"], input);
  expect([dryRun.stderr, dryRun.code], JSON.stringify(sections)).toEqual(["", 0]);
}

type Base = Parameters<typeof validConfig>[0];

async function withNamespaces(name: string, use: (base: Base) => Promise<void>): Promise<void> {
  const roles = ["apps", "monitoring", "ingress", "registry", "ui"];
  const namespaces = Object.fromEntries(roles.map((role) => [role, `${name}-${role}`]));
  const { images, monitoring } = runnableSections("dev");
  const base = {
    platform: "shared",
    images,
    namespaces,
    monitoring: { ...monitoring, metricsServer: { enabled: false } },
    storage: { provisioner: "existing", className: "local-path", retain: false },
    controlPlane: { mode: "existing", context: "any" },
  } as unknown as Base;
  try {
    for (const namespace of Object.values(namespaces)) await kubectl(["create", "namespace", namespace]);
    await use(base);
  } finally {
    await kubectl(["delete", "namespace", "--ignore-not-found", "--wait=false", ...Object.values(namespaces)]);
  }
}
