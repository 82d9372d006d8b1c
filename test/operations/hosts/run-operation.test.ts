import { describe, expect, it } from "vitest";
import { healthLine } from "../../../src/operations/hosts/run-operation.ts";

describe("a step's etcd status", () => {
  it.each([
    ["3 of 3 etcd members are healthy, quorum is 2: 1 can fail", "made\nstanding 3 3\ndone\n"],
    ["1 of 3 etcd members are healthy, quorum is 2: the quorum is lost", "standing 3 1\n"],
    ["etcd does not list its members now, so the number of healthy ones is unknown", "standing unknown\n"],
    [undefined, "done\n"],
  ])("is printed as: %s", (line, output) => {
    expect(healthLine(output)).toBe(line);
  });
});
