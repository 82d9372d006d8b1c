import { expect, test } from "vitest";
import { tryChanges } from "../../../src/engine/planner/dry-run.ts";
import { identityOf } from "../../../src/engine/runtime/objects.ts";
import { object } from "../../support/engine-objects.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { refuse } from "../../support/fake-api/requests.ts";

const web = (variable: object, manager = "quorum") =>
  object("Deployment", "web", {
    apiVersion: "apps/v1",
    namespace: "apps",
    metadata: { managedFields: [{ manager, operation: "Apply" }] },
    spec: { env: [{ name: "A", ...variable }] },
  });

/** An API server with a live `value` of another manager, which an apply keeps. */
function validating(kept: object) {
  return fakeClient(({ verb, body }) => {
    const text = JSON.stringify([body, verb === "apply" && kept]);
    if (!text.includes('"value"') || !text.includes('"valueFrom"')) return undefined;
    return refuse("Invalid", 'Deployment.apps "web" is invalid: valueFrom: may not be specified with value');
  });
}

test.each([
  ["accepts a change that only contradicts the fields which Pulumi is about to remove", "pulumi-kubernetes-1", {}, 0],
  ["refuses an object that is invalid by itself", "pulumi-kubernetes-1", { value: "b" }, 1],
  ["refuses a contradiction with the fields of others, which stay", "an-operator", {}, 1],
])("%s", async (_title, manager, more, refused) => {
  const desired = web({ valueFrom: {}, ...more });
  const tried = [{ live: web({ value: "a" }, manager), object: desired, dryRun: desired }];
  const { outcomes, refusals } = await tryChanges(validating({ value: "a" }), tried, new Set());
  expect(refusals).toHaveLength(refused);
  expect(outcomes.find(identityOf(desired))?.["spec"]).toEqual(refused === 0 ? desired["spec"] : undefined);
});
