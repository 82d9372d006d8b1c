import { WriteStream } from "node:tty";
import { styleText } from "node:util";

let isStdoutData = false;

/** Keeps standard output for one document: messages, prompts and the output of other programs go to standard error until it is disposed. */
export function reserveStdout(): Disposable {
  isStdoutData = true;
  return { [Symbol.dispose]: () => void (isStdoutData = false) };
}

/** The stream for people. */
export const messageStream = (): NodeJS.WriteStream & { readonly fd: number } =>
  isStdoutData ? process.stderr : process.stdout;

type Style = Parameters<typeof styleText>[0];

/** Colours a string if its stream is a terminal. NO_COLOR turns that off, and FORCE_COLOR on. */
export function paint(style: Style, text: string, stream: NodeJS.WriteStream = messageStream()): string {
  const hasColours =
    (stream.isTTY || "FORCE_COLOR" in process.env) && WriteStream.prototype.getColorDepth.call(stream) > 1;
  return hasColours ? styleText(style, text, { validateStream: false }) : text;
}

const signStyles: Readonly<Record<string, Style>> = { "+": "green", "~": "yellow", "-": "red", "±": "red" };

/** Colours a line about a change by the sign that it starts with. */
export function paintChange(line: string): string {
  const style = signStyles[line.charAt(0)];
  return style === undefined ? line : paint(style, line);
}
