import { PassThrough } from "node:stream";
import { expect, test, vi } from "vitest";
import { dataLossPrompt, createLossPrompt } from "../../src/operations/stack/data-loss-prompt.ts";
import { prompt } from "../../src/system/prompt.ts";
import { failureOf } from "../support/failure.ts";

const loss = (name: string) => ({
  object: { apiVersion: "v1", kind: "PersistentVolumeClaim", namespace: "apps", name },
  lost: ["5Gi since 2026-12-01"],
});

/** A prompt with a fixed answer, and the lines that it printed. */
function asked(answer: string) {
  const said: string[] = [];
  const log = (line: string) => said.push(line);
  const confirm = createLossPrompt("up of stack dev", log, (question) => {
    log(question);
    return Promise.resolve(answer);
  });
  return { confirm, said };
}

test("data loss requires yes, and a confirmed loss is not prompted for again", async () => {
  const { confirm, said } = asked("yes ");
  await confirm([]);
  expect(said).toEqual([]);
  await confirm([loss("a")]);
  await confirm([loss("a")]);
  expect(said).toEqual([
    "up of stack dev permanently deletes:",
    "  v1 PersistentVolumeClaim apps/a: 5Gi since 2026-12-01",
    "Continue? Type yes to confirm: ",
  ]);
  await confirm([loss("a"), loss("b")]);
  expect(said.slice(3).join()).not.toContain("apps/a");
});

test.each(["", "y", "no", "Yes please"])("the answer %j changes nothing", async (answer) => {
  expect(await failureOf(() => asked(answer).confirm([loss("a")]))).toMatch(/not confirmed, so nothing was changed/);
});

test("there is no prompt without a terminal, in CI or with --yes", () => {
  const log = () => undefined;
  const terminal = (isTTY: boolean) =>
    [process.stdin, process.stdout].map((stream) => Object.assign(stream, { isTTY }));
  vi.stubEnv("CI", "");
  terminal(false);
  expect(dataLossPrompt("up", { stack: "dev" }, log)).toBeUndefined();
  terminal(true);
  expect(dataLossPrompt("up", { stack: "dev" }, log)).toBeTypeOf("function");
  expect(dataLossPrompt("up", { stack: "dev", yes: true }, log)).toBeUndefined();
  vi.stubEnv("CI", "true");
  expect(dataLossPrompt("up", { stack: "dev" }, log)).toBeUndefined();
  terminal(false);
  vi.unstubAllEnvs();
});

test("a prompt ends on a line, on end of input, and on Ctrl-C", async () => {
  const typing = (terminal: boolean, text: string) => {
    const [input, output] = [new PassThrough(), new PassThrough()];
    const answer = prompt("Go on? ", { input, output, terminal });
    input.write(text);
    return { answer, input };
  };
  expect(await typing(false, "yes\n").answer).toBe("yes");
  const closed = typing(false, "");
  closed.input.end();
  expect(await closed.answer).toBe("");
  expect(await failureOf(() => typing(true, "\u0003").answer)).toMatch(/^interrupted/);
});
