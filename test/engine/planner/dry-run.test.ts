import { expect, test } from "vitest";
import { type Kubectl, KubectlError } from "../../../src/engine/kubernetes/kubectl.ts";
import { tryChanges } from "../../../src/engine/planner/dry-run.ts";
import { identityOf, type KubeObject } from "../../../src/engine/runtime/objects.ts";
import { object } from "../../support/engine-objects.ts";

const web = (variable: object, manager = "quorum") =>
  object("Deployment", "web", {
    apiVersion: "apps/v1",
    namespace: "apps",
    metadata: { managedFields: [{ manager, operation: "Apply" }] },
    spec: { env: [{ name: "A", ...variable }] },
  });

/** An API server with a live `value` of another manager, which an apply keeps. */
function validating(kept: object) {
  const validate = (objects: readonly KubeObject[], more: object) => {
    const text = JSON.stringify([objects, objects.length > 0 && more]);
    if (!text.includes('"value"') || !text.includes('"valueFrom"')) return Promise.resolve(objects);
    return Promise.reject(
      new KubectlError(['The Deployment "web" is invalid: valueFrom: may not be specified with value']),
    );
  };
  return {
    apply: (objects: KubeObject[]) => validate(objects, kept),
    replace: (objects: KubeObject[]) => validate(objects, {}),
  } as unknown as Kubectl;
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
