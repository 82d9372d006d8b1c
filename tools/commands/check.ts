import { checkSteps, runStep } from "../check-steps.ts";
import { allowCompiling } from "../../src/local/toolchain/index.ts";
import { count } from "../../src/plan/util/index.ts";
import { printLine } from "../../src/system/output.ts";

/**
 * `npm run check`: runs the checks of a pull request; the workflow runs the same steps by name. With names, it only
 * runs those; with `--list`, it prints the names. `versions` only reports outdated components, which is not a failure.
 * Exit codes: 0 if all passed, 1 otherwise.
 */
export async function check(argv: string[]): Promise<number> {
  allowCompiling();
  const names = checkSteps.map(({ name }) => name);
  if (argv.length === 1 && argv[0] === "--list") {
    for (const { name, what } of checkSteps) printLine(`${name.padEnd(14)}${what}`);
    printLine(`${"versions".padEnd(14)}outdated components; only runs on request`);
    return 0;
  }
  if (argv.length === 1 && argv[0] === "versions") return showVersions();
  const unknown = argv.find((name) => !names.includes(name));
  if (unknown !== undefined)
    throw new Error(`"${unknown}" is not a step of check; the steps are ${names.join(", ")}, which --list describes`);
  const chosen = checkSteps.filter(({ name }) => argv.length === 0 || argv.includes(name));
  const failed: string[] = [];
  for (const step of chosen) {
    printLine(`== ${step.name}: ${step.what}`);
    // Continue: the other steps' results are still useful.
    if ((await runStep(step)) !== 0) failed.push(step.name);
  }
  printLine(failed.length === 0 ? `${chosen.length} of ${chosen.length} steps passed` : `failed: ${failed.join(", ")}`);
  return failed.length === 0 ? 0 : 1;
}

async function showVersions(): Promise<number> {
  const { partAges } = await import("../../src/local/part-ages.ts");
  const behind = (await partAges()).filter(({ version, newest }) => version !== newest);
  for (const { name, version, newest, held } of behind)
    printLine(`${name.padEnd(26)}${version.padEnd(12)}${newest.padEnd(12)}${held ?? ""}`.trimEnd());
  const free = behind.filter(({ held }) => held === undefined);
  printLine(
    `${count(free.length, "part")} of src/local/toolchain can be upgraded to the latest release, ${behind.length - free.length} are pinned; change their versions in data/images.yaml too`,
  );
  return 0;
}
