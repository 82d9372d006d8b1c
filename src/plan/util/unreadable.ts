/**
 * A string that is not valid YAML or JSON: where the error is, and how to fix it. The parsers' own messages quote the
 * string, which may contain secrets, so this error has its own message, and not the parser's error as its cause.
 */
export class UnreadableText extends Error {
  /** The error with its line and column, without the file's name. */
  readonly fault: string;

  /** @param at offset in the text */
  constructor(what: string, format: "YAML" | "JSON", text: string, at: number, reason: string) {
    const lines = text.slice(0, at).split("\n");
    const fault = `line ${lines.length}, column ${(lines.at(-1) ?? "").length + 1}: ${reason}`;
    super(`${what} is not valid ${format}: ${fault}`);
    this.name = "UnreadableText";
    this.fault = fault;
  }
}

/** The type of a value, for a message that must not show it. */
export function kindOf(value: unknown): string {
  if (value === null || value === undefined) return "empty";
  if (Array.isArray(value)) return "a list";
  if (typeof value === "string") return "a string";
  return typeof value === "object" ? "a mapping" : `a ${typeof value}`;
}

/** kubectl's output, without its quotes from a kubeconfig that it cannot parse. */
export function withoutKubeconfig(output: string): string {
  return output.replace(
    /(error loading config file "[^"]*": )(.*)/g,
    (_, begin: string, reason: string) => begin + reason.replace(/(['"`]).*\1/g, "…"),
  );
}
