import { expect, test } from "vitest";
import { shorterTags } from "../../src/local/build-bases.ts";

test.each([
  ["1.35.0", ["1", "1.35"]],
  [
    "24.21.0-bookworm-slim",
    [
      ...["24", "24-bookworm", "24-slim", "24-bookworm-slim"],
      ...["24.21", "24.21-bookworm", "24.21-slim", "24.21-bookworm-slim"],
      ...["24.21.0", "24.21.0-bookworm", "24.21.0-slim"],
    ],
  ],
])("an image tagged %s is on Docker Hub under shorter tags too", (tag, shorter) =>
  expect(shorterTags(tag)).toEqual(shorter),
);
