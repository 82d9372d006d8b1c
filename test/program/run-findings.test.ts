import * as pulumi from "@pulumi/pulumi";
import { expect, test } from "vitest";
import { annotateForRun } from "../../src/program/run-findings.ts";

test.each([
  ["migrate-1", { team: "shop", "quorum.dev/reapplied": "7" }],
  ["migrate-2", { team: "shop" }],
])("the Job %s gets its own annotations, although its name is an output", async (name, expected) => {
  const transform = annotateForRun({ annotations: { "Job/migrate-1": { "quorum.dev/reapplied": "7" } } });
  const props = { kind: "Job", metadata: { name: pulumi.output(name), annotations: { team: "shop" } } };
  const result = transform({ type: "kubernetes:batch/v1:Job", props, opts: {} } as never);
  const metadata = await new Promise((resolve) => pulumi.output(result?.props["metadata"]).apply(resolve));
  expect(metadata).toEqual({ name, annotations: expected });
});
