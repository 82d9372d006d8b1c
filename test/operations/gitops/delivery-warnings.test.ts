import { expect, it } from "vitest";
import { deliveryWarnings } from "../../../src/operations/gitops/deployable-problems.ts";
import { parseConfig } from "../../../src/config/parse.ts";
import { runnableSections } from "../../support/stack-sections.ts";

it("a render for Flux says that services do not wait for their migration", () => {
  const warningsOf = (before: string[], tool: "flux" | "argocd" = "flux") => {
    const app = { services: { api: { image: "app" } }, jobs: { migrate: { like: "api", before } } };
    return deliveryWarnings(parseConfig({ ...runnableSections("dev"), ...app }), tool);
  };
  expect(warningsOf(["api"])).toEqual([
    expect.stringContaining("does not wait for the job migrate before it starts api"),
  ]);
  expect(warningsOf(["api"], "argocd")).toEqual([]);
  expect(warningsOf([])).toEqual([]);
});
