import { expect, test } from "vitest";
import { setFirstHost } from "../../../src/operations/control-plane/first-host.ts";

test.each([
  [
    "config:\r\n  controlPlane:\r\n    mode: x\r\n",
    'config:\r\n  controlPlane:\r\n    firstHost: "b"\r\n    mode: x\r\n',
  ],
  [
    "config:\n  quorum:controlPlane:\n    firstHost: a # why\n",
    'config:\n  quorum:controlPlane:\n    firstHost: "b" # why\n',
  ],
  ["config:\n  quorum:controlPlane: {mode: x}\n", 'config:\n  quorum:controlPlane: {firstHost: "b", mode: x}\n'],
  ["config:\n  quorum:extends: base.yaml\n", undefined],
])("only firstHost changes in %j", (text, expected) => {
  expect(setFirstHost(text, "Pulumi.prod.yaml", "b")).toBe(expected);
});
