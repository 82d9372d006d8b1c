import { programText } from "../../../components/programs/program-text.ts";

/** A value as one word of a POSIX shell. */
export function shellQuote(value: string): string {
  return /^[A-Za-z0-9_./:=@%+,-]+$/.test(value) ? value : `'${value.replaceAll("'", `'\\''`)}'`;
}

/** A shell line that writes a whole file with the prelude's `put`; the content is not changed. */
export function putFile(path: string, mode: string, text: string): string {
  return `put ${shellQuote(path)} ${mode} ${hereDocument(text)}`;
}

/** A redirection that gives a command this text, unchanged but for a final line break. */
export function hereDocument(text: string): string {
  let delimiter = "QUORUM_FILE";
  while (text.split("\n").includes(delimiter)) delimiter += "_";
  const body = text.endsWith("\n") ? text : `${text}\n`;
  return `<<'${delimiter}'\n${body}${delimiter}`;
}

/**
 * Text of a shell script in components/programs, where shellcheck reads it: each `@name@` is replaced by its value. Comments that start
 * with `##` and shellcheck's directives are removed.
 *
 * @param file such as `hosts/prelude.sh`
 */
export function shellText(file: string, values: Readonly<Record<string, string | number>> = {}): string {
  return programText(file)
    .replaceAll(/^ *(##|# shellcheck ).*\n/gm, "")
    .replaceAll(/@([a-z]\w*)@/g, (_, name: string) => {
      const value = values[name];
      if (value === undefined) throw new Error(`${file} needs a value for @${name}@`);
      return String(value);
    })
    .trimEnd();
}

/** Start of every host step. */
export const prelude = shellText("hosts/prelude.sh");

/**
 * Lines that prevent concurrent runs of the step. The step's child processes inherit the lock: they keep running if the
 * connection breaks, and the next run waits for them, beyond `seconds` while they download.
 */
export function exclusiveLockLines(directory: string, seconds: number, failure: string): string {
  const lock = shellQuote(`${directory}/lock`);
  return `exec 8>${lock}\nuntil flock -w ${seconds} 8; do is_downloading || fail ${shellQuote(failure)}; done`;
}

/** A script that runs another as root, for a user with sudo. The other has this one's standard input. */
export function asRoot(script: string): string {
  return lines(
    "set -eu",
    "umask 077",
    "file=$(mktemp)",
    `trap 'rm -f "$file"' EXIT`,
    `cat >"$file" <<'QUORUM_ROOT'`,
    `${script.trimEnd()}\nQUORUM_ROOT`,
    `if [ "$(id -u)" = 0 ]; then bash "$file"; else sudo -n bash "$file"; fi`,
  );
}

/** Joins the parts with line breaks, and adds one at the end. */
export function lines(...parts: string[]): string {
  return `${parts.join("\n")}\n`;
}

export function indent(text: string, by = "  "): string {
  return text
    .trimEnd()
    .split("\n")
    .map((line) => (line === "" ? line : `${by}${line}`))
    .join("\n");
}
