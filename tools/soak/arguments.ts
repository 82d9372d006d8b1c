export interface SoakArguments {
  /** Groups and files. */
  readonly names: string[];
  readonly vitest: string[];
  since?: string;
  list?: boolean;
  restart?: boolean;
  /** Both are for the fixture that a failed journey has left. */
  continue?: boolean;
  remove?: boolean;
}

const switches = ["list", "restart", "continue", "remove"] as const;

/** From the first unknown option on, arguments are vitest's, except for paths in test/soak. */
export function readArguments(argv: readonly string[]): SoakArguments {
  // Otherwise `npm run test:soak --list` would run every group.
  for (const option of ["since", ...switches])
    if (process.env[`npm_config_${option}`] !== undefined)
      throw new Error(`npm interpreted --${option} itself; put -- before it: npm run test:soak -- --${option}`);
  const read: SoakArguments = { names: [], vitest: [] };
  const words = argv.values();
  for (const word of words) {
    const option = switches.find((name) => word === `--${name}`);
    if (option !== undefined) read[option] = true;
    else if (word === "--since") read.since = words.next().value ?? "";
    else if (word.startsWith("--since=")) read.since = word.slice("--since=".length);
    else if (word.startsWith("-") || (read.vitest.length > 0 && !word.includes("test/soak"))) read.vitest.push(word);
    else read.names.push(word);
  }
  if (read.vitest.length > 0 && read.names.length === 0)
    throw new Error(
      `${read.vitest[0]} is none of --since, --list, --restart, --continue and --remove; if it is an option of vitest, name a group or a file before it`,
    );
  if ((read.continue === true || read.remove === true) && argv.length > 1)
    throw new Error("--continue and --remove are for the journey that has failed last, so give each of them alone");
  return read;
}
