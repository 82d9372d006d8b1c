import { expect, it } from "vitest";
import { deliveryWarnings } from "../../../src/cli/gitops/deployable-problems.ts";
import { parseConfig } from "../../../src/config/parse.ts";
import { runnableSections } from "../../support/stack-sections.ts";

it("a render for a GitOps tool says that services do not wait for their migration", () => {
  const warningsOf = (before: string[]) => {
    const app = { services: { api: { image: "app" } }, jobs: { migrate: { like: "api", before } } };
    return deliveryWarnings(parseConfig({ ...runnableSections("dev"), ...app }), "flux");
  };
  expect(warningsOf(["api"])).toEqual([
    expect.stringContaining("does not wait for the job migrate before it starts api"),
  ]);
  expect(warningsOf([])).toEqual([]);
});
