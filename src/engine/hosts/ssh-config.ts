import dns from "node:dns/promises";
import { readdirSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { fromHome } from "../../config/home-path.ts";
import { attempt } from "../../plan/util/index.ts";

/** The lines of the user's SSH configuration and of the files that it includes, as a keyword in lower case and its arguments. */
export function sshConfigLines(file = join(homedir(), ".ssh/config"), seen = new Set<string>()): string[][] {
  if (seen.has(file)) return [];
  seen.add(file);
  return (attempt(() => readFileSync(file, "utf8")) ?? "").split("\n").flatMap((line) => {
    const words = line.replace(/(^|\s)#.*/, "").match(/"[^"]*"|[^\s=]+/g) ?? [];
    const [keyword = "", ...values] = words.map((word) => word.replaceAll('"', ""));
    if (keyword.toLowerCase() !== "include") return [[keyword.toLowerCase(), ...values]];
    const files = values.flatMap((pattern) => expand(resolve(homedir(), ".ssh", fromHome(pattern))));
    return files.flatMap((included) => sshConfigLines(included, seen));
  });
}

/** The paths that match a pattern with `*` and `?`. */
function expand(pattern: string): string[] {
  if (!/[*?]/.test(pattern)) return [pattern];
  const source = basename(pattern)
    .replace(/[^\w*?]/g, "\\$&")
    .replaceAll("?", ".")
    .replaceAll("*", ".*");
  return expand(dirname(pattern)).flatMap((directory) =>
    (attempt(() => readdirSync(directory)) ?? [])
      .filter((name) => new RegExp(`^${source}$`).test(name))
      .map((name) => join(directory, name)),
  );
}

/** A `Host` of the user's SSH configuration, with its `HostName`. */
export interface SshAlias {
  readonly alias: string;
  readonly hostName: string;
}

/** The user's aliases for a machine. Names are only resolved if no entry has the address itself. */
export async function aliasesOf(host: string): Promise<SshAlias[]> {
  const blocks: { readonly alias: string | undefined; hostName?: string }[] = [];
  for (const [keyword, ...values] of sshConfigLines()) {
    const block = blocks.at(-1);
    if (keyword === "host") blocks.push({ alias: values.find((name) => !/[*?!]/.test(name)) });
    else if (keyword === "match") blocks.push({ alias: undefined });
    else if (keyword === "hostname" && block !== undefined) block.hostName ??= values[0] ?? "%h";
  }
  const all = blocks.flatMap(({ alias, hostName = "%h" }) =>
    alias === undefined ? [] : { alias, hostName: hostName.replaceAll("%h", alias) },
  );
  const literal = all.filter(({ hostName }) => hostName === host);
  if (literal.length > 0) return literal;
  const found = await Promise.all(all.map(({ hostName }) => dns.lookup(hostName, { all: true }).catch(() => [])));
  return all.filter((_, index) => found[index]?.some(({ address }) => address === host));
}
