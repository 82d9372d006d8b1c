import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { dirname } from "node:path";
import type { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { shellQuote } from "../../plan/util/index.ts";
import { type HostAddress, HostUnreachable, type Ssh } from "./ssh.ts";
import { endOf, lastLines } from "../../system/process.ts";

/** A file on this machine or on a host. */
export type FileSource = { readonly file: string } | { readonly address: HostAddress; readonly path: string };

const marker = "quorum-file";

/**
 * Copies a file to a host atomically, and verifies its checksum. Skips the transfer if the host already has it.
 *
 * @throws if the source cannot be read, or the checksum does not match
 */
export async function sendFile(ssh: Ssh, source: FileSource, address: HostAddress, path: string): Promise<void> {
  const sum = await sumOf(ssh, source);
  const [target, directory, part] = [path, dirname(path), `${path}.new`].map(shellQuote) as [string, string, string];
  const has = (file: string) => `[ "$(sha256sum < ${file} | cut -d" " -f1)" = ${sum} ]`;
  const probe = await ssh.run(
    address,
    `echo ${marker}\n[ -e ${target} ] && ${has(target)} && echo there\ntrue\n`,
    marker,
  );
  if (probe.stdout.trim() === "there") return;
  // A broken connection truncates the file, which only the checksum detects.
  const take = `umask 077; mkdir -p ${directory} && cat > ${part} && ${has(part)} && mv -f ${part} ${target}`;
  await through(open(ssh, source), ssh, address, take);
}

async function sumOf(ssh: Ssh, source: FileSource): Promise<string> {
  if ("file" in source) {
    const hash = createHash("sha256");
    await pipeline(createReadStream(source.file), hash);
    return hash.digest("hex");
  }
  const { code, stdout, stderr } = await ssh.run(
    source.address,
    `echo ${marker}\nsha256sum < ${shellQuote(source.path)} | cut -d" " -f1\n`,
    marker,
  );
  if (code !== 0 || !/^[0-9a-f]{64}$/.test(stdout.trim()))
    throw new Error(`${source.path} of ${source.address.host} cannot be read: ${lastLines(stderr, 1).join("")}`);
  return stdout.trim();
}

function open(ssh: Ssh, source: FileSource): Readable {
  if ("file" in source) return createReadStream(source.file);
  const child = spawn("ssh", ssh.commandLine(source.address, `cat ${shellQuote(source.path)}`), {
    stdio: ["ignore", "pipe", "ignore"],
  });
  return child.stdout;
}

async function through(source: Readable, ssh: Ssh, address: HostAddress, command: string): Promise<void> {
  const child = spawn("ssh", ssh.commandLine(address, command), { stdio: ["pipe", "ignore", "pipe"] });
  // The client's exit reports the cause of a broken pipe.
  const sent = pipeline(source, child.stdin).catch(() => undefined);
  const { code, stderr } = await endOf(child);
  if (code === 0) return sent;
  throw new HostUnreachable(
    `the file was not copied completely to ${address.host} (${lastLines(stderr, 1).join("") || `exit code ${code}`}); check its free disk space, and run the same command again`,
  );
}
