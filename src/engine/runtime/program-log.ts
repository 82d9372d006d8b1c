/** Prefix that the Pulumi SDK adds to messages of `pulumi.log` without an engine. */
const mark = /^(info|warning|error): \[runtime\] /;
const shown = { info: "", warning: "warning: ", error: "error: " } as const;

/**
 * Redirects a program's output (of `pulumi.log` or `console`) to `log`, so that it appears with the command's own
 * messages, and returns a function that stops it.
 */
export function captureProgramOutput(log: (line: string) => void): () => void {
  const { log: output, info, warn, error } = console;
  let passing = false;
  const hear = (...args: unknown[]) => {
    // Console output of `log` itself is not the program's.
    if (passing) return output(...args);
    passing = true;
    try {
      log(
        args
          .map(String)
          .join(" ")
          .replace(mark, (_, severity: keyof typeof shown) => shown[severity]),
      );
    } finally {
      passing = false;
    }
  };
  Object.assign(console, { log: hear, info: hear, warn: hear, error: hear });
  return () => void Object.assign(console, { log: output, info, warn, error });
}
