import { UnreadableText } from "./unreadable.ts";

/**
 * Parses JSON.
 *
 * @param what the file's name or the origin of the string, for messages
 * @throws UnreadableText, which shows nothing of the string
 */
export function parseJson(text: string, what: string): unknown {
  try {
    return JSON.parse(text) as unknown;
  } catch {
    const { at, reason } = firstError(text);
    throw new UnreadableText(what, "JSON", text, at, reason);
  }
}

const space = /[ \t\r\n]*/y;
const token =
  /[{}[\],:]|"(?:[^"\\\u0000-\u001f]|\\(?:["\\/bfnrt]|u[\dA-Fa-f]{4}))*"|(?:-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null)(?![\w.+-])/y;

const reasons = {
  value: "expected a value; strings need double quotes, and there is no comma before a closing bracket",
  key: "expected a key in double quotes, and no comma before a closing bracket",
  colon: "expected a colon",
  next: "expected a comma or a closing bracket",
  end: "expected the end of the file",
};

/** Finds the first JSON syntax error. JSON.parse reports the position only for some errors. */
function firstError(text: string): { at: number; reason: string } {
  const open: string[] = [];
  let expected: keyof typeof reasons = "value";
  for (let at = 0, before = ""; ;) {
    space.lastIndex = at;
    at += space.exec(text)?.[0].length ?? 0;
    if (at >= text.length) return { at, reason: "unexpected end of the file" };
    if (text.startsWith("\uFEFF")) return { at, reason: "the file starts with a byte-order mark; save it without one" };
    token.lastIndex = at;
    const found = token.exec(text)?.[0] ?? "";
    const closes = open.at(-1) === found && (expected === "next" || before === "{" || before === "[");
    if (found === "" && text.charAt(at) === '"')
      return {
        at,
        reason: "the string that starts here has no closing quote, or contains a line break or an invalid escape",
      };
    if (!closes && !fits(found, expected)) return { at, reason: reasons[expected] };
    if (closes) open.pop();
    if (found === "{" || found === "[") open.push(found === "{" ? "}" : "]");
    expected = following(found, expected, open.at(-1));
    before = found;
    at += found.length;
  }
}

function fits(found: string, expected: keyof typeof reasons): boolean {
  if (expected === "value") return found !== "" && !"]},:".includes(found);
  if (expected === "key") return found.startsWith('"');
  return (expected === "colon" && found === ":") || (expected === "next" && found === ",");
}

function following(found: string, expected: keyof typeof reasons, closing: string | undefined): keyof typeof reasons {
  if (found === "{") return "key";
  if (found === "[" || found === ":") return "value";
  if (found === ",") return closing === "}" ? "key" : "value";
  if (expected === "key") return "colon";
  return closing === undefined ? "end" : "next";
}
