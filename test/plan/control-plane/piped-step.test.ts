import { expect, test } from "vitest";
import { pipedStep } from "../../../src/plan/control-plane/steps/index.ts";
import { asRoot, lines, prelude, putFile } from "../../../src/plan/util/index.ts";
import { type ProcessResult, runProcess } from "../../../src/system/process.ts";
import { fakeProgram } from "../../support/fake-program.ts";

const secret = "echo executed >&2\n'$(ticket)\\";
const send = (command: string, input: string): Promise<ProcessResult> => runProcess("sh", ["-c", command], { input });

function run(script: string): Promise<ProcessResult> {
  const { create, stdin } = pipedStep(script);
  return send(create, stdin + secret);
}

test("a script gets all of its input, also with sudo", async () => {
  fakeProgram("sudo", 'shift; exec "$@"');
  const script = lines(prelude, "put() { cat; }", putFile("file", "600", " $HOME \\ ä"), "cat");
  for (const form of [script, asRoot(script)])
    expect(await run(form)).toEqual({ code: 0, stdout: ` $HOME \\ ä\n${secret}\n`, stderr: "" });
});

test("input that a script leaves unread is not executed", async () => {
  expect(await run("echo done")).toEqual({ code: 0, stdout: "done\n", stderr: "" });
});

test("a failed script stops, cleans up, and prints its cause but none of its output", async () => {
  const script = lines(prelude, "trap 'echo cleaned >&2' EXIT", "cat", "echo cause >&2", "(exit 3)", "echo late >&2");
  expect(await run(script)).toEqual({ code: 3, stdout: "", stderr: "cause\ncleaned\n" });
});

test("an update runs its own script", async () => {
  const { create, update, stdin } = pipedStep("echo new $#", "echo changed $#");
  expect([(await send(create, stdin)).stdout, (await send(update, stdin)).stdout]).toEqual(["new 0\n", "changed 0\n"]);
});

test("nothing runs of a script that has arrived in part", async () => {
  const { create, stdin } = pipedStep("echo started >&2\necho rest");
  const { code, stderr } = await send(create, stdin.slice(0, stdin.indexOf("echo rest")));
  expect([code, stderr]).toEqual([2, expect.not.stringContaining("started")]);
});
