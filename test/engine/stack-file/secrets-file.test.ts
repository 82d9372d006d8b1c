import { writeFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { stringify } from "yaml";
import { describe, expect, test } from "vitest";
import { readStack } from "../../../src/engine/stack-file/read-stack.ts";
import { failureOf } from "../../support/failure.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";

/** A stack with the secret `pin`, and a file for it. */
function withSecretsFile(content: string) {
  const workspace = temporaryWorkspace({
    "Pulumi.yaml": "name: quorum\n",
    "Pulumi.dev.yaml": "config:\n  quorum:pin: { secure: unset }\n",
  });
  writeFileSync(join(workspace.stateDir, "secrets.dev.yaml"), content, { mode: 0o600 });
  return (env = {}) => readStack(workspace, { stack: "dev", env }).values["quorum:pin"];
}

describe("a secret in the secrets file is read verbatim", () => {
  test.each([
    "0042",
    "12e45678",
    "1.50",
    "12345678901234567890",
    "0x1F",
    "0o17",
    "1_000",
    "+5",
    ".5",
    "no",
    "Yes",
    "TRUE",
    "2027-06-30",
    ".inf",
    "a#b",
    "a:b",
    "=x",
    "-x",
    "?x",
    "C:\\temp",
    "two  words",
    "[1,2]",
    '{"type": "service_account", "id": 0}',
  ])("%s", (typed) => expect(withSecretsFile(`pin: ${typed}\nother: x\n`)()).toBe(typed));

  test.each([
    ["double quotes", 'pin: "0042 #1"\n', "0042 #1"],
    ["single quotes", "pin: '!abc'\n", "!abc"],
    ["an empty string in quotes", 'pin: ""\n', ""],
    ["a trailing comment", "pin: 0042 # of the test account\n", "0042"],
    ["Windows line endings", "other: x\r\npin: 0042\r\n", "0042"],
    ["lines below a |", "pin: |\n  -----BEGIN KEY-----\n  0042\n", "-----BEGIN KEY-----\n0042\n"],
    ["a YAML alias", "first: &shared 0042\npin: *shared\n", "0042"],
    ["a value tagged as a string", "pin: !!str 0042\n", "0042"],
    ["JSON in quotes over several lines", "pin: '{\n  \"a\": 1 }'\n", '{ "a": 1 }'],
    ["a whole section", "pin:\n  length: 4\n", '{"length":4}'],
  ])("%s", (_title, content, secret) => expect(withSecretsFile(content)()).toBe(secret));

  test("for any string that a YAML writer emits", async () => {
    await fc.assert(
      fc.property(fc.string({ unit: "grapheme" }), (secret) => {
        const line = stringify({ pin: secret }, { lineWidth: 0 });
        expect(withSecretsFile(line)()).toBe(secret);
      }),
      { numRuns: 100 },
    );
  });
});

describe("a value that YAML might alter is rejected with a hint to quote it, and is not printed", () => {
  test.each([
    ["!hunter2", /line 1, column 6: a string that starts with ! needs quotes/],
    ["*hunter2", /a string that starts with \* needs quotes/],
    ["@hunter2", /a string that starts with @ needs quotes/],
    ["%hunter2", /a string that starts with % needs quotes/],
    ["`hunter2", /a string that starts with ` needs quotes/],
    ["|hunter2", /a string that starts with \| needs quotes/],
    ["&hunter2", /pin starts with &, .*; put the whole value in quotes/],
    ["&hunter2 4711", /pin starts with &/],
    ["#hunter2", /pin has a #, .*; put the whole value in quotes/],
    ["4711 #hunter2", /pin has a #/],
    ["{hunter2}", /pin is a mapping to YAML; put the whole value in quotes/],
    ["[hunter2", /a closing bracket is missing/],
    ["hunter2: 4711", /a string contains a key; put it in quotes/],
    ['"hunter2" 4711', /put a string with such characters in quotes/],
    ['"hunter2', /line 1, column 6: this quote is never closed/],
    ["hunter2\n  4711", /pin has several lines, .* below a \|/],
  ])("%s", async (typed, message) => {
    const failure = await failureOf(() => withSecretsFile(`pin: ${typed}\n`)());
    expect(failure).toMatch(message);
    expect(failure).not.toMatch(/hunter2|4711/);
  });

  test("a file of NAME=value lines", async () => {
    const failure = await failureOf(() => withSecretsFile("PIN=4711\nTOKEN=hunter2\n")());
    expect(failure).toMatch(/secrets\.dev\.yaml is a string, but it must be lines such as KEY: value/);
    expect(failure).not.toMatch(/hunter2|4711/);
  });
});

describe("a missing secret", () => {
  test("an empty variable is ignored in favor of the file", () => {
    expect(withSecretsFile("pin: 0042\n")({ QUORUM_SECRET_PIN: "" })).toBe("0042");
  });

  test("without a file it is reported as missing, and the empty variable is mentioned", async () => {
    const failure = await failureOf(() => withSecretsFile("")({ QUORUM_SECRET_PIN: "" }));
    expect(failure).toContain("pin: QUORUM_SECRET_PIN, which is set but empty, or the line `pin: …` in");
  });

  test.each(["", " ~", " null", " # later"])("pin:%s is a line without a value", async (typed) => {
    const failure = await failureOf(() => withSecretsFile(`pin:${typed}\n`)());
    expect(failure).toMatch(/the line `pin: …` in .*, which has no value/);
  });
});
