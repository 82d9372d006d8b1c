import * as pulumi from "@pulumi/pulumi";
import { expect, test } from "vitest";
import { canonicalQuantity } from "../../src/plan/objects/index.ts";
import { canonicalQuantities } from "../../src/program/canonical-quantities.ts";
import { knownValue } from "../../src/program/known-value.ts";

test.each([
  ...Object.entries({
    "2048Mi": "2Gi",
    "1536Mi": "1536Mi",
    "1.5Gi": "1536Mi",
    "1000m": "1",
    "0.07": "70m",
    "1000M": "1G",
  }),
  ...["0", "1e3", "100u", "many"].map((same) => [same, same]),
])("%s is written as %s", (given, canonical) => {
  expect(canonicalQuantity(given)).toBe(canonical);
});

test("only the quantities of pods change, as the provider would replace a StatefulSet for its claims", async () => {
  const requests = { storage: "1024Gi" };
  const spec = (memory: unknown, sizeLimit: unknown) => ({
    template: {
      spec: {
        containers: [{ args: ["2048Mi"], resources: { limits: { memory } } }],
        volumes: [{ emptyDir: { sizeLimit } }, {}],
      },
    },
    volumeClaimTemplates: [{ spec: { resources: { requests } } }],
  });
  const props = { spec: spec("1024Mi", pulumi.output("2048Mi")) };
  const result = canonicalQuantities({ type: "kubernetes:apps/v1:StatefulSet", props } as never);
  expect(await knownValue(pulumi.output(result?.props))).toEqual({ spec: spec("1Gi", "2Gi") });
});
