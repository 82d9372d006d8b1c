import { relative } from "node:path";
import { sectionPrefix } from "../../config/stack-keys.ts";
import { type Stack, workspace } from "../../engine/stack-file/load-stack.ts";
import { secretsName } from "../../engine/stack-file/read-stack.ts";
import { editSecretsFile, SecretsFile } from "../../engine/stack-file/secrets-file.ts";
import { secretsFilePath, secretVariable } from "../../engine/stack-file/stack-secrets.ts";

/** A value that this machine has, with the variable or the file that it is from. */
export interface LocalValue {
  readonly value: string;
  readonly source: string;
}

/** The secrets of a stack on this machine: its variables, and its file. */
export class LocalSecrets {
  readonly #path: string;
  readonly #file: SecretsFile;
  /** The file's path for messages. */
  readonly fileName: string;

  /** @throws if others can read the file, or if it is not YAML */
  constructor({ options }: Stack) {
    this.#path = secretsFilePath(workspace, secretsName(options.source, options));
    this.#file = new SecretsFile(this.#path);
    this.fileName = relative(workspace.root, this.#path);
  }

  /** The keys of the file's lines. */
  get keys(): string[] {
    return this.#file.keys.map((key) => key.replace(`${sectionPrefix}:`, ""));
  }

  find(key: string): LocalValue | undefined {
    const variable = secretVariable(key);
    const { [variable]: given = "" } = process.env;
    if (given !== "") return { value: given, source: variable };
    const line = this.#file.get(key) ?? this.#file.get(`${sectionPrefix}:${key}`);
    return line !== undefined && "text" in line ? { value: line.text, source: this.fileName } : undefined;
  }

  /** Sets lines of the file, or removes those without a value. */
  write(values: ReadonlyMap<string, string | undefined>): void {
    editSecretsFile(this.#path, values);
  }
}
