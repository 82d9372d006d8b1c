import { execFileSync } from "node:child_process";
import { beforeAll, expect, test, vi } from "vitest";
import { completion } from "../../../src/cli/commands/completion.ts";
import { projectRoot } from "../../../src/system/paths.ts";

let script = "";
beforeAll(async () => {
  const write = vi.spyOn(process.stdout, "write").mockImplementation((text) => Boolean((script += String(text))));
  await completion(["bash"]).finally(() => write.mockRestore());
});

test.each([
  ["quorum han", "handover"],
  ["npx quorum han", "handover"],
  ["npx quorum up --ta", "--target"],
  ["quorum up -s pr", "prod"],
  ["quorum up --engine ", "direct cli"],
  ["quorum job ", "list run cancel suspend resume"],
  ["quorum backup d", "drill"],
  ["quorum backup -s prod run ", "all etcd"],
  ["quorum backup --stack = prod ke", "keygen"],
  ["quorum backup open a.age --", "--key --to --help"],
  ["quorum backup run db/data --r", "--replace"],
  ["quorum backup run etcd --r", ""],
  ["quorum credentials create ", "deploy preview"],
  ["quorum render --out ", ""],
  ["npx other han", ""],
])("bash completes %j with %j", (line, expected) => {
  const call = 'COMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _quorum; echo "${COMPREPLY[*]}"';
  const args = ["-c", `${script}\n${call}`, "bash", ...line.split(" ")];
  expect(execFileSync("bash", args, { cwd: projectRoot, encoding: "utf8" }).trim()).toBe(expected);
});
