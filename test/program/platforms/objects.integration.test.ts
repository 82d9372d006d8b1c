import { expect, it } from "vitest";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { helm } from "../../support/helm.ts";
import { objectsOf, runProgram } from "../../support/run-program.ts";
import type { Sections } from "../../support/stack-sections.ts";
import { recordOf, sheetOf, stack } from "./sheets.ts";
import { isMissing } from "../../support/missing-program.ts";

/** Istio's charts are rendered by helm. */
const withHelm = it.skipIf(isMissing(helm));

async function objectsOn(platform: string, more: Sections = {}): Promise<KubeObject[]> {
  const cluster = { file: "cluster.dev.yaml", record: await recordOf(sheetOf(platform)) };
  return objectsOf(await runProgram({ ...stack, ...more }, { preview: true, cluster }));
}

const namespacesOf = (objects: readonly KubeObject[]) =>
  [...new Set(objects.map(({ metadata }) => metadata.namespace))].sort();

withHelm("on GKE, each namespace with critical pods has a quota for them", async () => {
  const objects = await objectsOn("gke-standard-calico", {
    mesh: { mode: "install" },
    storage: { provisioner: "local-path" },
  });
  const critical = objects.filter((object) => JSON.stringify(object).includes("system-node-critical"));
  const quotas = critical.filter(({ kind }) => kind === "ResourceQuota");
  expect(namespacesOf(quotas)).toEqual(["istio-cni", "local-path-storage", "monitoring-agents"]);
  expect(namespacesOf(critical)).toEqual(namespacesOf(quotas));
});

withHelm("on OpenShift, Istio's network plugin is one of Multus", async () => {
  const objects = await objectsOn("openshift", { mesh: { mode: "install" } });
  const config = objects.find(({ kind, metadata }) => kind === "ConfigMap" && metadata.name === "istio-cni-config");
  expect(config?.["data"]).toMatchObject({ CHAINED_CNI_PLUGIN: "false" });
  expect(objects.map(({ kind }) => kind)).toContain("NetworkAttachmentDefinition");
});
