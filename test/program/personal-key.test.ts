import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { temporaryDirectory } from "../support/temporary-files.ts";
import { runProgram } from "../support/run-program.ts";
import { runnableSections } from "../support/stack-sections.ts";

/** The inputs of each resource, without those whose changes the Pulumi CLI ignores. */
async function comparedInputs(key: string, setting: "privateKey" | "privateKeyFile"): Promise<string[]> {
  const file = join(temporaryDirectory(), "key");
  writeFileSync(file, key);
  const dev = runnableSections("dev");
  const ssh = { [setting]: setting === "privateKey" ? key : file };
  const { resources } = await runProgram({ ...dev, controlPlane: { ...dev["controlPlane"], ssh } });
  const compared = resources.map(({ inputs, ignoreChanges }) =>
    JSON.stringify(inputs, (field, value: unknown) =>
      ignoreChanges.includes(`connection.${field}`) ? undefined : value,
    ),
  );
  // Resources that do not depend on each other are registered in any order.
  return compared.sort();
}

it("another user's key file changes no resource, unlike a new key of the stack itself", async () => {
  expect(await comparedInputs("OURS", "privateKeyFile")).toEqual(await comparedInputs("THEIRS", "privateKeyFile"));
  expect(await comparedInputs("OLD", "privateKey")).not.toEqual(await comparedInputs("NEW", "privateKey"));
});
