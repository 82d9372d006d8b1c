import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { it } from "vitest";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { failedScrapeTests } from "../support/rules/failed-scrape.ts";
import { directoryOfRules, testFiles } from "../../data/rules/configured-rules.ts";

it.each(testFiles)("each alert of %s keeps firing while a scrape fails", (file) => {
  const cwd = directoryOfRules();
  const text = readFileSync(join(cwd, `${file}.test.yaml`), "utf8");
  writeFileSync(join(cwd, "failed-scrape.yaml"), failedScrapeTests(text));
  execFileSync(binaryPath("prometheus", "promtool"), ["test", "rules", "failed-scrape.yaml"], { cwd, stdio: "pipe" });
});
