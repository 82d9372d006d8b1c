/** What only a test server causes: its private address, and in CI its older Kubernetes. */
const ofTestServer = [/cannot reach the private address/];

/** The warnings and the advice in a command's output. */
export const warningsIn = (output: string): string[] =>
  output
    .split("\n")
    .filter((line) => /^\s*(warning|advisory):|unchanged warning/.test(line))
    .filter((line) => !ofTestServer.some((pattern) => pattern.test(line)));
