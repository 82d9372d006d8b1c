import { describe, expect, test } from "vitest";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { kubeconform } from "./checkers.ts";
import { readRender } from "./rendered.ts";
import { kubernetesVersions } from "./schemas.ts";
import { isMissing } from "../../support/missing-program.ts";
import { runCommand } from "../../support/commands/run-command.ts";

/** The checker and the schemas are built from Go modules. */
describe.skipIf(isMissing("go"))("the manifests of", () => {
  test.each(["dev", "prod"])(
    "%s match the strict schemas of each Kubernetes release",
    async (stack) => {
      const directory = temporaryDirectory();
      const { code, stderr } = await runCommand(["render", "--stack", stack, "--out", directory]);
      expect(code, stderr).toBe(0);
      const objects = readRender(directory);
      expect(objects.length).toBeGreaterThan(100);
      for (const version of kubernetesVersions) expect(await kubeconform(objects, version), version).toEqual([]);
      // Negative control: a field that no release has is rejected.
      const odd = objects.map((object) =>
        object.kind === "Deployment" ? { ...object, spec: { replicaz: 1 } } : object,
      );
      expect(await kubeconform(odd, kubernetesVersions[2])).not.toEqual([]);
    },
    600_000,
  );
});
