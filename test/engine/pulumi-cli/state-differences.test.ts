import { describe, expect, test } from "vitest";
import { plainHome } from "../../../src/engine/inventory/stack-home.ts";
import { candidateOf, type ChangePlan, type ObjectChange } from "../../../src/engine/planner/changes.ts";
import { findingsFor } from "../../../src/engine/pulumi-cli/annotate-run.ts";
import type { PulumiPlan } from "../../../src/engine/pulumi-cli/pulumi-plan.ts";
import { withoutPendingObjects } from "../../../src/engine/pulumi-cli/pulumi-state.ts";
import { describeDrift, driftedObjects } from "../../../src/engine/pulumi-cli/state-objects.ts";
import { findRuns, findUnrecorded, importable, mayAdopt } from "../../../src/engine/pulumi-cli/unrecorded-objects.ts";
import { findUnwritten } from "../../../src/engine/pulumi-cli/unwritten-objects.ts";
import { diffObjects } from "../../../src/engine/runtime/object-diff.ts";
import { type KubeObject, pulumiId } from "../../../src/engine/runtime/objects.ts";
import { unknown } from "../../../src/engine/runtime/registration.ts";
import { desired, object } from "../../support/engine-objects.ts";
import { FakeCluster } from "../../support/fake-kubectl.ts";

const labels = { "quorum.dev/stack": "dev" };
const created = "2027-01-05T12:00:00Z";
const web = (generation: number, replicas: number, image: unknown = "shop@1") =>
  object("Deployment", "web", {
    ...{ apiVersion: "apps/v1", namespace: "apps", metadata: { generation, labels, creationTimestamp: created } },
    spec: { replicas, template: { spec: { containers: [{ name: "web", image }] } } },
  });
const resourceOf = (written: KubeObject, urn = desired(written).urn) => ({
  urn,
  type: `kubernetes:${written.kind}`,
  id: pulumiId(written),
  inputs: written,
  outputs: written,
});
const stateOf = (...resources: object[]) =>
  JSON.stringify({ deployment: { resources: [{ urn: "stack", type: "pulumi:pulumi:Stack", created }, ...resources] } });
const changeOf = (wanted: KubeObject, live: KubeObject | undefined): ObjectChange => ({
  ...{ desired: desired(wanted), object: wanted, live, action: live ? "update" : "create" },
  fields: live ? diffObjects(live, wanted) : [],
});
const planOf = (...changes: ObjectChange[]) => ({ changes }) as unknown as ChangePlan;

test.each([
  ["a manual change", web(0, 1), web(2, 3), ["Deployment apps/web was changed outside Pulumi (replicas)"]],
  [
    "a manual image",
    web(0, 1, unknown),
    web(2, 1, "hotfix"),
    ["Deployment apps/web was changed outside Pulumi (image)"],
  ],
  ["a deletion", web(0, 1), undefined, ["Deployment apps/web was deleted outside Pulumi"]],
  ["no change of the stack file", web(0, 2), web(1, 1), []],
  ["nor beside a manual change that the program allows", web(0, 3, "shop@2"), web(2, 3), []],
  ["no new build", web(0, 1, unknown), web(2, 1), []],
])("drift is %s", (_, wanted, live, lines) => {
  expect(driftedObjects(stateOf(resourceOf(web(1, 1))), planOf(changeOf(wanted, live))).map(describeDrift)).toEqual(
    lines.map((line) => `apps/v1 ${line}`),
  );
});

test("after a run, an object of any kind is missing, and with all fields, any is unchanged", async () => {
  const [policy, service] = [object("NetworkPolicy", "deny"), object("Service", "web", { spec: { port: 1 } })];
  const changes = [changeOf(policy, undefined), changeOf({ ...service, spec: { port: 2 } }, service)];
  const { kubectl } = new FakeCluster([service]);
  expect(await findUnwritten(kubectl, changes, [], false)).toEqual({ missing: [policy], unchanged: [] });
  expect((await findUnwritten(kubectl, changes, [], true)).unchanged).toMatchObject([{ kind: "Service" }]);
});

describe("objects that the state lacks", () => {
  const job = (name: string, type = "Complete", time = created) =>
    object("Job", name, {
      ...{ apiVersion: "batch/v1", namespace: "apps", status: { conditions: [{ type, status: "True" }] } },
      metadata: { labels: { ...labels, "quorum.dev/job": "migrate" }, creationTimestamp: time },
    });
  const [recorded, killed] = [job("migrate-aaaaaaaaaa"), job("migrate-bbbbbbbbbb")];
  async function find(state: string, jobs: KubeObject[], wanted = job("migrate-after-up")) {
    const plan = planOf(changeOf(web(0, 1), web(1, 1)), changeOf(wanted, undefined));
    const objects = plan.changes.map((change) => change.desired);
    const runs = await findRuns({ kubectl: new FakeCluster(jobs).kubectl, home: plainHome("dev") }, objects);
    const unrecorded = findUnrecorded(state, plan, runs);
    const names = (all = unrecorded) => all.map(({ live }) => live.metadata.name);
    const adopts = mayAdopt(state, { objects, resources: [], unrecorded } as unknown as PulumiPlan);
    return { unrecorded: names(), imported: names(importable(unrecorded)), adopts };
  }

  test("are adopted, but a manual run is not among them", async () => {
    const found = await find(stateOf(resourceOf(recorded)), [recorded, killed, job("migrate-run-20270105")]);
    expect(found).toMatchObject({ unrecorded: [killed.metadata.name, "web"], adopts: true });
  });

  test("are not adopted if they are older than the state, or beside a rename", async () => {
    const old = job(killed.metadata.name, "Complete", "2027-01-04T12:00:00Z");
    expect(await find(stateOf(), [old])).toMatchObject({ adopts: false });
    expect(await find(stateOf(resourceOf(web(1, 1), "another urn")), [killed])).toMatchObject({ adopts: false });
  });

  test("no import makes a migration count as done that has failed, or is another", async () => {
    const failed = job(killed.metadata.name, "Failed", "2027-01-05T13:00:00Z");
    expect((await find(stateOf(), [recorded, failed])).imported).toEqual([recorded.metadata.name, "web"]);
    expect((await find(stateOf(), [recorded], killed)).imported).toEqual(["web"]);
  });

  test("only pending operations on objects are dropped", () => {
    const pending = (...types: string[]) =>
      withoutPendingObjects(
        JSON.stringify({ deployment: { pending_operations: types.map((type) => ({ resource: { type } })) } }),
      );
    expect(pending("kubernetes:batch/v1:Job")).toEqual({ deployment: { pending_operations: [] } });
    expect(pending("kubernetes:batch/v1:Job", "aws:rds:Instance")).toBeUndefined();
  });
});

test("a running StatefulSet keeps the order of its claims, and Pulumi's program is told", () => {
  const set = (...names: string[]) =>
    object("StatefulSet", "queue", { spec: { volumeClaimTemplates: names.map((name) => ({ metadata: { name } })) } });
  const live = set("log", "data");
  const candidate = candidateOf(desired(set("data", "log")), live);
  expect(candidate.object).toEqual(live);
  expect(findingsFor([{ ...candidate, action: "same", fields: [] }], true).claimOrders).toEqual({
    "StatefulSet/queue": ["log", "data"],
  });
  expect(candidateOf(desired(set("data", "log", "tmp")), live).object).toEqual(set("data", "log", "tmp"));
});
