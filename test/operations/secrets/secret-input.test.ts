import { join } from "node:path";
import { Readable } from "node:stream";
import { expect, test, vi } from "vitest";
import { readEnvValues, readValue } from "../../../src/operations/secrets/secret-input.ts";
import { secretsInSections } from "../../../src/operations/records/secret-keys.ts";
import { failureOf } from "../../support/failure.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";

const unset = { secure: "unset" };
const services = { web: { secrets: { env: { KEY: unset, TOKEN: unset } } }, api: { env: { TOKEN: unset } } };

async function read(text: string): Promise<{ values: string[]; said: string }> {
  const said: string[] = [];
  const file = join(temporaryWorkspace({ ".env": text }).root, ".env");
  const secrets = secretsInSections({ "quorum:services": services });
  const found = await readEnvValues({ log: (line) => void said.push(line) }, [file], secrets);
  return { values: found.map(({ value }) => value), said: said.join("\n") };
}

const full = "QUJD".repeat(19);

test.each([
  ["KEY=pa$$hidden", "KEY in .env has $$"],
  ['KEY="pa$$hidden"', "KEY in .env has $$"],
  ["KEY=pa$hidden", "KEY in .env has a $"],
  [`KEY=${full}\nhidden==`, "line 2 of .env"],
  [`KEY=${full}\r\nhidden1=\r\n`, "line 2 of .env"],
  [`KEY=${full}\nhidden12\nA=b`, "line 2 of .env"],
  [`KEY=${full}\nhidden/+`, "line 2 of .env"],
  ["KEY='it's'hidden'", "line 1 of .env"],
  ['KEY="a"hidden', "line 1 of .env"],
])("%j is refused without its value", async (text, expected) => {
  const message = await failureOf(() => read(text));
  expect(message).toContain(expected);
  expect(message).not.toContain("hidden");
});

test.each([
  ["KEY='pa$$word'", "pa$$word"],
  ['KEY="pa\\$\\$word" # costs $$', "pa$$word"],
  [`KEY='${full}\nQQ=='`, `${full}\nQQ==`],
  [`KEY=${full}\nDB_HOST=\nDEBUG=\nHOME\nPRICE=$$`, full],
  [`KEY=${full}\nTOKEN`, full],
  ["KEY=short\nDEBUG", "short"],
])("%j gives its value", async (text, value) => {
  expect((await read(text)).values).toEqual([value]);
});

test("a name of several secrets sets them all, except one that has a line of its own", async () => {
  const { values, said } = await read("TOKEN=a");
  expect(values).toEqual(["a", "a"]);
  expect(said).toContain("services.web.secrets.env.TOKEN and services.api.env.TOKEN");
  expect((await read("services.api.env.TOKEN=b\nTOKEN=a")).values).toEqual(["b", "a"]);
});

test("a skipped line that may be a part of a value is named by its number", async () => {
  expect((await read("KEY=a\nDEBUG=1\n\nhidden=x")).said).toMatch(/: DEBUG and line 4$/);
  expect((await read(`OTHER=${full}\nQQ==\nKEY=a`)).said).toMatch(/: OTHER and line 2$/);
});

test("standard input is read only up to the size of a Secret", async () => {
  const input = Readable.from(Array<Buffer>(100).fill(Buffer.alloc(2 ** 16, "y")));
  using _stdin = vi.spyOn(process, "stdin", "get").mockReturnValue(input as typeof process.stdin);
  expect(await failureOf(() => readValue("KEY"))).toContain("the value of KEY has more than 1 MiB");
  expect(input.readableEnded).toBe(false);
});
