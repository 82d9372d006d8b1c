import { createReadStream } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { buffer } from "node:stream/consumers";
import { block, extended, isHeader, linkIn, nameIn, type NextFile, paddedTo, sizeIn, typeIn } from "./tar-header.ts";

/** Position of a file in an archive. */
interface Place {
  readonly offset: number;
  readonly size: number;
}

/** The files of a tar archive, read in place without extracting them. */
export class TarIndex {
  readonly #file: string;
  readonly #places: ReadonlyMap<string, Place>;

  private constructor(file: string, places: ReadonlyMap<string, Place>) {
    this.#file = file;
    this.#places = places;
  }

  /** @throws if the file is not a tar archive, or is truncated */
  static async open(file: string): Promise<TarIndex> {
    const handle = await open(file);
    try {
      return new TarIndex(file, await readPlaces(handle, file));
    } finally {
      await handle.close();
    }
  }

  size(name: string): number | undefined {
    return this.#places.get(name)?.size;
  }

  stream(name: string): AsyncIterable<Uint8Array> {
    const { offset, size } = this.#place(name);
    return size === 0 ? emptyStream() : createReadStream(this.#file, { start: offset, end: offset + size - 1 });
  }

  async read(name: string): Promise<Buffer> {
    return buffer(this.stream(name));
  }

  #place(name: string): Place {
    const place = this.#places.get(name);
    if (place === undefined) throw new Error(`${this.#file} has no ${name}; create the archive again`);
    return place;
  }
}

async function* emptyStream(): AsyncGenerator<Uint8Array> {}

async function readPlaces(handle: FileHandle, file: string): Promise<Map<string, Place>> {
  const places = new Map<string, Place>();
  const links: [name: string, target: string][] = [];
  const { size: length } = await handle.stat();
  const header = Buffer.alloc(block);
  let next: NextFile = {};
  for (let at = 0; at + block <= length;) {
    await handle.read(header, 0, block, at);
    if (header.every((byte) => byte === 0)) break;
    if (!isHeader(header)) throw new Error(`${file} is not a tar archive; use one of docker save or skopeo`);
    const offset = at + block;
    const size = next.size ?? sizeIn(header);
    const type = typeIn(header);
    if (offset + size > length) throw new Error(`${file} is truncated; copy it again`);
    at = offset + paddedTo(size);
    if (type === "x") {
      const said = Buffer.alloc(size);
      await handle.read(said, 0, size, offset);
      next = extended(said.toString());
      continue;
    }
    const name = next.path ?? nameIn(header);
    next = {};
    if (type === "0" || type === "\0") places.set(name, { offset, size });
    if (type === "1" || type === "2") links.push([name, linkIn(header)]);
  }
  for (const [name, target] of links) {
    // Docker's archives store a layer that several images share as a link.
    const place = places.get(target) ?? places.get(new URL(target, `file:///${name}`).pathname.slice(1));
    if (place !== undefined) places.set(name, place);
  }
  return places;
}
