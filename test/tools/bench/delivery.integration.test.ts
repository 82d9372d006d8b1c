import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { prepare, proveSame, renderModel } from "../../../tools/bench/render.ts";
import { generateServices } from "../../../tools/bench/generated-services.ts";
import { toolPath } from "../../../src/local/tools.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

describe("the render and delivery benchmarks", () => {
  // On a cluster, as in the delivery benchmark, the services are of a different kind.
  it.each([
    ["a render", undefined, "Deployment"],
    ["a delivery", { kubeconfig: "/nowhere", context: "bench" }, "DaemonSet"],
  ])("require every tool of %s to create the same objects", async (_, cluster, kind) => {
    const peers = {
      helm: { path: await toolPath("helm"), version: "" },
      cdk8s: { missing: "not installed" },
      first: { missing: "" },
    };
    const directory = join(temporaryDirectory(), "bench");
    const { proofs } = await prepare(directory, generateServices(2), await renderModel(cluster), peers, cluster);
    expect([...proofs.keys()]).toEqual(["quorum render", "bare loop over the SDK (floor)", "helm template"]);
    const objects = await proveSame(proofs);
    expect(objects.filter((object) => object.kind === kind)).toHaveLength(2);
    const made = (some: typeof objects) => () => Promise.resolve(some);
    const fewer = new Map([
      ["quorum render", made(objects)] as const,
      ["helm template", made(objects.slice(1))] as const,
    ]);
    await expect(proveSame(fewer)).rejects.toThrow(/^helm template made .*, but quorum renders .*the same objects$/);
  });
});
