import { block, paddedTo } from "../../oci/tar-entries.ts";

/** A file of an archive. */
export interface TarEntry {
  readonly name: string;
  readonly size: number;
  readonly executable?: boolean;
  readonly content: () => AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
}

/** Largest size that fits in the header's twelve-byte octal field. */
const maxBytes = 8 ** 11 - 1;

/**
 * Streams a tar archive (ustar). Times, owners and modes are fixed, so that the archive is reproducible.
 *
 * @throws with the file's name if its content differs from its declared size
 */
export async function* tarOf(entries: Iterable<TarEntry>): AsyncGenerator<Uint8Array> {
  for (const entry of entries) {
    yield header(entry);
    let written = 0;
    for await (const chunk of entry.content()) {
      written += chunk.length;
      if (written > entry.size) break;
      yield chunk;
    }
    if (written !== entry.size)
      throw new Error(
        `${entry.name} has ${written > entry.size ? "more than " : ""}${Math.min(written, entry.size)} bytes, but ${entry.size} were expected`,
      );
    const rest = entry.size % block;
    if (rest > 0) yield Buffer.alloc(block - rest);
  }
  yield Buffer.alloc(2 * block);
}

/** Length of an archive with these files. */
export const tarSize = (entries: readonly Pick<TarEntry, "size">[]) =>
  entries.reduce((sum, { size }) => sum + block + paddedTo(size), 2 * block);

function header({ name, size, executable = false }: TarEntry): Buffer {
  if (Buffer.byteLength(name) > 100)
    throw new Error(`the name ${name} is longer than 100 bytes, the maximum in a tar archive`);
  if (size > maxBytes) throw new Error(`${name} has ${size} bytes, but the maximum in a tar archive is ${maxBytes}`);
  const buffer = Buffer.alloc(block);
  const octal = (value: number, at: number, length: number) =>
    buffer.write(`${value.toString(8).padStart(length - 1, "0")}\0`, at);
  buffer.write(name, 0);
  octal(executable ? 0o755 : 0o644, 100, 8);
  octal(0, 108, 8);
  octal(0, 116, 8);
  octal(size, 124, 12);
  octal(0, 136, 12);
  buffer.write("        ", 148);
  buffer.write("0", 156);
  buffer.write("ustar\x0000", 257);
  octal(
    buffer.reduce((sum, byte) => sum + byte, 0),
    148,
    7,
  );
  return buffer;
}
