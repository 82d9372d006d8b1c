import { fillVolume } from "../../operations/backup/volume-fill.ts";
import { readWords } from "../options/options.ts";
import { createRun } from "../create-run.ts";

/** `npx quorum fill SERVICE/VOLUME SOURCE`: copies existing files into a volume of a stack, or loads a dump into its database. */
export async function fill(argv: string[]): Promise<number> {
  const { words, options } = readWords("fill", argv);
  const [target = "", source = ""] = words;
  const [service = "", volume, ...directories] = target.split("/").filter((part) => part !== "");
  if (volume === undefined || directories.includes(".."))
    throw new Error(`"${target}" is not a volume; name it as SERVICE/VOLUME, such as: fill db/data ./postgres`);
  return fillVolume(createRun(options), { service, volume, directory: directories.join("/") }, source);
}
