import { expect, test } from "vitest";
import { dockerProgram } from "../../src/local/tools.ts";

test.each([
  { has: ["podman"], takes: "podman" },
  { has: ["podman", "docker"], takes: "docker" },
  { has: [], takes: undefined },
])("a machine with $has builds images with $takes", ({ has, takes }) =>
  expect(dockerProgram((name) => has.find((one) => one === name))).toBe(takes),
);
