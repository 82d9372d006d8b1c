/** Only a test server has a private address. */
const ofTestServer = /cannot reach the private address/;

/** The warnings and the advice in a command's output. */
export const warningsIn = (output: string): string[] =>
  output
    .split("\n")
    .filter((line) => /^\s*(warning|advisory):|unchanged warning/.test(line))
    .filter((line) => !ofTestServer.test(line));
