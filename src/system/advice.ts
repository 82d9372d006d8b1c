/*
 * Advice is a message about a setting that is valid, and endangers no data. A deployment prints it only if the last release did not have it.
 * Messages travel as plain lines, also through Pulumi's log, so their authors register them here. All other lines are always printed.
 */

const registered = new Set<string>();

/** Registers a line as advice, and returns it. */
export function asAdvice(line: string): string {
  registered.add(line);
  return line;
}

export const isAdvice = (line: string): boolean => registered.has(line);
