import { test } from "vitest";
import { expectAccepted, expectMutatedAccepted } from "../support/random-configs.ts";

const run = Date.now().toString(36).slice(-5);

test("100 random valid configurations are accepted by the API server", async () => {
  await expectAccepted(100, `soak-${run}`);
});

test("200 mutated configurations that pass validation are accepted by the API server", async () => {
  await expectMutatedAccepted(200, `mutated-${run}`);
});
