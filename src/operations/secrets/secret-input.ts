import { createReadStream, statSync } from "node:fs";
import { basename } from "node:path";
import { Writable } from "node:stream";
import { readEnvFile, type Statement } from "../../import/compose/env-file.ts";
import { attempt, decodeText, didYouMean, list } from "../../plan/util/index.ts";
import { messageStream } from "../../system/terminal.ts";
import { canPrompt, prompt } from "../../system/prompt.ts";
import type { Run } from "../stack/run.ts";
import type { SecretKey } from "../records/secret-keys.ts";

/** A secret with its new value. */
export interface NewValue extends SecretKey {
  readonly value: string;
}

/** The keys that a name can mean: itself, or those that end with it. */
function keysNamed<Key extends Pick<SecretKey, "key">>(name: string, all: readonly Key[]): Key[] {
  const exact = all.filter(({ key }) => key === name.replace(/^quorum:/, ""));
  const isEnd = ({ key }: Key) => key.endsWith(`.${name}`) || key.endsWith(`[${JSON.stringify(name)}]`);
  return exact.length > 0 ? exact : all.filter(isEnd);
}

/**
 * The key with a name, which may be only its end.
 *
 * @param otherwise the fix if there is none
 * @throws if it means no key, or several
 */
export function findKey<Key extends Pick<SecretKey, "key">>(name: string, all: readonly Key[], otherwise: string): Key {
  const [found, ...others] = keysNamed(name, all);
  if (found !== undefined && others.length === 0) return found;
  if (found !== undefined)
    throw new Error(
      `"${name}" is the name of several secrets; use ${list(
        [found, ...others].map(({ key }) => key),
        "or",
      )}`,
    );
  const near = didYouMean(
    name,
    all.flatMap(({ key }) => [key, key.replace(/.*\./, "")]),
  );
  throw new Error(
    `"${name}" is not a secret of the stack; ${near === undefined ? otherwise : `did you mean ${near}?`}`,
  );
}

/** A value from a prompt that does not show it, or from standard input. @throws if it is empty, or not UTF-8 */
export async function readValue(key: string): Promise<string> {
  if (process.stdin.isTTY && !canPrompt())
    throw new Error(`the value of ${key} is missing, and cannot be asked for here; pass it on standard input`);
  const value = process.stdin.isTTY ? await promptHidden(`Value of ${key}: `) : await readInput(key);
  if (value === "")
    throw new Error(`the value of ${key} is empty; type it at the prompt, or pass it on standard input`);
  return value;
}

async function promptHidden(query: string): Promise<string> {
  messageStream().write(query);
  const output = new Writable({ write: (_chunk, _encoding, done) => done() });
  // The rest of a pasted text would otherwise be lost, or reach the shell.
  let typed = "";
  const note = (chunk: Buffer) => void (typed += chunk.toString());
  process.stdin.on("data", note);
  try {
    const value = await prompt("", { input: process.stdin, output, terminal: true });
    if (/[\r\n][^\r\n]/.test(typed))
      throw new Error("the value has several lines, but the prompt takes one; pass it on standard input: … < FILE");
    return value;
  } finally {
    process.stdin.off("data", note);
    messageStream().write("\n");
  }
}

/** All that a Secret can hold. */
const maxBytes = 2 ** 20;

/** @throws as soon as there is too much, as a pipe may never end */
async function readLimited(input: AsyncIterable<Buffer>, subject: string): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of input) {
    size += chunk.length;
    if (size > maxBytes)
      throw new Error(
        `${subject} has more than 1 MiB, which is all that a Secret holds; put large files into a volume`,
      );
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

async function readInput(key: string): Promise<string> {
  const bytes = await readLimited(process.stdin, `the value of ${key}`);
  const text = attempt(() => new TextDecoder("utf-8", { fatal: true }).decode(bytes));
  if (text === undefined || text.includes("\0"))
    throw new Error(`the value of ${key} is not text in UTF-8; encode it, such as with base64`);
  // `echo` adds a line break. A file of several lines, such as a private key, needs its last one.
  return text.replace(/^([^\r\n]*)\r?\n$/, "$1");
}

/**
 * The values that env files have for a stack's secrets.
 *
 * @param variables `quorum:security.envFileVariables`
 * @throws with lines that cannot be read, by their number or name
 */
export async function readEnvValues(
  { log }: Pick<Run, "log">,
  files: readonly string[],
  secrets: readonly SecretKey[],
  variables: Readonly<Record<string, string>> = {},
): Promise<NewValue[]> {
  const found = new Map<string, NewValue>();
  const takersOf = (name: string): SecretKey[] =>
    Object.entries(variables).flatMap(([own, variable]) => (variable === name ? keysNamed(own, secrets) : []));
  const isDeclared = ({ name }: Statement): boolean => keysNamed(name, secrets).length + takersOf(name).length > 0;
  for (const path of files) {
    const file = basename(path);
    if (statSync(path).isDirectory()) throw new Error(`--env-file is ${path}, which is a directory; use a file`);
    const text = decodeText(await readLimited(createReadStream(path), file), file);
    const { values, references, statements, invalidLines } = readEnvFile(text);
    const rests = statements.filter((each, index) => {
      const before = statements[index - 1];
      return before !== undefined && isDeclared(before) && !isDeclared(each) && continues(each, before);
    });
    const invalid = Math.min(...invalidLines, ...rests.map(({ line }) => line));
    if (invalid !== Infinity)
      throw new Error(
        `line ${invalid} of ${file} is not NAME=value, or may be the rest of a value; write each value on one line, or in single quotes if it has $, quotes or line breaks, and delete lines without a value`,
      );
    for (const { name, written = "", quotes } of new Map(
      statements.filter((each) => isDeclared(each) && each.written !== undefined).map((each) => [each.name, each]),
    ).values()) {
      const hasEscape =
        quotes !== "single" && (quotes === "double" ? written.replace(/\\./g, "_") : written).includes("$$");
      if (hasEscape || (references.get(name) ?? []).length > 0)
        throw new Error(
          `${name} in ${file} has ${hasEscape ? "$$, which Compose reads as one $" : "a $, which refers to a variable"}; put the value in single quotes, exactly as the app needs it`,
        );
      const value = values[name] ?? "";
      if (value === "") throw new Error(`${name} in ${file} is empty; set it, or delete the line`);
      // A line with a whole key gives that secret a value of its own.
      const named = keysNamed(name, secrets).filter(
        ({ key }) => key === name || !(Object.hasOwn(values, key) || Object.hasOwn(values, variables[key] ?? "")),
      );
      if (named.length > 1)
        log(`${name} is the name of several secrets, which all get its value: ${list(named.map(({ key }) => key))}`);
      // Two databases have their passwords under one name, so only a line with the whole key overrides the variable of such a secret.
      const isStated = (secret: SecretKey): boolean =>
        Object.keys(values).some(
          (other) => other === secret.key || (!(secret.key in variables) && keysNamed(other, [secret]).length > 0),
        );
      const takers = takersOf(name).filter((secret) => !isStated(secret));
      for (const secret of [...named, ...takers]) found.set(secret.key, { ...secret, value });
    }
    const skipped = statements
      .filter((each) => !isDeclared(each))
      .map(({ name, line, written = "" }) =>
        // Anything else may be a part of a secret.
        /^[A-Z][A-Z\d_]*$/.test(name) && /[^=]/.test(written) ? name : `line ${line}`,
      );
    if (skipped.length > 0) log(`skipped, as the stack has no such secret: ${list([...new Set(skipped)])}`);
  }
  if (found.size === 0)
    throw new Error(
      `${list(files.map((file) => basename(file)))} has no secret of the stack; npx quorum secret list names them`,
    );
  return [...found.values()];
}

/** Whether a statement looks like the rest of the value before it: text after a closing quote, or the next line of wrapped Base64. */
function continues({ name, line, written }: Statement, before: Statement): boolean {
  if (before.written === undefined) return false;
  const end = before.line + before.written.split("\n").length - 1;
  if (line === end) return true;
  if (line > end + 1 || before.quotes !== "none" || /[^=]/.test(written ?? "")) return false;
  if (written !== undefined && written !== "") return true;
  // A variable without a value looks like a last line of Base64, which follows a long line, and whose padding completes a group of four.
  const isVariable = /^[A-Z]+(_[A-Z\d]+)+$/.test(name) || (written === "" && name.length % 4 !== 3);
  return !isVariable && /[\w+/-]{32}$/.test(before.written);
}
