import { expect, it } from "vitest";
import { parseConfig } from "../../../src/config/parse.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { podsOf } from "../../../src/plan/calls/index.ts";
import { classlessClaims, safeguardWarnings } from "../../../src/plan/platform/index.ts";
import { objectsOf, runProgram } from "../../support/run-program.ts";
import type { Sections } from "../../support/stack-sections.ts";
import { recordOf, sheetOf, stack } from "./sheets.ts";

async function objectsOn(platform: string, more: Sections = {}): Promise<KubeObject[]> {
  const cluster = { file: "cluster.dev.yaml", record: await recordOf(sheetOf(platform)) };
  return objectsOf(await runProgram({ ...stack, ...more }, { preview: true, cluster }));
}

it("on AKS Automatic, every container has both probes, or a warning names its key", async () => {
  const containers = (await objectsOn("aks-automatic"))
    .filter(({ kind }) => kind !== "Job")
    .flatMap((object) => podsOf(object)?.spec?.containers ?? []);
  expect(containers.length).toBeGreaterThan(10);
  expect(containers.filter((one) => !("readinessProbe" in one && "livenessProbe" in one))).toEqual([]);
  const warned = async (platform: string, services: object) =>
    safeguardWarnings(parseConfig({ ...stack, services }, { cluster: await recordOf(sheetOf(platform)) }));
  const services = {
    silent: { image: "nginx:1.29", probes: false },
    web: { image: "nginx:1.29", pod: { containers: [{ name: "beside", image: "busybox:1.37" }] } },
  };
  expect(await warned("aks-automatic", stack.services)).toEqual([]);
  expect(await warned("aks-automatic", services)).toEqual([
    expect.stringMatching(/: quorum:services\.silent \(.*\) and quorum:services\.web\.pod\.containers$/),
  ]);
  expect(await warned("aks-cilium", services)).toEqual([]);
});

it("the claims that are looked up in a record are those of the stack's objects", async () => {
  const ledger = { ...stack.services.db, kind: "StatefulSet" };
  const more = {
    services: { ...stack.services, ledger },
    monitoring: { ...stack.monitoring, victoriaLogs: { enabled: true } },
  };
  const made = (await objectsOn("kind", more)).flatMap(({ kind, metadata: { namespace = "", name }, spec }) => {
    const { volumeClaimTemplates = [] } = (spec ?? {}) as { volumeClaimTemplates?: KubeObject[] };
    const names =
      kind === "PersistentVolumeClaim"
        ? [name]
        : volumeClaimTemplates.map(({ metadata }) => `${metadata.name}-${name}-0`);
    return names.map((claim) => `${namespace}/${claim}`);
  });
  expect(made.length).toBeGreaterThan(5);
  expect(
    classlessClaims(parseConfig({ ...stack, ...more }))
      .flatMap(({ claims }) => claims)
      .sort(),
  ).toEqual(made.sort());
});
