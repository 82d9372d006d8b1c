import { readdirSync } from "node:fs";
import { join } from "node:path";
import { beforeEach } from "vitest";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { lastLines, runProcess } from "../../../src/system/process.ts";
import { stateDir } from "../../../src/system/paths.ts";
import { proof } from "./proof.ts";

const warnings = [
  ...["get", "events", "--all-namespaces", "--field-selector", "type=Warning", "--sort-by", ".lastTimestamp"],
  ...["--output", "custom-columns=LAST:.lastTimestamp,COUNT:.count,OF:.involvedObject.name,WHY:.reason,SAYS:.message"],
];

/** Prints the state of a test's clusters after a failure, as they are deleted before the log is read. */
async function printClusters(): Promise<void> {
  for (const name of readdirSync(stateDir).filter((file) => file.endsWith(".kubeconfig"))) {
    const ask = async (args: readonly string[]) => {
      const all = ["--kubeconfig", join(stateDir, name), "--request-timeout", "5s", ...args];
      const { stdout, stderr } = await runProcess(binaryPath("kubernetes", "kubectl"), all);
      return lastLines(stdout + stderr, 60).join("\n");
    };
    console.error(
      `${name}: pods, and the last warnings\n${await ask(["get", "pods", "-A", "-o", "wide"])}\n${await ask(warnings)}`,
    );
  }
}

beforeEach(({ onTestFailed }) => {
  // The clusters of the checkout have nothing to do with a proof.
  if (proof === undefined) onTestFailed(printClusters, 60_000);
});
