import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { alertRules } from "../../../components/monitoring/alert-rules.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { directoryOfRules, testFiles } from "./configured-rules.ts";
import { isMissing } from "../../support/missing-program.ts";

const promtool = binaryPath("prometheus", "promtool");

describe.skipIf(isMissing(promtool))("promtool", () => {
  const run = (args: readonly string[], cwd: string) =>
    execFileSync(promtool, args, { cwd, stdio: "pipe", encoding: "utf8" });

  it("accepts every rule, including those generated from the configuration", () => {
    const directory = directoryOfRules();
    const files = [
      ...Object.keys(alertRules()).map((file) => `${file}.yaml`),
      "configured-jobs.yaml",
      "configured-scrapes.yaml",
      "configured-care.yaml",
    ];
    expect(run(["check", "rules", "--lint=all", "--lint-fatal", ...files], directory)).toMatch(/SUCCESS/);
  });

  it.each(testFiles)("finds each alert of %s firing and quiet as expected", (file) => {
    run(["test", "rules", `${file}.test.yaml`], directoryOfRules());
  });
});
