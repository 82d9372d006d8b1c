import { cpSync } from "node:fs";
import { join } from "node:path";
import { printToStderr } from "../../src/system/output.ts";
import { pageSources } from "../../src/plan/monitoring/index.ts";
import { builtPage } from "../../src/program/dashboards-page.ts";

/** Puts the built page of dashboards into a package, in place of its sources. */
export async function buildPage(packageRoot: string): Promise<void> {
  cpSync(await builtPage(printToStderr), join(packageRoot, pageSources), { recursive: true });
}
