import { isTypedMap, stringsOf, type Typed, type TypedMap } from "./compose-file.ts";

/** An entry of a service's `volumes`. */
export interface Mount {
  /** Name of a volume, or path of a file or directory. Undefined for an anonymous volume. */
  readonly source: string | undefined;
  readonly target: string;
  readonly readOnly: boolean;
  readonly isTmpfs: boolean;
  readonly nfs?: { readonly server: string; readonly path: string };
  /** Those of the NFS share, which a pod's volume cannot have. */
  readonly nfsOptions?: readonly string[];
  /** Location of its files, if outside the project. */
  readonly elsewhere?: ExternalVolume;
  /** Whether only the image declares it. */
  readonly isOfImage?: boolean;
}

/** A Docker volume on this machine, or a network share with this address. */
export type ExternalVolume = { readonly docker: string } | { readonly share: string };

/** Splits the short syntax, such as `data:/data:ro`, which may still contain variables. */
const partsOf = (volume: string) => volume.split(/:(?![\\-])/);

/** Where a volume is mounted, as it is written. */
export function targetOf(volume: Typed): string | undefined {
  if (isTypedMap(volume)) return stringsOf(volume["target"])[0];
  const [first, target = first] = partsOf(stringsOf(volume)[0] ?? "");
  return target;
}

export function mountsOf(keys: TypedMap): Mount[] {
  const written = keys["volumes"];
  return (Array.isArray(written) ? (written as Typed[]) : []).flatMap((volume): Mount[] => {
    if (isTypedMap(volume)) {
      const [source, target, type] = [volume["source"], volume["target"], volume["type"]];
      if (typeof target !== "string") return [];
      return [
        {
          source: typeof source === "string" ? directoryOf(source) : undefined,
          target: directoryOf(target),
          readOnly: volume["read_only"] === "true",
          isTmpfs: type === "tmpfs",
        },
      ];
    }
    if (typeof volume !== "string") return [];
    const [first = "", second, mode = ""] = partsOf(volume);
    const target = directoryOf(second ?? first);
    const readOnly = mode.split(",").includes("ro");
    return [{ source: second === undefined ? undefined : directoryOf(first), target, readOnly, isTmpfs: false }];
  });
}

/** In-memory directories: Compose's `tmpfs`, as a key or in `volumes`. */
export function scratchOf(keys: TypedMap): string[] {
  const alone = stringsOf(keys["tmpfs"]).map((text) => text.split(":")[0] ?? text);
  return [...alone, ...mountsOf(keys).flatMap(({ target, isTmpfs }) => (isTmpfs ? [target] : []))];
}

/** Whether the mount is Docker's socket. */
export const isSocket = ({ source, target }: Mount): boolean =>
  [source, target].some((path) => path?.endsWith("docker.sock") === true);
/** Whether a path that may not exist is that of a file. */
export const isFileName = (path: string): boolean => /(\w\.\w+|file|\/\.env)$/.test(path) && !path.endsWith(".d");
export const isNamed = (source: string): boolean => /^[A-Za-z0-9][\w.-]*$/.test(source);
export const isWithin = (path: string, directory: string): boolean =>
  path !== directory && `${path}/`.startsWith(`${directory.replace(/\/$/, "")}/`);

const directoryOf = (path: string) => (path.length > 1 ? path.replace(/\/+$/, "") : path);
