import { PassThrough, type Readable } from "node:stream";
import { block, isHeader, readerOf, tarEntries } from "../../oci/tar-entries.ts";

/** A tar archive that is being read. `ended` rejects if it is incomplete. */
export interface OpenArchive {
  readonly archive: Readable;
  readonly ended: Promise<void>;
}

/** Passes on a tar archive, and requires its end marker: tar itself accepts an archive that is cut between two files. */
export function completeArchive(source: Readable): OpenArchive {
  const archive = new PassThrough();
  let hasEnded = false;
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for await (const chunk of source as AsyncIterable<Uint8Array>) {
      if (!hasEnded && archive.destroyed) return;
      if (!hasEnded) await write(archive, chunk);
      yield chunk;
    }
  }
  const check = async () => {
    const read = readerOf(chunks());
    let end = 0;
    let last: Buffer = Buffer.alloc(0);
    const entries = tarEntries(async (offset, length) => {
      [end, last] = [offset, await read(offset, length)];
      return last;
    });
    while ((await entries.next()).done !== true);
    if (!Buffer.concat([last, await read(end + block, block)]).equals(Buffer.alloc(2 * block)))
      throw new Error(
        "nothing was copied: the archive is incomplete, or is no uncompressed tar archive; check why its sender has ended, and send it again",
      );
    hasEnded = true;
    for (let at = end + 2 * block; last.length === block; at += block) {
      last = await read(at, block);
      if (isHeader(last))
        throw new Error(
          "nothing was copied: another archive follows the first, which tar would ignore; send all files in one",
        );
    }
  };
  return { archive, ended: check().finally(() => archive.end()) };
}

/** Resolves when the stream takes more, or its reader has ended. */
function write(stream: PassThrough, chunk: Uint8Array): Promise<void> {
  return new Promise((resolve) => {
    stream.once("close", resolve).write(chunk, () => {
      stream.off("close", resolve);
      resolve();
    });
  });
}
