/** Tar archives consist of blocks of this size. */
export const block = 512;

/** Fields of an extended header, which apply to the next file. */
export interface NextFile {
  readonly path?: string | undefined;
  readonly size?: number | undefined;
}

/** Size of a file's content in an archive, which ends with a complete block. */
export const paddedTo = (size: number): number => Math.ceil(size / block) * block;

export const isHeader = (header: Buffer): boolean => header.toString("latin1", 257, 262) === "ustar";

export const textIn = (header: Buffer, at: number, length: number) =>
  header.toString("utf8", at, at + length).replace(/\0.*$/s, "");

/** Path of a file, without `./` at the start. */
export function nameIn(header: Buffer): string {
  const folder = textIn(header, 345, 155);
  return withoutDot(folder === "" ? textIn(header, 0, 100) : `${folder}/${textIn(header, 0, 100)}`);
}

/** Target of a link. */
export const linkIn = (header: Buffer): string => textIn(header, 157, 100);

/** `0` or a zero byte for a file, `x` for an extended header. */
export const typeIn = (header: Buffer): string => header.toString("latin1", 156, 157);

/** Octal digits, or for 8 GiB and more a binary number, marked by its first bit. */
export function sizeIn(header: Buffer): number {
  return (header[124] ?? 0) >= 0x80 ? Number(header.readBigUInt64BE(128)) : parseInt(textIn(header, 124, 12), 8);
}

/** Reads an extended header: lines like `27 path=a/long/name`. */
export function extended(content: string): NextFile {
  const of = (key: string) => new RegExp(`^\\d+ ${key}=(.*)$`, "m").exec(content)?.[1];
  const [path, size] = [of("path"), of("size")];
  return { path: path && withoutDot(path), size: size === undefined ? undefined : Number(size) };
}

/** Some tools prefix each path with `./`. */
export const withoutDot = (path: string) => path.replace(/^\.\//, "");
