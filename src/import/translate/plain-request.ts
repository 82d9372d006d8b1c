import { wordsOf } from "../compose/words.ts";

/** A request that the kubelet can send itself: a GET without additional headers that succeeds with a status below 400. */
export interface PlainRequest {
  readonly path: string;
  readonly port: number;
  readonly scheme: "http" | "https";
}

/** Options that change neither the request nor its result, and whether they have a value. */
const options: Readonly<Record<"curl" | "wget", Readonly<Record<string, boolean>>>> = {
  curl: {
    "--compressed": false,
    "--connect-timeout": true,
    "--fail": false,
    "--fail-with-body": false,
    "--insecure": false,
    "--location": false,
    "--max-time": true,
    "--no-progress-meter": false,
    "--output": true,
    "--retry": true,
    "--retry-connrefused": false,
    "--retry-delay": true,
    "--retry-max-time": true,
    "--show-error": false,
    "--silent": false,
    "--verbose": false,
    "-4": false,
    "-6": false,
    "-L": false,
    "-S": false,
    "-f": false,
    "-k": false,
    "-m": true,
    "-o": true,
    "-s": false,
    "-v": false,
  },
  wget: {
    "--no-check-certificate": false,
    "--no-verbose": false,
    "--output-document": true,
    "--quiet": false,
    "--server-response": false,
    "--spider": false,
    "--timeout": true,
    "--tries": true,
    "-O": true,
    "-S": false,
    "-T": true,
    "-nv": false,
    "-q": false,
    "-t": true,
  },
};
const failing = ["-f", "--fail", "--fail-with-body"];

/** The request of a health check; undefined if the check does anything else. */
export function plainRequest(command: readonly string[]): PlainRequest | undefined {
  const [program, option, script = ""] = command;
  const isScript = /(^|\/)(ba|da|a)?sh$/.test(program ?? "") && option === "-c" && command.length === 3;
  const words = isScript ? wordsOfScript(script) : command;
  const [client = "", ...rest] = words ?? [];
  const kind = client.split("/").at(-1);
  if (kind !== "curl" && kind !== "wget") return undefined;
  const used: string[] = [];
  const urls: string[] = [];
  for (let index = 0; index < rest.length; index++) {
    const word = rest[index] ?? "";
    if (!word.startsWith("-")) {
      urls.push(word);
      continue;
    }
    const [name = "", value] = word.startsWith("--") ? word.split("=") : [word];
    const known = options[kind];
    // `-fsS`, `-qO-`, `-T5`
    const flags = Object.hasOwn(known, name) ? [name] : flagsOf(name, known);
    if (flags === undefined) return undefined;
    used.push(...flags);
    const hasValue = known[flags.at(-1) ?? ""] === true;
    if (hasValue && value === undefined && name.endsWith(flags.at(-1)?.slice(-1) ?? "")) index++;
  }
  if (urls.length !== 1 || (kind === "curl" && !used.some((item) => failing.includes(item)))) return undefined;
  return requestTo(urls[0] ?? "");
}

/** Short options in one word; undefined if one of them is unknown. */
function flagsOf(word: string, known: Readonly<Record<string, boolean>>): string[] | undefined {
  if (word.startsWith("--")) return undefined;
  const flags: string[] = [];
  for (const letter of word.slice(1)) {
    const flag = `-${letter}`;
    if (!Object.hasOwn(known, flag)) return undefined;
    flags.push(flag);
    // The rest is its value.
    if (known[flag] === true) break;
  }
  return flags;
}

/** Arguments of a script that only runs one program; undefined for any other. */
function wordsOfScript(script: string): string[] | undefined {
  const text = script
    .trim()
    .replace(/\s*\|\|\s*(exit(\s+\d+)?|false)\s*;?$/, "")
    .replace(/\s*(\d|&)?>\s*(\/dev\/null|&\d)/g, "");
  const unquoted = text.replace(/'[^']*'|"[^"$`]*"/g, "");
  return /[|;&<>$`(){}\n]/.test(unquoted) ? undefined : wordsOf(text);
}

/** A path with the token of a secret needs a command, which can expand a variable. */
const localUrl = /^(?:(https?):\/\/)?(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1?\])(?::(\d+))?(\/[^\s\u0003]*)?$/;

function requestTo(url: string): PlainRequest | undefined {
  const found = localUrl.exec(url);
  if (found === null) return undefined;
  const [, scheme, port, path = "/"] = found;
  if (scheme === "https") return { scheme, port: Number(port ?? 443), path };
  return { scheme: "http", port: Number(port ?? 80), path };
}
