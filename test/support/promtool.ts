import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { binaryPath } from "../../src/local/toolchain/programs.ts";
import { temporaryDirectory } from "./temporary-files.ts";

export const promtool = binaryPath("prometheus", "promtool");

/**
 * Runs a file of `promtool test rules`.
 *
 * @param rules the content of each rule file by its name
 * @throws with promtool's report if a test fails
 */
export function testRules(file: object, rules: Readonly<Record<string, string>> = {}): void {
  const cwd = temporaryDirectory();
  for (const [name, text] of Object.entries(rules)) writeFileSync(join(cwd, `${name}.yaml`), text);
  const rule_files = Object.keys(rules).map((name) => `${name}.yaml`);
  writeFileSync(join(cwd, "rules.test.yaml"), stringify({ rule_files, ...file }));
  execFileSync(promtool, ["test", "rules", "rules.test.yaml"], { cwd, stdio: "pipe" });
}
