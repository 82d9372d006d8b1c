import { expect, test } from "vitest";
import { lint } from "../../../tools/commands/lint.ts";

test("lint rejects an argument instead of ignoring it", async () => {
  await expect(lint(["--fix"])).rejects.toThrow('"--fix" is not expected, as lint has no arguments');
});
