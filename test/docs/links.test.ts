import { existsSync, globSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { expect, it } from "vitest";
import { parsePage } from "./runbooks/pages.ts";
import { packageRoot } from "../../src/system/paths.ts";

const find = (...patterns: string[]) => globSync(patterns, { cwd: packageRoot, exclude: ["**/node_modules"] }).sort();

/** Whether a link's target file and heading exist, relative to a directory. */
function leadsSomewhere(directory: string, link: string): boolean {
  const [name = "", anchor] = link.split("#");
  const file = join(packageRoot, directory, name);
  if (!existsSync(file)) return false;
  return anchor === undefined || parsePage(name, readFileSync(file, "utf8")).anchors.includes(anchor);
}

// The runbooks themselves are read by test/docs/runbooks/pages.test.ts.
it.each(
  find(
    "*.md",
    "{app,examples/*,src/local,src/local/toolchain,tools/bench}/README.md",
    "docs/*.md",
    "docs/!(runbooks)/**/*.md",
    "docs/runbooks/README.md",
  ),
)("%s has no broken links", (page) => {
  const text = readFileSync(join(packageRoot, page), "utf8");
  const links = [...text.matchAll(/\]\(([^)\s]+)\)/g)].map(([, link = ""]) => link.replace(/^#/, `${basename(page)}#`));
  expect(links.filter((link) => !link.startsWith("http") && !leadsSomewhere(dirname(page), link))).toEqual([]);
});

it("messages refer only to existing pages and headings", () => {
  const sources = find("*.ts", "{components,policy,src}/**/*.ts", "data/**/*.yaml");
  const named = sources.flatMap((file) =>
    [...readFileSync(join(packageRoot, file), "utf8").matchAll(/\bdocs\/[\w/-]+\.md(#[\w-]+)?/g)].map(([link]) => link),
  );
  expect(named.length).toBeGreaterThan(10);
  expect([...new Set(named)].filter((link) => !leadsSomewhere(".", link))).toEqual([]);
});
