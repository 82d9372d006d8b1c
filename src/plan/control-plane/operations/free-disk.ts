import type { DiskUsage } from "../../due/index.ts";
import { lines, parseJson, prelude, shellQuote, shellText } from "../../util/index.ts";
import { ballast, reserveGiB, watchUnit } from "../hardening/index.ts";

/** What a host reports after `freeDiskScript`. */
export interface FreedDisk {
  /** It is `full` if the reserve is still not free, and `stuck` if it is, but the node does not report the end of its pressure. */
  readonly result: "shown" | "unneeded" | "freed" | "full" | "stuck";
  readonly freeMiB: number;
  readonly disk: DiskUsage;
  /** The largest files that are not known to be a part of a database or of the system. */
  readonly files: readonly { readonly path: string; readonly usedMiB: number }[];
}

/**
 * @param show whether the script only measures
 * @param file a file that it deletes first
 */
export function freeDiskScript(host: string, show: boolean, file: string = ""): string {
  return lines(
    prelude,
    shellText("hosts/disk.sh", { host }),
    shellText("hosts/free-disk.sh", {
      host,
      show: String(show),
      file: shellQuote(file),
      ballast: ballast.path,
      ballastMiB: ballast.sizeMiB,
      reserveMiB: reserveGiB * 1024,
      waitSeconds: 120,
      unit: watchUnit,
    }),
  );
}

export function parseFreedDisk(output: string): FreedDisk {
  const [, result, free] = /^result (\w+) (\d+)$/m.exec(output) ?? [];
  return {
    result: result as FreedDisk["result"],
    freeMiB: Number(free),
    disk: parseJson(/^disk (.*)/m.exec(output)?.[1] ?? "", "the host's report of its disk") as DiskUsage,
    // An app, or its visitor, may have chosen a file's name.
    files: [...output.matchAll(/^file (\d+) (.*)/gm)].map(([, used, path = ""]) => ({
      path: path.replaceAll(/\p{Cc}/gu, "?"),
      usedMiB: Number(used),
    })),
  };
}
