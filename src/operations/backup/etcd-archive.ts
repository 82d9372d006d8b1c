import { createHash } from "node:crypto";
import { createReadStream, existsSync, mkdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { basename } from "node:path";
import { type Identities, readIdentities } from "../../../components/programs/etcd-care/age.mjs";
import {
  type ArchiveMetadata,
  type StoredFile,
  unpackArchive,
} from "../../../components/programs/etcd-care/archive.mjs";
import type { ArchiveSource } from "../../../components/programs/etcd-care/drill.mjs";
import { readJsonFile } from "../../system/files.ts";

/** The private keys in a file from age-keygen or `npx quorum backup keygen`. @throws without any of the file's content */
export function identitiesIn(file: string): Identities {
  if (!existsSync(file)) throw new Error(`the key file ${file} does not exist`);
  try {
    return readIdentities(readFileSync(file, "utf8"));
  } catch (error) {
    throw new Error(`${file}: ${error instanceof Error ? error.message : String(error)}`);
  }
}

/** The file's properties from the description next to an archive, if there is one. */
export function describedFile(archive: string): StoredFile | undefined {
  return readJsonFile<{ readonly archive: StoredFile }>(`${archive}.json`)?.archive;
}

/** @throws if a downloaded archive is not the one that was stored; it is then deleted */
export async function refuseDamaged(file: string, expected: StoredFile | undefined): Promise<void> {
  const hash = createHash("sha256");
  for await (const chunk of createReadStream(file)) hash.update(chunk as Buffer);
  if (expected === undefined || hash.digest("hex") === expected.sha256) return;
  rmSync(file);
  throw new Error(
    `${basename(file, ".part")} does not have the checksum with which it was stored; run the command again, or fetch an earlier archive`,
  );
}

/**
 * Extracts an EtcdBackup archive on this machine: `metadata.json`, `snapshot.db` and `kubernetes/` are written to the directory.
 * Verifies every checksum, including that of the archive itself if its description (`<archive>.json`) is next to it.
 *
 * @param identityFile private key in age-keygen's format; not needed for an unencrypted archive
 * @throws if the archive is damaged or incomplete, or was not encrypted for this key
 */
export async function openArchive(
  archive: string,
  identityFile: string | undefined,
  directory: string,
): Promise<ArchiveMetadata> {
  const { stream: source, keys, expected } = archiveSource(archive, identityFile);
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  return unpackArchive({ source, keys, expected, folder: directory, only: [] });
}

/** An archive file and its key. @throws if either is missing */
export function archiveSource(archive: string, identityFile: string | undefined): ArchiveSource {
  if (!existsSync(archive) || !statSync(archive).isFile()) throw new Error(`the archive ${archive} does not exist`);
  const encrypted = archive.endsWith(".age");
  if (encrypted && identityFile === undefined)
    throw new Error(`${basename(archive)} is encrypted; set the file with its private key (--key FILE)`);
  const keys = encrypted && identityFile !== undefined ? { identities: identitiesIn(identityFile) } : undefined;
  return { stream: createReadStream(archive), keys, expected: describedFile(archive) };
}
