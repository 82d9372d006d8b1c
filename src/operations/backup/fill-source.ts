import { spawn } from "node:child_process";
import { accessSync, constants, existsSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { endOf, runProcess } from "../../system/process.ts";
import { resolveUserPath } from "../../system/user-path.ts";
import { completeArchive, type OpenArchive } from "./complete-archive.ts";

/** Existing files, as a tar archive. */
export interface FillSource {
  /** For messages. */
  readonly name: string;
  /** Starts to read. */
  readonly open: () => OpenArchive;
}

const dockerImage = "busybox:1.37";

/**
 * Finds the files to copy, before anything is stopped for them.
 *
 * @param source a directory, `docker:` and the name of a volume, or `-`
 * @throws if there are none, or if they cannot be read
 */
export async function openFillSource(source: string): Promise<FillSource> {
  if (source === "-") {
    if (process.stdin.isTTY)
      throw new Error("- is a tar archive or a dump from stdin; write: tar -C DIRECTORY -cf - . | npx quorum fill …");
    return { name: "the archive", open: () => completeArchive(process.stdin) };
  }
  if (source.startsWith("docker:")) return fromDocker(source.slice("docker:".length));
  const directory = resolveUserPath(source);
  if (!existsSync(directory))
    throw new Error(`${source} does not exist; name a directory, docker:VOLUME, a dump, or - for standard input`);
  if (!statSync(directory).isDirectory())
    throw new Error(
      `${source} is a file; name its directory, or send it: tar -cf - FILE | npx quorum fill …; a dump is loaded only into the data volume of a database (docs/apps/dumps.md#load-a-dump)`,
    );
  const closed = unreadable(directory);
  if (closed !== undefined)
    throw new Error(
      `you cannot read ${closed}; send the files as root: sudo tar -C ${source} -cf - . | npx quorum fill … -`,
    );
  if (existsSync(join(directory, "postmaster.pid")))
    throw new Error(
      `the database in ${source} is running or was not shut down; stop it by docker compose stop, then run this again`,
    );
  return { name: source, open: () => archiveOf(source, "tar", ["-C", directory, "-cf", "-", "."]) };
}

async function fromDocker(volume: string): Promise<FillSource> {
  const found = await runProcess("docker", ["volume", "inspect", volume]).catch(() => undefined);
  if (found === undefined) throw new Error("docker was not found; install it, or name a directory");
  if (found.code !== 0)
    throw new Error(`Docker has no volume ${volume} here; docker volume ls lists those that it has`);
  const users = await runProcess("docker", ["ps", "--quiet", "--filter", `volume=${volume}`]);
  if (users.stdout.trim() !== "")
    throw new Error(`a container uses the volume ${volume}; stop it by docker compose stop, then run this again`);
  const tar = ["run", "--rm", "--volume", `${volume}:/from:ro`, dockerImage, "tar", "-C", "/from", "-cf", "-", "."];
  return { name: `the volume ${volume}`, open: () => archiveOf(volume, "docker", tar) };
}

function archiveOf(source: string, program: string, args: readonly string[]): OpenArchive {
  const child = spawn(program, args, { stdio: ["ignore", "pipe", "pipe"] });
  const ended = endOf(child).then(({ code, stderr }) => {
    if (code !== 0)
      throw new Error(`${source} could not be read completely: ${stderr.trim().split("\n").at(-1) ?? ""}`);
  });
  return { archive: child.stdout, ended };
}

/** The first file below a directory that this user cannot read. */
function unreadable(directory: string): string | undefined {
  try {
    for (const entry of readdirSync(directory, { withFileTypes: true })) {
      const path = join(directory, entry.name);
      if (entry.isDirectory()) {
        const inside = unreadable(path);
        if (inside !== undefined) return inside;
      } else if (entry.isFile()) accessSync(path, constants.R_OK);
    }
    return undefined;
  } catch (error) {
    return (error as NodeJS.ErrnoException).path ?? directory;
  }
}
