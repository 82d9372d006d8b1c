/** The instructions of a Dockerfile, each with its keyword in upper case. */
export function instructionsOf(dockerfile: string): { readonly keyword: string; readonly text: string }[] {
  const lines = dockerfile.replaceAll(/^[ \t]*#.*\r?\n/gm, "").replaceAll(/[\\`][ \t]*\r?\n/g, "");
  return [...lines.matchAll(/^[ \t]*([a-z]+)[ \t]+(.*)/gim)].map(([, keyword = "", text = ""]) => ({
    keyword: keyword.toUpperCase(),
    text,
  }));
}

/** How a Dockerfile uses a build argument. */
interface ArgUse {
  /** The defaults of its declarations, without empty ones. */
  readonly defaults: readonly string[];
  /** Whether it is the whole image of a FROM. */
  readonly isBaseImage: boolean;
  /** Whether a LABEL refers to it. */
  readonly isLabel: boolean;
}

/** @param name only letters, digits and _ */
export function argUse(dockerfile: string, name: string): ArgUse {
  const instructions = instructionsOf(dockerfile);
  const strings = (desired: string) => instructions.flatMap(({ keyword, text }) => (keyword === desired ? text : []));
  const declaration = new RegExp(`(?:^|\\s)${name}=(\\S*)`, "g");
  const values = strings("ARG").flatMap((text) => [...text.matchAll(declaration)].map(([, value = ""]) => value));
  const fallback = new RegExp(`\\$\\{${name}:?-([^}]*)\\}`, "g");
  const fallbacks = [...dockerfile.matchAll(fallback)].map(([, value = ""]) => value);
  const whole = new RegExp(`^(--\\S+\\s+)*"?\\$(${name}|\\{${name}(:?[-?][^}]*)?\\})"?(\\s|$)`);
  return {
    defaults: [...values, ...fallbacks].map((value) => value.replaceAll(/["']/g, "")).filter((value) => value !== ""),
    isBaseImage: strings("FROM").some((text) => whole.test(text)),
    isLabel: strings("LABEL").some((text) => new RegExp(`\\$\\{?${name}\\b`).test(text)),
  };
}
