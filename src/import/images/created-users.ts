import { basename } from "node:path/posix";
import { parseArgs } from "node:util";
import type { UserFiles } from "../../oci/image-config.ts";
import { wordsOf } from "../compose/words.ts";

const type = "string";
/** Options with a value, of the programs of shadow-utils, Debian and BusyBox. */
const options = {
  uid: { type, short: "u" },
  gid: { type, short: "g" },
  groups: { type, short: "G" },
  "home-dir": { type, short: "d" },
  home: { type, short: "h" },
  shell: { type, short: "s" },
  comment: { type, short: "c" },
  password: { type, short: "p" },
  key: { type, short: "K" },
  gecos: { type },
  ingroup: { type },
} as const;

/**
 * The users and groups of an image after its scripts have run.
 *
 * @returns in `assumed`, the users that have the ID that their program usually chooses, as the script sets none
 */
export function createdUsers(
  scripts: readonly string[],
  base: UserFiles,
): { readonly files: UserFiles; readonly assumed: readonly string[] } {
  const rowsOf = (text = "") => text.split("\n").flatMap((line) => (line === "" ? [] : [line.split(":")]));
  const [users, groups] = [rowsOf(base.passwd), rowsOf(base.group)];
  const assumed: string[] = [];
  for (const command of scripts.flatMap((script) => script.split(/&&|\|\||[;()\n]|\s\d?>\S*/))) {
    const words = wordsOf(command) ?? [];
    const at = words.findIndex((word) => /^((user|group)(add|mod)|add(user|group))$/.test(basename(word)));
    if (at === -1 || !words.slice(0, at).every((word) => /^(then|else|do|sudo|\{)$/.test(word))) continue;
    const program = basename(words[at] ?? "");
    const { values, positionals } = parseArgs({ args: words.slice(at + 1), options, strict: false });
    const [name = ""] = positionals;
    const [rows, written] = program.includes("group") ? [groups, values.gid] : [users, values.uid];
    const isGiven = /^\d+$/.test(String(written));
    const existing = rows.find(([other]) => other === name);
    if (!isGiven && (existing !== undefined || program.endsWith("mod"))) continue;
    const isSystem = ["system", "r", "S"].some((flag) => flag in values);
    const [first, step] = !isSystem ? [1000, 1] : program.startsWith("add") ? [100, 1] : [999, -1];
    const id = isGiven ? String(written) : freeId(rows, first, step);
    const group = String(values.ingroup ?? values.gid ?? (program === "adduser" ? values.groups : undefined));
    const groupId = /^\d+$/.test(group) ? group : groups.find(([other]) => other === group)?.[2];
    // The first row of a name counts.
    rows.unshift([name, "x", id, groupId ?? existing?.[3] ?? id]);
    if (rows === users && !isGiven) assumed.push(name);
  }
  const textOf = (rows: string[][]) => rows.map((row) => row.join(":")).join("\n") || undefined;
  return { files: { passwd: textOf(users), group: textOf(groups) }, assumed };
}

function freeId(rows: readonly string[][], id: number, step: number): string {
  return rows.some((row) => row[2] === String(id)) ? freeId(rows, id + step, step) : String(id);
}
