import type { FieldChange } from "../../engine/runtime/object-diff.ts";

const hidden = "(not shown)";

/** Names of fields and variables whose literal values are secrets, excluding those that only refer to a secret. */
const secretName =
  /pass(word|wd|phrase)?|[-_]pwd\b|secret|token|(api|private|access|signing|encryption)[-_]?key|credential|authorization/i;
/** A key that is the secret itself, not the name of its location. */
const ownKey = /(api|private|access|secret|signing|encryption)[-_]?key$/i;
const referenceKey = /(name|ref|file|path|dir|namespace|policy|seconds|audience|key|url|uri|type|version)s?$/i;

/** Strings that are secrets wherever they occur. The formats are those of gitleaks' default rules for these vendors. */
const secretForms: readonly RegExp[] = [
  /-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(-----END [A-Z ]*PRIVATE KEY-----|$)/g,
  /AGE-SECRET-KEY-1[A-Z0-9]+/gi,
  /\b(ghp|gho|ghu|ghs|ghr|github_pat|glpat|xox[abpr]|pul|npm)[-_][A-Za-z0-9_-]{10,}/g,
  /\bAKIA[A-Z0-9]{16}\b/g,
  /\beyJ[\w-]{8,}\.[\w-]{8,}\.[\w-]*/g,
  /(?<=:\/\/[^\s/:@]*:)[^\s/@]+(?=@)/g,
  /(?<=\b(?:Bearer|Basic)\s+)[\w.~+/=-]{8,}/gi,
  /\$2[aby]\$\d\d\$[./A-Za-z0-9]{53}/g,
];
/** `password: x` or `token=x` in a string such as a configuration file. */
const assignment =
  /((?:password|passwd|passphrase|pwd|secret|token|(?:api|private|access|secret|signing|encryption)[-_]?key|credentials?)["']?\s*[:=]\s*)(?!["']?unset:)(?:"[^"\n]*"|'[^'\n]*'|[^\s"',]+)/gi;

/** Redacts secrets that a changed field's values may contain, even though its object is not a Secret. */
export function redactChange(change: FieldChange): FieldChange {
  if (change.secret) return change;
  const last = lastName(change.path);
  const secret = isSecretName(last) && (isLiteral(change.from) || isLiteral(change.to));
  return secret ? { ...change, secret } : { ...change, from: redact(change.from), to: redact(change.to) };
}

/** The name that describes a value; for a variable's value, the variable's name. */
function lastName(path: string): string {
  const variable = /\[([^\]]+)\]\.value$/.exec(path);
  return variable?.[1] ?? /([^.[\]"]+)"?\]?$/.exec(path)?.[1] ?? path;
}

function isSecretName(name: string): boolean {
  return secretName.test(name) && !referenceKey.test(name.replace(ownKey, ""));
}

function isLiteral(value: unknown): boolean {
  return typeof value === "string" && value !== "" && !value.startsWith("unset:");
}

function redact(value: unknown): unknown {
  if (typeof value === "string") return redactText(value);
  if (Array.isArray(value)) return value.map(redact);
  if (typeof value !== "object" || value === null) return value;
  const variable = (value as { name?: unknown }).name;
  const named = Object.entries(value).map(([key, item]: [string, unknown]) => {
    const name = key === "value" && typeof variable === "string" ? variable : key;
    return [key, isSecretName(name) && isLiteral(item) ? hidden : redact(item)];
  });
  return Object.fromEntries(named);
}

export function redactText(text: string): string {
  const formless = secretForms.reduce((shown, form) => shown.replace(form, hidden), text);
  return formless.replace(assignment, `$1${hidden}`);
}
