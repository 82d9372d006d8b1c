/** Features of JavaScript's regular expressions that RE2 does not support. */
const notInRe2: readonly (readonly [RegExp, string])[] = [
  [/\(\?(?:=|!|<=|<!)/, "has a lookaround, which RE2 does not support; match the surrounding text too"],
  [/\\(?:[1-9]|k<)/, "has a backreference, which RE2 does not support; repeat the group"],
  [/\(\?>|[*+?}]\+/, "has an atomic group or a possessive quantifier, which RE2 does not support; remove it"],
  [
    /\{(?:\d+,)?(?!1000\b)[1-9]\d{3,}(?:,\d*)?\}/,
    "repeats more than 1000 times, the maximum of RE2; reduce the repetitions",
  ],
];

/** The error in an RE2 expression, if any, as far as another engine can detect it. */
export function re2Error(pattern: string): string | undefined {
  const signs = pattern.replaceAll(/\\[^1-9k]/g, "_").replaceAll(/\[\^?\]?(?:\[:\^?[a-z]+:\]|[^\]])*\]/g, "_");
  const foreign = notInRe2.find(([expression]) => expression.test(signs));
  if (foreign !== undefined) return foreign[1];
  try {
    inJavaScript(pattern);
    return undefined;
  } catch (error) {
    const reason = error instanceof Error ? error.message.replace(/^.*: /, "") : String(error);
    return `is not a valid regular expression (${reason.toLowerCase()}); fix it`;
  }
}

/**
 * Whether it matches the empty string: in a label matcher that is a missing label; in a search it matches everywhere.
 */
export function matchesEmpty(pattern: string): boolean {
  return re2Error(pattern) === undefined && inJavaScript(pattern).test("");
}

/** The closest JavaScript equivalent: named groups and anchors have another syntax, and flags do not matter here. */
export function inJavaScript(pattern: string): RegExp {
  return new RegExp(
    pattern
      .replaceAll(/\(\?[imsU]*(?:-[imsU]+)?\)/g, "")
      .replaceAll(/\(\?[imsU]*(?:-[imsU]+)?:/g, "(?:")
      .replaceAll("(?P<", "(?<")
      .replaceAll(/\\[Az]/g, (end) => (end === String.raw`\A` ? "^" : "$"))
      .replaceAll(/\[:\^?[a-z]+:\]/g, "a-z"),
  );
}
