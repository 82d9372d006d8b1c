import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { expect, it } from "vitest";
import { projectFiles, projectText } from "../../../components/monitoring/project-files.ts";
import { temporaryFolder } from "../../support/temporary-files.ts";
import { root } from "../../../src/system/paths.ts";


it("a glob follows symlinks, and skips directories", () => {
  const folder = temporaryFolder();
  for (const made of ["rules", "rules/folder.yaml", "shared"]) mkdirSync(join(folder, made));
  writeFileSync(join(folder, "rules/one.yaml"), "\uFEFF1");
  writeFileSync(join(folder, "shared/two.yaml"), "2");
  symlinkSync("../shared/two.yaml", join(folder, "rules/two.yaml"));
  symlinkSync("../shared/none.yaml", join(folder, "rules/gone.yaml"));
  expect(projectFiles(relative(root, join(folder, "rules/*.yaml"))).map(projectText)).toEqual(["1", "2"]);
});
