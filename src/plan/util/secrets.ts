/** Typical names of secrets. The name of a file or an object can be in plain text. */
export const secretName =
  /(password|passwd|passphrase|(^|[_-])(pwd|secret|token|credentials?|(api|private|access|secret|signing|encryption)[_-]?key))$/i;

/** Patterns that are secrets under any key. Values are never shown. */
const secretShapes: readonly (readonly [what: string, shape: RegExp])[] = [
  ["a private key", /-----BEGIN ([A-Z]+ )*PRIVATE KEY-----/],
  ["a private key of age", /\bAGE-SECRET-KEY-1[A-Z0-9]{20,}/],
  ["an access key of AWS", /\b(AKIA|ASIA)[A-Z0-9]{16}\b/],
  ["a token of GitHub", /\bgh[pousr]_[A-Za-z0-9]{36,}\b/],
  ["a token of Slack", /\bxox[abprs]-[A-Za-z0-9-]{10,}/],
  ["a token of an account", /\beyJ[A-Za-z0-9_-]{10,}\.eyJ[A-Za-z0-9_-]{10,}\.[A-Za-z0-9_-]{10,}/],
  ["a password in a URL", /\b[a-z][a-z0-9+.-]*:\/\/[^\s/:@"'`${}<>]+:[^\s/:@"'`${}<>]+@[A-Za-z0-9.-]+/],
];

/** The kind of secret in a string; undefined if no known pattern matches. */
export function secretIn(text: string): string | undefined {
  return secretShapes.find(([, shape]) => shape.test(text))?.[0];
}

/** Shorter lines of a string, such as a bracket, are in most files. */
const minLine = 6;

/** Encodings of a secret inside other strings: a file's lines, JSON, a URL, and common encodings of processes. */
export function secretForms(text: string): string[] {
  const lines = text.split("\n").filter((line, _, all) => all.length > 1 && line.trim().length >= minLine);
  return [
    ...[text, ...lines.map((line) => line.trim())],
    ...[JSON.stringify(text).slice(1, -1), encodeURIComponent(text), Buffer.from(text).toString("base64")],
  ];
}

/**
 * Escapes a variable or an argument of a container. Kubernetes expands `$(NAME)`, converts `$$` to `$`, and corrupts a non-ASCII
 * character after `$`; any other `$` stays as it is.
 */
export function withoutExpansion(text: string): string {
  return text.replace(/\$(?=[$(]|\P{ASCII})/gu, () => "$$");
}
