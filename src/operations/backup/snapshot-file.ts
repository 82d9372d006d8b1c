import { createHash } from "node:crypto";
import { closeSync, createReadStream, existsSync, openSync, readSync, statSync } from "node:fs";

/** Properties read from an etcd snapshot. */
export interface SnapshotFile {
  /** Whether it ends with a valid checksum, as written by `etcdctl snapshot save`. */
  readonly summed: boolean;
  /** Cluster names in the revisions of its kubeadm configuration; empty if it has none. */
  readonly clusters: readonly string[];
}

/** In bbolt's first page, the magic number follows the page header. */
const magicOffset = 16;
const magic = 0xed0cdaed;
const sumBytes = 32;
/** A database consists of full pages; any remainder is the appended checksum. */
const sectorBytes = 512;
/** Matches the cluster name in kubeadm's configuration, which is stored in plain text: only Secrets are ever encrypted. */
const clusterName = /\nclusterName: ([a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?)(?=\n)/g;
/** Longer than any match: the end of each chunk is searched again with the next one. */
const overlap = 512;

/**
 * Reads a snapshot in a single pass.
 *
 * @throws with the reason if the file is not a snapshot, or is truncated or modified
 */
export async function readSnapshotFile(file: string): Promise<SnapshotFile> {
  if (!existsSync(file) || !statSync(file).isFile())
    throw new Error(
      `--from is "${file}", but that file does not exist; use survivor, an etcd snapshot or an archive of EtcdBackup`,
    );
  const { size } = statSync(file);
  if (size < 2 * sectorBytes || numberAt(file, magicOffset) !== magic)
    throw new Error(
      `--from is "${file}", but that is not an etcd snapshot; use one of \`etcdctl snapshot save\`, or an archive of EtcdBackup`,
    );
  const summed = size % sectorBytes === sumBytes;
  const pages = pagesOf(file);
  if ((!summed && size % sectorBytes !== 0) || size < pages)
    throw new Error(
      `--from is "${file}", but that snapshot is truncated: it has ${size} bytes of at least ${pages}; use another snapshot`,
    );
  const hash = createHash("sha256");
  const clusters = new Set<string>();
  let read = 0;
  let rest = "";
  let sum = Buffer.alloc(0);
  for await (const part of createReadStream(file, { highWaterMark: 1024 * 1024 }) as AsyncIterable<Buffer>) {
    const body = summed ? part.subarray(0, Math.max(0, size - sumBytes - read)) : part;
    if (summed && body.length < part.length) sum = Buffer.concat([sum, part.subarray(body.length)]);
    hash.update(body);
    const text = rest + part.toString("latin1");
    for (const [, name = ""] of text.matchAll(clusterName)) clusters.add(name);
    rest = text.slice(-overlap);
    read += part.length;
  }
  if (summed && !hash.digest().equals(sum))
    throw new Error(
      `--from is "${file}", but its checksum is wrong, so it was truncated or changed; use another snapshot`,
    );
  return { summed, clusters: [...clusters] };
}

/** Size of the database according to its first two pages, of which the one with the later transaction is valid. */
function pagesOf(file: string): number {
  const pageSize = numberAt(file, magicOffset + 8);
  const metaPages = [0, pageSize].flatMap((start): { transaction: bigint; pages: bigint }[] => {
    const meta = bytesAt(file, start + magicOffset, 64);
    if (meta.length < 64 || meta.readUInt32LE(0) !== magic) return [];
    return [{ pages: meta.readBigUInt64LE(40), transaction: meta.readBigUInt64LE(48) }];
  });
  const last = metaPages.reduce((a, b) => (b.transaction > a.transaction ? b : a), { transaction: 0n, pages: 0n });
  return Number(last.pages) * pageSize;
}

const numberAt = (file: string, offset: number) => bytesAt(file, offset, 4).readUInt32LE(0);

function bytesAt(file: string, offset: number, length: number): Buffer {
  const handle = openSync(file, "r");
  try {
    const bytes = Buffer.alloc(length);
    return bytes.subarray(0, readSync(handle, bytes, 0, length, offset));
  } finally {
    closeSync(handle);
  }
}
