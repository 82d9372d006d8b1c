/** Bytes that cannot be decoded without losing characters. */
export class UnreadableBytes extends Error {
  /** The error, without the file's name. */
  readonly fault: string;

  constructor(what: string, fault: string) {
    super(`${what} ${fault}`);
    this.name = "UnreadableBytes";
    this.fault = fault;
  }
}

/**
 * Decodes a file that users write, in any Unicode encoding, without its byte-order mark.
 *
 * @param what the file's name, for messages
 * @throws UnreadableBytes with the line that is invalid, as characters would be lost
 */
export function decodeText(bytes: Uint8Array, what: string): string {
  const [first, second] = bytes;
  const wide =
    first === 0xff && second === 0xfe ? "utf-16le" : first === 0xfe && second === 0xff ? "utf-16be" : undefined;
  let text: string;
  try {
    text = new TextDecoder(wide ?? "utf-8", { fatal: true }).decode(bytes);
  } catch {
    throw new UnreadableBytes(what, `is not valid UTF-8 from line ${firstBadLine(bytes)} on; save it as UTF-8`);
  }
  if (text.includes("\0"))
    throw new UnreadableBytes(what, "contains null bytes, as in UTF-16 or binary files; save it as UTF-8");
  return text;
}

function firstBadLine(bytes: Uint8Array): number {
  const lossy = new TextDecoder("utf-8").decode(bytes);
  return lossy.slice(0, lossy.indexOf("\uFFFD")).split("\n").length;
}
