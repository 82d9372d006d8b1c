import { join } from "node:path";
import { afterEach, describe, expect, test } from "vitest";
import { DirectMonitor } from "../../../src/engine/runtime/monitor.ts";
import { runProgram } from "../../../src/engine/runtime/run-program.ts";
import { runProcess } from "../../../src/system/process.ts";
import { failureOf } from "../../support/failure.ts";

const program = join(import.meta.dirname, "../fixtures/faulty.ts");
const makers = {
  image: () => Promise.reject(new Error("the image says no")),
  hostStep: () => Promise.reject(new Error("the step says no")),
};

function run(fault: string): Promise<void> {
  const monitor = new DirectMonitor({ project: "quorum", stack: "dev", providers: makers });
  const config = { project: "quorum", stack: "dev", values: { "quorum:fault": fault }, secretKeys: [] };
  return runProgram({ program, config, monitor, preview: false });
}

process.setMaxListeners(30);
// An error surfaces more than once, and must not reach the next program.
afterEach(() => new Promise((resolve) => setImmediate(resolve)));

describe("a program that cannot run fails with one message", () => {
  test.each([
    [
      "twice",
      /^two resources have the name "same" \(kubernetes:core\/v1:ConfigMap\), and so the same URN; rename one of them$/,
    ],
    ["thrown", /^the program says no$/],
    ["step", /^the step says no$/],
    ["image", /^the image says no$/],
    [
      "type",
      /^resource "bucket" is a aws:s3\/bucket:Bucket, which the direct engine does not support: .*use the Pulumi CLI/,
    ],
    ["local", /^resource "here" is a command:local:Command, which the direct engine does not support/],
    ["release", /^resource "chart" is a kubernetes:helm.sh\/v3:Release.*create the rendered objects individually/],
    ["chart", /^resource "chart" is a kubernetes:helm.sh\/v4:Chart.*create the rendered objects individually/],
    ["patch", /^resource "some" is a kubernetes:core\/v1:ConfigMapPatch.*create the complete object/],
    ["list", /^resource "some" is a kubernetes:core\/v1:ConfigMapList/],
    ["get", /^the program reads the existing resource "present" \(kubernetes:core\/v1:ConfigMap\)/],
    ["invoke", /^the program calls the provider function aws:index\/getRegion:getRegion/],
    ["replace", /has the option replaceOnChanges, but the direct engine does not replace resources/],
    [
      "early",
      /^host step "early" depends on the Kubernetes object "first", but the direct engine creates objects last/,
    ],
  ])("%s", async (fault, message) => expect(await failureOf(() => run(fault))).toMatch(message));

  // In a separate process: such an error surfaces as an unhandled rejection, which the test runner would catch.
  test.each([
    ["rejected", "a promise says no\n"],
    ["apply", "an apply says no\n"],
  ])("%s", async (fault, message) => {
    const ended = await runProcess(process.execPath, [join(import.meta.dirname, "../fixtures/run-faulty.ts"), fault]);
    expect(ended).toEqual({ code: 1, stdout: message, stderr: "" });
  });
});
