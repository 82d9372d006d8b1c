import { expect, test } from "vitest";
import { withClusterAccess } from "../../../src/engine/pulumi-cli/pulumi-state.ts";

const provider = (name: string, access: object) => {
  const inputs = { enableServerSideApply: "true", ...access };
  const type = "pulumi:providers:kubernetes";
  return { urn: `urn:pulumi:dev::quorum::${type}::${name}`, type, id: name, inputs, outputs: inputs };
};
const own = provider("reports", { context: "reports", kubeconfig: "/etc/reports" });
const exported = (...resources: object[]) => JSON.stringify({ version: 3, deployment: { resources } });

test.each([
  ["the path of another machine", { context: "team", kubeconfig: "/home/runner/kubeconfig" }, { context: "team" }],
  ["a renamed context", { context: "old" }, { context: "team" }],
  ["a moved file", { context: "team", kubeconfig: "~/old" }, { context: "team", kubeconfig: "~/new" }],
])("the stack file's access replaces %s, once, and only in the stack's provider", (_, stored, access) => {
  const changed = JSON.stringify(withClusterAccess(exported(own, provider("cluster", stored)), access));
  expect(changed).toBe(exported(own, provider("cluster", access)));
  expect(withClusterAccess(changed, access)).toBeUndefined();
});

test("a state without the stack's provider stays as it is", () => {
  for (const state of [exported(), exported(own)])
    expect(withClusterAccess(state, { context: "team" })).toBeUndefined();
});
