import { createReadStream } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { buffer } from "node:stream/consumers";
import { isHeader, type ReadAt, tarEntries } from "./tar-entries.ts";

/** Position of a file in an archive. */
interface TarPosition {
  readonly offset: number;
  readonly size: number;
}

/** The files of a tar archive, read in place without extracting them. */
export class TarIndex {
  readonly #file: string;
  readonly #positions: ReadonlyMap<string, TarPosition>;

  private constructor(file: string, positions: ReadonlyMap<string, TarPosition>) {
    this.#file = file;
    this.#positions = positions;
  }

  /** @throws if the file is not a tar archive, or is truncated */
  static async open(file: string): Promise<TarIndex> {
    const handle = await open(file);
    try {
      return new TarIndex(file, await readPositions(handle, file));
    } finally {
      await handle.close();
    }
  }

  size(name: string): number | undefined {
    return this.#positions.get(name)?.size;
  }

  stream(name: string): AsyncIterable<Uint8Array> {
    const { offset, size } = this.#position(name);
    return size === 0 ? emptyStream() : createReadStream(this.#file, { start: offset, end: offset + size - 1 });
  }

  async read(name: string): Promise<Buffer> {
    return buffer(this.stream(name));
  }

  #position(name: string): TarPosition {
    const position = this.#positions.get(name);
    if (position === undefined) throw new Error(`${this.#file} has no ${name}; create the archive again`);
    return position;
  }
}

async function* emptyStream(): AsyncGenerator<Uint8Array> {}

async function readPositions(handle: FileHandle, file: string): Promise<Map<string, TarPosition>> {
  const positions = new Map<string, TarPosition>();
  const links: [name: string, target: string][] = [];
  const { size: length } = await handle.stat();
  const read: ReadAt = async (offset, size) => {
    const { buffer: bytes, bytesRead } = await handle.read(Buffer.alloc(size), 0, size, offset);
    return bytes.subarray(0, bytesRead);
  };
  const check = (header: Buffer, end: number) => {
    if (!isHeader(header)) throw new Error(`${file} is not a tar archive; use one of docker save or skopeo`);
    if (end > length) throw new Error(`${file} is truncated; copy it again`);
  };
  for await (const { name, isFile, link, offset, size } of tarEntries(read, check)) {
    if (isFile) positions.set(name, { offset, size });
    if (link !== undefined) links.push([name, link]);
  }
  for (const [name, target] of links) {
    // Docker's archives store a layer that several images share as a link.
    const location = positions.get(target) ?? positions.get(new URL(target, `file:///${name}`).pathname.slice(1));
    if (location !== undefined) positions.set(name, location);
  }
  return positions;
}
