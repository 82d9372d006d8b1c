import { beforeAll, describe, expect, test } from "vitest";
import { plainHome } from "../../../src/engine/inventory/stack-home.ts";
import { planChanges } from "../../../src/engine/planner/changes.ts";
import { findReruns } from "../../../src/engine/planner/failed-jobs.ts";
import type { DesiredObject } from "../../../src/engine/runtime/objects.ts";
import { planWaves } from "../../../src/engine/runtime/waves.ts";
import { FakeCluster } from "../../support/fake-kubectl.ts";
import { previewShop } from "../../support/shop-stack.ts";

interface Edit {
  readonly job?: object;
  readonly api?: object;
  readonly patches?: object;
}

const image = "registry.example.com/api:1.0.0";

async function objectsOf({ job, api, patches }: Edit): Promise<readonly DesiredObject[]> {
  const fill = { image, access: { configmaps: ["get"] }, annotations: { team: "a" }, ...job };
  const services = { api: { image, port: 8000, access: { configmaps: ["get"] }, ...api } };
  const jobs = { fill, migrate: { like: "api", command: ["migrate"] } };
  return (await previewShop({ edition: 3, services, jobs, patches, monitoring: { prometheus: { enabled: false } } }))
    .objects;
}

let deployed: readonly DesiredObject[];
beforeAll(async () => void (deployed = await objectsOf({})));

/** The jobs that run again after an edit, if all had this result. */
async function rerunsAfter(edit: Edit, type = "Failed"): Promise<string[]> {
  const status = { conditions: [{ type, status: "True" }] };
  const { kubectl } = new FakeCluster(
    deployed.map(({ object }) => (object.kind === "Job" ? { ...object, status } : object)),
  );
  const { changes } = await planChanges(kubectl, plainHome("dev"), planWaves(await objectsOf(edit)));
  return (await findReruns(kubectl, changes)).map(({ name }) => name ?? "");
}

describe("a failed job runs again after a change of", () => {
  test.each<[string, Edit]>([
    ["its placement", { job: { placement: { nodeSelector: { disk: "ssd" } } } }],
    ["its annotations, by removing them", { job: { annotations: {} } }],
    ["its labels", { job: { labels: { team: "a" } } }],
    ["its deadline", { job: { activeDeadlineSeconds: 900 } }],
    ["a verb of its access", { job: { access: { configmaps: ["get", "list"] } } }],
    ["an annotation of its account", { job: { serviceAccount: { annotations: { role: "a" } } } }],
    ["its calls", { job: { calls: ["api"] } }],
    ["its outbound addresses", { job: { outbound: [{ subnet: "192.0.2.0/24", port: 5432 }] } }],
    ["a patch", { patches: { "ServiceAccount apps/fill": { metadata: { labels: { team: "a" } } } } }],
  ])("%s", async (_title, edit) => {
    expect(await rerunsAfter(edit)).toEqual(["fill"]);
  });

  test("the access that it shares with a service", async () => {
    expect(await rerunsAfter({ api: { access: { configmaps: ["get", "list"] } } })).toEqual(["migrate"]);
  });
});

test("a failed job does not run again for a change of something else", async () => {
  expect(await rerunsAfter({ api: { replicas: 5 } })).toEqual([]);
});

test("a job that has succeeded does not run again for these settings", async () => {
  const job = { annotations: {}, access: { secrets: ["get"] }, calls: ["api"] };
  expect(await rerunsAfter({ job }, "Complete")).toEqual([]);
});
