import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { kubernetesTypes } from "../../../src/plan/objects/types.ts";
import { kubernetesFiles } from "../../../tools/docs/kubernetes-types.ts";
import { findProgram } from "../../../src/local/packages.ts";
import { partVersion } from "../../../src/local/toolchain/parts.ts";
import { root } from "../../../src/system/paths.ts";

it("data/kubernetes has the types of the pinned release; otherwise run node tools/docs/kubernetes-types.ts", () => {
  expect(kubernetesTypes.source).toContain(`k8s.io/kubernetes ${partVersion("kubernetes", false)}:`);
});

it.skipIf(findProgram("go") === undefined)(
  "data/kubernetes matches its generator's output",
  async () => {
    for (const [name, text] of Object.entries(await kubernetesFiles()))
      expect(readFileSync(join(root, "data/kubernetes", name), "utf8") === text, name).toBe(true);
  },
  600_000,
);
