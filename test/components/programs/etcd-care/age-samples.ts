import { Readable } from "node:stream";
import { encryption, makeIdentity } from "../../../../components/programs/etcd-care/age.mjs";

export const chunk = 64 * 1024;
/** Sizes around the chunk boundaries. */
export const sizes = [0, 1, chunk - 1, chunk, chunk + 1, 3 * chunk + 5];

export async function bytes(stream: Readable): Promise<Buffer> {
  return Buffer.concat((await stream.toArray()) as Buffer[]);
}

export async function encrypted(plain: Buffer, recipients: readonly string[]) {
  const { header, body, fileKey } = encryption(recipients);
  return { file: Buffer.concat([header, await bytes(Readable.from([plain]).compose(body))]), fileKey };
}

export const mine = makeIdentity();
