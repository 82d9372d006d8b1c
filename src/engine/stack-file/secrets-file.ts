import { existsSync, statSync } from "node:fs";
import { basename } from "node:path";
import { type Document, isAlias, isCollection, isMap, isScalar, type Node, Scalar, visit } from "yaml";
import { attempt, kindOf, parseJson, parseYamlDocument, withUnixLines } from "../../plan/util/index.ts";
import { sectionPrefix } from "../../config/stack-keys.ts";
import { readTextFile } from "../../config/text-file.ts";
import { writePrivate } from "../../system/files.ts";

/** A key's entry in a secrets file. */
export type StoredSecret =
  | { readonly text: string }
  /** The key exists without a value: it is not filled in yet. */
  | { readonly empty: true }
  /** The written value cannot be recovered from the parsed YAML: the reason and the fix. */
  | { readonly unclear: string };

/**
 * Reads `.quorum/secrets.<stack>.yaml`: one `key: text` per line. Values are always strings, exactly as written, including `0042` and `no`.
 */
export class SecretsFile {
  readonly #secrets = new Map<string, StoredSecret>();

  /** @throws if others can read the file, or if it is not YAML; messages never show its content */
  constructor(file: string) {
    if (!existsSync(file)) return;
    refuseOpenToOthers(file);
    const source = withUnixLines(readTextFile(file));
    const document = parseYamlDocument(source, basename(file));
    const { contents } = document;
    if (contents === null || (isScalar(contents) && contents.value === null)) return;
    if (!isMap(contents))
      throw new Error(
        `${basename(file)} is ${kindOf(contents.toJS(document))}, but it must be lines such as KEY: value`,
      );
    const strings = new Strings(document, source);
    for (const { key, value } of contents.items) {
      const name = isScalar(key) ? (key.source ?? String(key.value)) : "";
      this.#secrets.set(name, strings.read(value, name));
    }
  }

  get(key: string): StoredSecret | undefined {
    return this.#secrets.get(key);
  }

  get keys(): string[] {
    return [...this.#secrets.keys()];
  }
}

/** Sets values in a secrets file, or removes those that are undefined. Its other lines stay. */
export function editSecretsFile(file: string, values: ReadonlyMap<string, string | undefined>): void {
  const document = parseYamlDocument(existsSync(file) ? withUnixLines(readTextFile(file)) : "", basename(file));
  if (!isMap(document.contents)) Object.assign(document, { contents: document.createNode({}) });
  for (const [key, value] of values) {
    for (const name of [key, `${sectionPrefix}:${key}`]) document.delete(name);
    if (value !== undefined) document.set(key, Object.assign(new Scalar(value), { type: Scalar.QUOTE_DOUBLE }));
  }
  writePrivate(file, document.toString({ lineWidth: 0, doubleQuotedAsJSON: true, collectionStyle: "block" }));
}

function refuseOpenToOthers(file: string): void {
  const mode = statSync(file).mode & 0o777;
  if (process.platform !== "win32" && (mode & 0o077) !== 0) {
    throw new Error(`${file} has mode ${mode.toString(8)}, but others must not read it; run: chmod 600 ${file}`);
  }
}

/** Returns values as written, rather than as YAML interprets them. */
class Strings {
  readonly #document: Document.Parsed;
  readonly #source: string;
  /** Anchors that an alias refers to: only for these is `&` certainly YAML syntax and not the first character of a secret. */
  readonly #repeated = new Set<string>();

  constructor(document: Document.Parsed, source: string) {
    this.#document = document;
    this.#source = source;
    visit(document, { Alias: (_, { source: name }) => void this.#repeated.add(name) });
  }

  read(node: Node | null, key: string): StoredSecret {
    if (isAlias(node)) return this.read(node.resolve(this.#document) ?? null, key);
    if (node === null || !node.range) return { empty: true };
    if ((isScalar(node) || isCollection(node)) && node.anchor !== undefined && !this.#repeated.has(node.anchor))
      return { unclear: "starts with &, which is an anchor in YAML" };
    const [start, end] = node.range;
    const typed = this.#source.slice(start, end);
    if (isCollection(node)) return readCollection(node, { typed, key, document: this.#document });
    if (!isScalar(node)) return { empty: true };
    if (node.type === "BLOCK_LITERAL" || node.type === "BLOCK_FOLDED") return { text: String(node.value) };
    const plain = node.type === "PLAIN" || node.type === undefined;
    // Comments usually start with "# "; "#x" is as likely the rest of a password.
    if (plain && /^[ \t]*#\S/.test(this.#source.slice(end)))
      return { unclear: "has a #, which starts a comment in YAML" };
    if (plain && node.value === null) return { empty: true };
    const text = plain ? (node.source ?? "") : String(node.value);
    if (typed.includes("\n") && !isJson(text))
      return {
        unclear: "has several lines, which YAML joins unless they are below a |, indented",
      };
    return { text };
  }
}

/** JSON that was pasted without quotes; or a whole section of the stack's file, which is secret as such. */
function readCollection(
  node: Node,
  { typed, key, document }: { readonly typed: string; readonly key: string; readonly document: Document.Parsed },
): StoredSecret {
  if (isJson(typed)) return { text: typed };
  const value: unknown = node.toJS(document);
  if (/^([\w-]+:)?[\w-]+$/.test(key) && !/^[[{]/.test(typed)) return { text: JSON.stringify(value) };
  return { unclear: `is ${kindOf(value)} to YAML` };
}

const isJson = (text: string): boolean => attempt(() => parseJson(text, "the secret")) !== undefined;
