import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { newestEdition } from "../../src/config/schema/editions.ts";
import { packageRoot } from "../../src/system/paths.ts";

/** The pages that compare editions: those on upgrades, the one for maintainers, and the generated reference of each key and command. */
const exempt = [
  "docs/upgrading*.md",
  "docs/contributing.md",
  "docs/reference/{commands,components}.md",
  "docs/reference/configuration/*",
];

it("the manual describes the newest edition, and leaves the earlier ones to docs/upgrading.md", () => {
  const pages = globSync(["README.md", "docs/**/*.md"], { cwd: packageRoot, exclude: exempt });
  expect(pages).toContain("docs/apps/jobs.md");
  const comparison = /editions?:?\s+(\d+|before)|(earlier|older|every|any)\s+editions?/gi;
  const found = pages.flatMap((page) =>
    [...readFileSync(join(packageRoot, page), "utf8").matchAll(comparison)]
      .filter(([words]) => words !== `edition: ${newestEdition}`)
      .map(([words]) => `${page}: ${words}`),
  );
  expect(found).toEqual([]);
});
