/** Fields that come first in a manifest; the rest keeps its order. */
const leading = ["apiVersion", "kind", "metadata"];
const plain = /^[A-Za-z/][A-Za-z0-9_./-]*$/;
/** Words that some YAML parser reads as a boolean, a number or null. */
const reserved = /^(?:y|n|yes|no|on|off|true|false|null|nan|inf|e[\d_.]*)$/i;
/** Characters that JSON allows in a string, but that kubectl's YAML parser rejects or reads as a line break. */
const unprintable = /[\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff]/g;

/**
 * Serializes an object as YAML that all YAML versions parse the same way. A custom serializer, because this dominates a render of thousands
 * of objects, and manifests need little of the language.
 */
export function toManifest(object: Readonly<Record<string, unknown>>): string {
  const rest = Object.keys(object).filter((key) => !leading.includes(key));
  const ordered = [...leading.filter((key) => key in object), ...rest].map((key) => [key, object[key]] as const);
  return mapping(ordered, "");
}

function mapping(entries: readonly (readonly [string, unknown])[], indent: string): string {
  return entries.map(([key, value]) => `${indent}${scalar(key)}:${nested(value, indent)}`).join("");
}

/** What follows `key:` or `-`, with its line break. */
function nested(value: unknown, indent: string): string {
  if (Array.isArray(value)) {
    if (value.length === 0) return " []\n";
    return `\n${value.map((item) => `${indent}  -${element(item, `${indent}  `)}`).join("")}`;
  }
  if (typeof value === "object" && value !== null) {
    const entries = Object.entries(value);
    return entries.length === 0 ? " {}\n" : `\n${mapping(entries, `${indent}  `)}`;
  }
  if (typeof value === "string" && fitsBlock(value)) return block(value, indent);
  return ` ${scalar(value)}\n`;
}

/** A map in a list starts on the same line as the dash. */
function element(item: unknown, indent: string): string {
  const isMap = typeof item === "object" && item !== null && !Array.isArray(item) && Object.keys(item).length > 0;
  return isMap ? ` ${mapping(Object.entries(item), `${indent}  `).slice(indent.length + 2)}` : nested(item, indent);
}

function scalar(value: unknown): string {
  if (typeof value !== "string") return JSON.stringify(value);
  if (plain.test(value) && !reserved.test(value)) return value;
  // Half of a surrogate pair becomes U+FFFD, as in the JSON that `up` sends.
  const quoted = JSON.stringify(value.toWellFormed());
  return quoted.replace(unprintable, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

/** Whether a multi-line string can be a YAML block: no line may change its indentation or lose trailing spaces. */
function fitsBlock(text: string): boolean {
  return text.includes("\n") && !/^[ \n]|[^\S\n](?:\n|$)|[^\n\x20-\x7e\u00a0-\u2027\u202a-\ud7ff]|\n\n$/.test(text);
}

function block(text: string, indent: string): string {
  const ends = text.endsWith("\n");
  const lines = (ends ? text.slice(0, -1) : text).split("\n");
  return ` ${ends ? "|" : "|-"}\n${lines.map((line) => (line === "" ? "\n" : `${indent}  ${line}\n`)).join("")}`;
}
