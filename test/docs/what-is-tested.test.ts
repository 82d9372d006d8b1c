import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { packageRoot } from "../../src/system/paths.ts";
import { idOf, soakFiles } from "../../tools/soak/files.ts";
import { groupNames } from "../../tools/soak/groups.ts";
import { readResults } from "../../tools/soak/results.ts";

const page = readFileSync(join(packageRoot, "docs/clusters/platforms.md"), "utf8");
const table = /^## What is tested$[^]*?\n(\|[^]*?)\n\n/m.exec(page)?.[1] ?? "";
const rows = table
  .split("\n")
  .slice(2)
  .map((row) => {
    const [, what = "", status = "", how = ""] = row.split("|").map((cell) => cell.trim());
    return { what, status, how, ids: how.match(new RegExp(`(?<=\`)(${groupNames.join("|")})/[\\w-]+`, "g")) ?? [] };
  });

it("the table of what is tested names each soak test that it relies on", () => {
  expect(rows.length).toBeGreaterThan(20);
  expect(soakFiles(packageRoot).map(idOf)).toEqual(expect.arrayContaining(rows.flatMap(({ ids }) => ids)));
  const vague = rows.filter(({ status, how, ids }) => /soak/.test(how) || (status === "no pass" && ids.length === 0));
  expect(vague).toEqual([]);
});

it("it counts only soak tests with a recorded pass", () => {
  const results = readResults(packageRoot);
  const counted = rows.filter(({ status }) => ["runs", "simulated"].includes(status));
  const unproven = counted.filter(({ ids }) => ids.some((id) => results[id]?.verdict !== "passed"));
  expect(unproven.map(({ what }) => `${what}: set its status to "no pass", or run its test`)).toEqual([]);
});
