import { expect, test } from "vitest";
import { plainHome } from "../../../src/engine/inventory/stack-home.ts";
import { planChanges } from "../../../src/engine/planner/changes.ts";
import { showChange } from "../../../src/engine/runtime/object-diff.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { unknown } from "../../../src/engine/runtime/registration.ts";
import { planWaves } from "../../../src/engine/runtime/waves.ts";
import { FakeCluster } from "../../support/fake-kubectl.ts";
import { desired, object } from "../../support/engine-objects.ts";

const labels = { "quorum.dev/stack": "dev" };
const secret = (password: unknown) =>
  object("Secret", "s", { namespace: "apps", metadata: { labels }, data: { password } });
const web = (...env: object[]) =>
  object("Deployment", "web", {
    apiVersion: "apps/v1",
    namespace: "apps",
    metadata: { labels },
    spec: { template: { spec: { containers: [{ name: "web", env }] } } },
  });
const value = ["spec", "template", "spec", "containers", "0", "env", "0", "value"];

test.each<[string, KubeObject, KubeObject, string[][], string[]]>([
  ["of a Secret", secret("aHVzaA=="), secret(unknown), [], ["data.password: (secret) → (another secret)"]],
  [
    "that the program calls secret, wherever it stands in the cluster's list",
    web({ name: "A", value: "a" }, { name: "B", value: "hush" }),
    web({ name: "B", value: unknown }, { name: "A", value: unknown }),
    [value],
    [0, 1].map((index) => `spec.template.spec.containers[0].env[${index}].value: (secret) → (another secret)`),
  ],
  [
    "that is none",
    web({ name: "A", value: "a" }),
    web({ name: "A", value: unknown }),
    [],
    ["spec.template.spec.containers[0].env[0].value: a → (known after up)"],
  ],
])("a preview shows the current value of a field that is unknown until up, except one %s", async (...given) => {
  const [, live, expected, secretPaths, lines] = given;
  const cluster = new FakeCluster([live]);
  const { changes } = await planChanges(
    cluster.kubectl,
    plainHome("dev"),
    planWaves([desired(expected, { secretPaths })]),
  );
  const fields = changes.flatMap((change) => change.fields);
  expect(fields.filter(({ to }) => to === unknown).map(showChange)).toEqual(lines);
});
