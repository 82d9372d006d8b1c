/** The replacement for a secret. */
export const redacted = "[redacted]";

/** An RE2 expression for the part of a string to redact, and its replacement, in which `$1` is the first group. */
interface SecretText {
  readonly pattern: string;
  readonly replacement: string;
  /** Lower-case strings: every match contains one of them, and most log lines none, which saves most of the collectors' CPU time. */
  readonly contains?: readonly string[];
  /** Log lines that match this too are not secret. */
  readonly unless?: string;
  /** Whether these are card numbers, whose last digit is a checksum. Other numbers of that length stay in log lines. */
  readonly cards?: boolean;
}

const keyEnds =
  "password|passwd|passphrase|secret|token|api[_-]?key|access[_-]?key|private[_-]?key|credentials?|authorization|cookie";
const key = `[a-z0-9_.-]*(?:${keyEnds})`;
const inKeys = ["pass", "secret", "token", "key", "credential", "authorization", "cookie"];
/**
 * An unquoted value ends at a delimiter of a URL, of JSON or of a list; redacting one bracket too many is better than
 * leaving half a password.
 */
const bare = String.raw`[^\s,;&"'\\]`;
const replacement = `$\{1}${redacted}`;

/** Names of attributes whose whole value is a secret. */
export const secretKeys: readonly string[] = [`(?i)(?:^|[._-])(?:${keyEnds})$`];

/**
 * Patterns that are redacted from every string, in this order: the surrounding text that identifies the secret is kept,
 * and JSON stays valid.
 */
export const secretStrings: readonly SecretText[] = [
  // A PEM block in one string, even if its end is cut off; in a block over several log lines, each line of its body is
  // redacted.
  {
    pattern: String.raw`(?s)-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(?:-----END [A-Z ]*PRIVATE KEY-----|$)`,
    replacement: redacted,
    contains: ["-----begin "],
  },
  // A line of a private key, but not a SHA-256 digest.
  { pattern: String.raw`^[A-Za-z0-9+/]{60,76}={0,2}$`, replacement: redacted, unless: "^[0-9a-f]{64}$" },
  {
    pattern: String.raw`\beyJ[A-Za-z0-9_-]{8,}\.[A-Za-z0-9_-]{8,}\.[A-Za-z0-9_-]*`,
    replacement: redacted,
    contains: ["eyj"],
  },
  { pattern: String.raw`(?i)("${key}"\s*:\s*)"(?:[^"\\]|\\.)*"`, replacement: `$\{1}"${redacted}"`, contains: inKeys },
  // JSON inside a JSON string.
  { pattern: String.raw`(?i)(\\"${key}\\"\s*:\s*\\")[^"\\]*`, replacement, contains: inKeys },
  {
    pattern: String.raw`(?i)(\bauthorization["']?\s*[:=]\s*["']?(?:[a-z]+\s+)?)${bare}+`,
    replacement,
    contains: ["authorization"],
  },
  { pattern: String.raw`(?i)(\bbearer\s+)[a-z0-9._~+/=-]{16,}`, replacement, contains: ["bearer"] },
  {
    pattern: String.raw`(?i)(\b[a-z][a-z0-9+.-]*://[^\s/:@"']*:)[^\s/@"']+@`,
    replacement: `${replacement}@`,
    contains: ["://"],
  },
  {
    pattern: String.raw`(?i)(\b${key}\s?=\s?)(?:"[^"]*"|'[^']*'|\\"[^"\\]*\\"|${bare}+)`,
    replacement,
    contains: inKeys,
  },
  {
    pattern: String.raw`(?i)(\b(?:password|passwd|passphrase|pwd)\s?[:=]\s?)${bare}+`,
    replacement,
    contains: ["pass", "pwd"],
  },
  { pattern: String.raw`\b(?:AKIA|ASIA)[0-9A-Z]{16}\b`, replacement: redacted, contains: ["akia", "asia"] },
  {
    pattern: String.raw`\b(?:gh[pousr]_[A-Za-z0-9]{36,}|xox[abprs]-[A-Za-z0-9-]{10,})`,
    replacement: redacted,
    contains: ["ghp_", "gho_", "ghu_", "ghs_", "ghr_", "xox"],
  },
  // Card numbers: four groups of four digits, or American Express' fifteen.
  {
    pattern: String.raw`\b(?:4\d{3}|5[1-5]\d\d|2[2-7]\d\d|6(?:011|5\d\d))(?:[ -]?\d{4}){3}\b|\b3[47]\d\d[ -]?\d{6}[ -]?\d{5}\b`,
    replacement: redacted,
    cards: true,
  },
];

type Context = "log" | "span" | "spanevent" | "resource";

/**
 * Statements of the Collector's transform processor that redact secrets in a context.
 *
 * @param patterns additional regular expressions from `collector.redact`
 */
export function redactionStatements(context: Context, patterns: readonly string[]): string[] {
  const strings: SecretText[] = [...secretStrings, ...patterns.map((pattern) => ({ pattern, replacement: redacted }))];
  const attributes = `${context}.attributes`;
  const inAttributes = [
    // No statement can access strings inside lists and mappings.
    `flatten(${attributes})`,
    ...secretKeys.map((pattern) => `delete_matching_keys(${attributes}, ${quoted(pattern)})`),
    ...strings.map(
      ({ pattern, replacement }) =>
        `replace_all_patterns(${attributes}, "value", ${quoted(pattern)}, ${quoted(replacement)})`,
    ),
  ];
  const inText = (field: string) =>
    strings.map(({ pattern, replacement }) => `replace_pattern(${field}, ${quoted(pattern)}, ${quoted(replacement)})`);
  if (context === "span") return [...inText("span.name"), ...inText("span.status.message"), ...inAttributes];
  if (context !== "log") return inAttributes;
  return [
    `set(log.body, String(log.body)) where log.body != nil and not IsString(log.body)`,
    `set(${lower}, ToLowerCase(log.body)) where log.body != nil`,
    ...strings.flatMap(inBody),
    ...inAttributes,
  ];
}

const lower = `log.cache["lower"]`;

/** Statements that redact one kind of secret from a log line. */
function inBody({ pattern, replacement, contains, unless, cards = false }: SecretText): string[] {
  const replace = `replace_pattern(log.body, ${quoted(pattern)}, ${quoted(replacement)})`;
  if (cards) {
    const [first, rest] = [`log.cache["card"]`, `log.cache["rest"]`];
    return [
      `merge_maps(log.cache, ExtractPatterns(log.body, ${quoted(`(?P<card>${pattern})(?P<rest>(?s:.*))`)}), "upsert")`,
      `replace_pattern(${first}, "[ -]", "") where ${first} != nil`,
      // The checksum of one number can be verified; of several, all are redacted.
      `${replace} where ${first} != nil and (IsValidLuhn(${first}) or IsMatch(${rest}, ${quoted(pattern)}))`,
    ];
  }
  const conditions = [
    ...(contains
      ? [`${lower} != nil`, `(${contains.map((item) => `Index(${lower}, "${item}") >= 0`).join(" or ")})`]
      : []),
    ...(unless === undefined ? [] : [`not IsMatch(log.body, ${quoted(unless)})`]),
  ];
  return [conditions.length === 0 ? replace : `${replace} where ${conditions.join(" and ")}`];
}

/** Escapes a string for the Collector's configuration, in which `$` starts a variable. */
export function literal(text: string): string {
  return text.replaceAll("$", "$$$$");
}

/** Quotes a string for a statement of the Collector's configuration. */
export function quoted(text: string): string {
  return `"${literal(text)
    .replaceAll("\\", String.raw`\\`)
    .replaceAll('"', String.raw`\"`)}"`;
}
