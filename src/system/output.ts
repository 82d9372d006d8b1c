import { messageStream, paint } from "./terminal.ts";

export type Log = (line: string) => void;

function print(stream: NodeJS.WriteStream, line: string): void {
  const painted = line.replace(/^(warning|advisory|error):/, (label) =>
    paint(label === "error:" ? "red" : "yellow", label, stream),
  );
  stream.write(`${painted}\n`);
}

export const printLine: Log = (line) => print(messageStream(), line);
/** For messages next to machine-readable output. */
export const printToStderr: Log = (line) => print(process.stderr, line);

/** The one document of `--json`. */
export function printJson(document: unknown): void {
  process.stdout.write(`${JSON.stringify(document, null, 2)}\n`);
}

/** Formats stack outputs for users: `urls.app  http://localhost:9376`. */
export function outputLines(outputs: Readonly<Record<string, unknown>>): string[] {
  const lines: [string, string][] = [];
  const walk = (path: string, value: unknown) => {
    if (value === null) return;
    if (typeof value !== "object")
      return void lines.push([path, typeof value === "string" ? value : JSON.stringify(value)]);
    if (Array.isArray(value) && value.every((item) => typeof item !== "object")) {
      if (value.length > 0) lines.push([path, value.join(", ")]);
      return;
    }
    for (const [key, item] of Object.entries(value)) walk(`${path}.${key}`, item);
  };
  for (const [key, value] of Object.entries(outputs)) walk(key, value);
  const width = Math.max(0, ...lines.map(([path]) => path.length));
  return lines.map(([path, value]) => `${path.padEnd(width)}  ${value}`);
}

/** The lines that a first pass has printed, so that a second one need not repeat them. */
export class PrintedLines {
  readonly #lines = new Set<string>();

  /** The log of the first pass. */
  remember(log: Log): Log {
    return (line) => {
      this.#lines.add(line);
      log(line);
    };
  }

  /** The log of the second pass. */
  withoutRepeats(log: Log): Log {
    return (line) => void (this.#lines.has(line) || log(line));
  }
}
