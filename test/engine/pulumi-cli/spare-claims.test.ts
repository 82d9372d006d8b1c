import { expect, test } from "vitest";
import { parseState, type StateResource } from "../../../src/engine/pulumi-cli/pulumi-state.ts";
import { spareClaims } from "../../../src/engine/pulumi-cli/spare-claims.ts";

test("a claim that a rollback drops is retained, and returns to the state with its parent", async () => {
  const inputs = { apiVersion: "v1", kind: "PersistentVolumeClaim" };
  const service = { urn: "db", type: "quorum:workload:Workload" };
  const type = "kubernetes:core/v1:PersistentVolumeClaim";
  const claim = { urn: "claim", type, custom: true, id: "apps/db-data", inputs, parent: "db", protect: true };
  let resources: readonly StateResource[] = [service, claim];
  {
    await using _claims = await spareClaims([{ ...inputs, namespace: "apps", name: "db-data" }], {
      read: () => Promise.resolve(JSON.stringify({ deployment: { resources } })),
      write: (state) => Promise.resolve(void (resources = parseState(JSON.stringify(state)).resources)),
    });
    expect(resources).toEqual([service, { ...claim, protect: false, retainOnDelete: true }]);
    resources = [];
  }
  expect(resources).toEqual([service, claim]);
});
