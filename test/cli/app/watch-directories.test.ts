import { appendFileSync, mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { watchDirectories } from "../../../src/cli/app/watch-directories.ts";
import { temporaryDirectory, temporaryWorkspace } from "../../support/temporary-files.ts";
import { hangMillis } from "../../support/hang-timeout.ts";

test("each change in a watched directory is reported, however often an editor replaces the file", async () => {
  const directory = temporaryDirectory();
  const file = join(directory, "src", "main.ts");
  mkdirSync(join(directory, "src"));
  writeFileSync(file, "1");
  const changed = vi.fn();
  onTestFinished(await watchDirectories([directory], changed));
  const isTold = async (change: () => void) => {
    changed.mockClear();
    change();
    await vi.waitFor(() => expect(changed).toHaveBeenCalled(), { timeout: hangMillis });
    // Wait for any additional events of the same change.
    await new Promise((resolve) => setTimeout(resolve, 200));
  };
  for (const text of ["2", "3", "4"])
    await isTold(() => {
      writeFileSync(`${file}~`, text);
      renameSync(`${file}~`, file);
    });
  await isTold(() => appendFileSync(file, "5"));
  await isTold(() => mkdirSync(join(directory, "new")));
  await isTold(() => writeFileSync(join(directory, "new", "more.ts"), ""));
});

test("the logs of a build in the state directory are no change", async () => {
  const { root } = temporaryWorkspace({ "deploy/.quorum/logs/image.log": "", "main.ts": "" });
  const paths: unknown[] = [];
  onTestFinished(await watchDirectories([root], (...event: unknown[]) => void paths.push(event[1])));
  appendFileSync(join(root, "deploy/.quorum/logs/image.log"), "built");
  // Events arrive in order: once the second of these is reported, the log would have been too.
  for (const name of ["a.ts", "b.ts"]) {
    writeFileSync(join(root, name), "");
    await vi.waitFor(() => expect(paths).toContain(join(root, name)), { timeout: hangMillis });
  }
  expect(paths.filter((path) => String(path).includes(".quorum"))).toEqual([]);
});
