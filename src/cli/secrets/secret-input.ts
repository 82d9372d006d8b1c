import { basename } from "node:path";
import { Writable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { readTextFile } from "../../config/text-file.ts";
import { readEnvFile } from "../../import/compose/env-file.ts";
import { attempt, didYouMean, list } from "../../plan/util/index.ts";
import { messageStream } from "../../system/terminal.ts";
import { canPrompt, prompt } from "../options/prompt.ts";
import type { Run } from "../run.ts";
import type { SecretKey } from "./secret-keys.ts";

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

async function readInput(key: string): Promise<string> {
  const bytes = await buffer(process.stdin);
  const text = attempt(() => new TextDecoder("utf-8", { fatal: true }).decode(bytes));
  if (text === undefined || text.includes("\0"))
    throw new Error(`the value of ${key} is not text in UTF-8; encode it, such as with base64`);
  // `echo` adds a line break. A file of several lines, such as a private key, needs its last one.
  return text.replace(/^([^\r\n]*)\r?\n$/, "$1");
}

/** The values that env files have for a stack's secrets. @throws with lines that cannot be read, by their number or name */
export function readEnvValues({ log }: Run, files: readonly string[], secrets: readonly SecretKey[]): NewValue[] {
  const found = new Map<string, NewValue>();
  for (const file of files) {
    const { values, references, invalidLines } = readEnvFile(readTextFile(file));
    if (invalidLines.length > 0)
      throw new Error(
        `line ${invalidLines[0]} of ${basename(file)} is not NAME=value; correct it, and put a value with $ in single quotes`,
      );
    const skipped = Object.keys(values).filter((name) => keysNamed(name, secrets).length === 0);
    for (const [name, value] of Object.entries(values).filter(([each]) => !skipped.includes(each))) {
      if ((references.get(name) ?? []).length > 0)
        throw new Error(
          `${name} in ${basename(file)} has a $, which refers to a variable; put the value in single quotes`,
        );
      if (value === "") throw new Error(`${name} in ${basename(file)} is empty; set it, or delete the line`);
      const secret = findKey(name, secrets, "");
      found.set(secret.key, { ...secret, value });
    }
    if (skipped.length > 0) log(`skipped, as the stack has no such secret: ${list(skipped)}`);
  }
  if (found.size === 0)
    throw new Error(
      `${list(files.map((file) => basename(file)))} has no secret of the stack; npx quorum secret list names them`,
    );
  return [...found.values()];
}
