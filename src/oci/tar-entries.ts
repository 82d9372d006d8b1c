/** Tar archives consist of blocks of this size. */
export const block = 512;

/** Size of a file's content in an archive, which ends with a complete block. */
export const paddedTo = (size: number): number => Math.ceil(size / block) * block;

export const isHeader = (header: Buffer): boolean => header.toString("latin1", 257, 262) === "ustar";

/** The bytes of an archive at a position; fewer at its end. Positions only increase. */
export type ReadAt = (offset: number, length: number) => Promise<Buffer>;

/** An entry of an archive, and the position of its content. */
export interface ArchivedFile {
  /** Without `./` at the start, which some tools add. */
  readonly name: string;
  readonly isFile: boolean;
  /** Target of a link. */
  readonly link: string | undefined;
  readonly offset: number;
  readonly size: number;
}

/** Larger contents are not read into memory. */
const maxBytes = 4 * 1024 * 1024;

/**
 * The entries of a tar archive.
 *
 * @param check sees each header first, and throws to reject the archive
 * @see POSIX.1-2017, pax, "ustar Interchange Format"
 */
export async function* tarEntries(
  read: ReadAt,
  check?: (header: Buffer, end: number) => void,
): AsyncGenerator<ArchivedFile> {
  let next: NextFile = {};
  for (let at = 0; ;) {
    const header = await read(at, block);
    if (header.length < block || header.every((byte) => byte === 0)) return;
    const type = textIn(header, 156, 1);
    // The map of a sparse file of GNU tar can continue in further blocks, which its size does not include.
    for (let hasMore = type === "S" && header[482] === 1; hasMore;)
      hasMore = (await read((at += block), block))[504] === 1;
    const [offset, size] = [at + block, next.size ?? sizeIn(header)];
    check?.(header, offset + size);
    if (Number.isNaN(size)) return;
    at = offset + paddedTo(size);
    if (type === "x" || type === "L") {
      const content = size > maxBytes ? "" : (await read(offset, size)).toString();
      next = type === "x" ? extended(content) : { path: content.replace(/\0.*$/s, "") };
      continue;
    }
    const name = (next.path ?? nameIn(header)).replace(/^\.\//, "");
    const link = type === "1" || type === "2" ? textIn(header, 157, 100) : undefined;
    next = {};
    yield { name, isFile: type === "0" || type === "", link, offset, size };
  }
}

/** Fields of an extended header, or GNU's long name, which apply to the next file. */
interface NextFile {
  readonly path?: string | undefined;
  readonly size?: number | undefined;
}

/** Reads an extended header: lines like `27 path=a/long/name`. */
function extended(content: string): NextFile {
  const of = (key: string) => new RegExp(`^\\d+ ${key}=(.*)$`, "m").exec(content)?.[1];
  const size = of("size");
  return { path: of("path"), size: size === undefined ? undefined : Number(size) };
}

const textIn = (header: Buffer, at: number, length: number) =>
  header.toString("utf8", at, at + length).replace(/\0.*$/s, "");

function nameIn(header: Buffer): string {
  const directory = textIn(header, 345, 155);
  return directory === "" ? textIn(header, 0, 100) : `${directory}/${textIn(header, 0, 100)}`;
}

/** Octal digits, or for 8 GiB and more a binary number, marked by its first bit. */
function sizeIn(header: Buffer): number {
  if ((header[124] ?? 0) >= 0x80) return Number(header.readBigUInt64BE(128));
  return parseInt(textIn(header, 124, 12).trim() || "0", 8);
}

/**
 * The given files of a tar archive that is only available as a stream. Reads no further than the last of them.
 *
 * @param names paths without a leading slash
 * @throws if the stream is not a tar archive
 */
export async function filesInTar(
  chunks: AsyncIterable<Uint8Array>,
  names: readonly string[],
): Promise<Map<string, string>> {
  const found = new Map<string, string>();
  const source = chunks[Symbol.asyncIterator]();
  const read = readerOf(source);
  const check = (header: Buffer) => {
    if (!isHeader(header)) throw new Error("a layer of the image is not a tar archive; push the image again");
  };
  try {
    for await (const { name, isFile, offset, size } of tarEntries(read, check)) {
      if (!isFile || !names.includes(name) || size > maxBytes) continue;
      const content = await read(offset, paddedTo(size));
      found.set(name, content.length < paddedTo(size) ? "" : content.toString("utf8", 0, size));
      if (found.size === names.length) break;
    }
    return found;
  } finally {
    await source.return?.();
  }
}

/** Reads a stream, and drops the bytes before each position. */
export function readerOf(source: AsyncIterator<Uint8Array>): ReadAt {
  let chunk: Uint8Array = new Uint8Array();
  let start = 0;
  return async (offset, length) => {
    const parts: Uint8Array[] = [];
    for (;;) {
      if (start + chunk.length > offset)
        parts.push(chunk.subarray(Math.max(0, offset - start), offset + length - start));
      const next = start + chunk.length < offset + length ? await source.next() : undefined;
      if (next === undefined || next.done === true) return Buffer.concat(parts);
      start += chunk.length;
      chunk = next.value;
    }
  };
}
