import { expect, it } from "vitest";
import { kubernetesTypes } from "../../../src/plan/objects/types.ts";
import { partVersion } from "../../../src/local/toolchain/parts.ts";

it("data/kubernetes has the types of the pinned release; otherwise run node tools/docs/kubernetes-types.ts", () => {
  expect(kubernetesTypes.source).toContain(`k8s.io/kubernetes ${partVersion("kubernetes", false)}:`);
});
