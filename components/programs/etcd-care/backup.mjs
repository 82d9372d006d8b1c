// Runs in the cluster: backs up an etcd snapshot and the host's /etc/kubernetes, verified and encrypted, to a store outside the cluster.
import { mkdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { measureSnapshot, packArchive, writeMetadata } from "./archive.mjs";
import { countsFit, etcdClient, snapshotStatus } from "./etcd.mjs";
import { fileSum, figuresText, lentPrograms, main, noted, putFile, say, seconds } from "./programs.mjs";
import { archivesOf, nameOf, openStore, partEnding, surplus } from "./store.mjs";

/** A compaction during a snapshot makes its checks inconsistent, so that it is taken again. */
const attempts = 3;
const dayMilliseconds = 86_400_000;
/** Below this fraction of the recent maximum of keys, older backups are kept: data may have been deleted by mistake. */
const leastShare = 0.5;
/** Age up to which a maximum counts as recent: time to react to the alert. */
const peakMilliseconds = 2 * dayMilliseconds;

/** Whether an alarm reports that the member's data differs. An alarm without a member ID concerns all members. */
function isCorrupt({ id, errors }) {
  const named = errors.filter((error) => /corrupt/i.test(error)).map((error) => /memberID:(\d+)/.exec(error)?.[1]);
  return named.some((member) => member === undefined || member === id);
}

/** Healthy voters in the order in which to back them up: the leader last, as it has the most load. */
export async function healthyMembers(client, endpoints) {
  const found = [];
  for (const endpoint of endpoints) {
    try {
      await client.health(endpoint);
      const status = await client.status(endpoint);
      const corrupt = isCorrupt(status);
      if (status.isLearner || corrupt)
        say(`${endpoint} is skipped: ${corrupt ? status.errors.join(", ") : "it is a learner"}`);
      else found.push(status);
    } catch (error) {
      say(`${endpoint} is skipped: ${error.message}`);
    }
  }
  if (found.length === 0)
    throw new Error(`none of the members at ${endpoints.join(", ")} is healthy, so there is no backup`);
  return found.sort((a, b) => Number(a.leads) - Number(b.leads));
}

/** Takes a snapshot of one member, and returns the values that a restore must reproduce. */
async function saveMember(client, programs, member, file) {
  const { endpoint } = member;
  for (let attempt = 1; ; attempt += 1) {
    rmSync(file, { force: true });
    const before = await client.hashKV(endpoint);
    await client.save(endpoint, file, 3600);
    const { size, sha256 } = await measureSnapshot(file);
    const { hash, revision, keys: counted, size: databaseBytes } = await snapshotStatus(programs, file);
    if (revision < member.revision)
      throw new Error(`the snapshot has revision ${revision}, but ${endpoint} had ${member.revision} before it`);
    const hashKV = await client.hashKV(endpoint, revision).catch(() => undefined);
    const keys = await client.count(endpoint, revision).catch(() => undefined);
    if (hashKV !== undefined && keys !== undefined && hashKV.compactRevision === before.compactRevision) {
      if (!countsFit(counted, keys, revision))
        throw new Error(`the snapshot has ${counted} keys, but ${endpoint} has ${keys} at its revision ${revision}`);
      return { revision, keys, hash, hashKV, size, sha256, databaseBytes };
    }
    if (attempt === attempts) throw new Error(`etcd was compacted during each of ${attempts} snapshots; run it again`);
    say(`etcd was compacted in the meantime: retrying`);
  }
}

async function firstSaved(client, programs, members, file) {
  for (const [index, member] of members.entries()) {
    try {
      say(`saving ${member.endpoint} (${member.leads ? "the leader" : "a follower"}), revision ${member.revision}`);
      return { member, saved: await saveMember(client, programs, member, file) };
    } catch (error) {
      if (index === members.length - 1) throw error;
      say(`${member.endpoint} could not be saved, trying the next member: ${error.message}`);
    }
  }
  throw new Error("there is no member to back up");
}

/** Deletes files that interrupted runs left in the store. */
async function clearLeftovers(store, cluster, now) {
  const files = (await store.list()).map(({ name }) => name);
  const described = new Set(files);
  for (const name of files) {
    const stamp = new RegExp(`^${cluster}-(\\d{4})(\\d\\d)(\\d\\d)T`).exec(name);
    if (stamp === null || now - new Date(`${stamp[1]}-${stamp[2]}-${stamp[3]}T00:00:00Z`) < 2 * dayMilliseconds)
      continue;
    if (name.endsWith(partEnding) || (/\.tar(\.age)?$/.test(name) && !described.has(`${name}.json`)))
      await store.remove(name);
  }
}

/** How S3 and a file system refuse a deletion. */
const refusal = /AccessDenied|Forbidden|\bE(ACCES|PERM|ROFS)\b/;

/** The new archive is stored, so a store that refuses deletion does not fail the run. */
function warnIfRefused(error) {
  if (!refusal.test(error.message)) throw error;
  say(
    "warning: the store refuses to delete older archives, so it grows: set quorum:controlPlane.etcd.backup.prune to false, or allow its key to delete",
  );
}

/** Deletes old archives, but none while there are far fewer keys than recently, as they may be needed for a restore. */
async function prune(store, cluster, keep, { keys, peak }, now) {
  const archives = await archivesOf(store, cluster);
  if (keys < peak.keys * leastShare) {
    say(`older archives are kept: this one has ${keys} keys, and that of ${peak.time} had ${peak.keys}`);
    return;
  }
  for (const { name } of surplus(archives, keep, now)) {
    // The description first: archives without one are ignored.
    await store.remove(`${name}.json`);
    await store.remove(name);
    say(`deleted ${name}`);
  }
  await clearLeftovers(store, cluster, now);
}

/** The recent maximum of keys, from the description of an archive. An unreadable one must not prevent a new backup. */
async function peakOf(store, name) {
  try {
    return JSON.parse(await store.text(`${name}.json`)).peak;
  } catch (error) {
    say(`the description of ${name} cannot be read: ${error.message}`);
    return undefined;
  }
}

/** The recent maximum of keys in a backup. */
function nextPeak(before, own, now) {
  const young = before !== undefined && now - new Date(before.time) < peakMilliseconds;
  return young && before.keys > own.keys ? before : own;
}

/** Rejects a directory on etcd's own disk, which would be lost with it. */
function refuseOwnDisk({ STORE_FOLDER: folder, STORE_MUST_BE_MOUNTED: must }, etc) {
  if (folder && must === "yes" && statSync(folder).dev === statSync(etc).dev)
    throw new Error(
      "the folder of quorum:controlPlane.etcd.backup.store.folder is on the host's own disk, so it would be lost with the host; mount another machine's storage there",
    );
}

/** @returns the results of the run, for its metrics */
export async function backup(settings, { programs, client, store, now = new Date() }) {
  const { cluster, endpoints, recipients, keep, work, etc, state, host, kubernetesVersion } = settings;
  mkdirSync(work, { recursive: true });
  const file = join(work, "snapshot.db");
  const { member, saved } = await firstSaved(client, programs, await healthyMembers(client, endpoints), file);
  const { databaseBytes, ...snapshot } = saved;
  say(`revision ${snapshot.revision}, ${snapshot.keys} keys, ${databaseBytes} bytes, hash ${snapshot.hash}: verified`);
  const [previous] = await archivesOf(store, cluster);
  const before = previous && (await peakOf(store, previous.name));
  const metadata = {
    format: 1,
    cluster,
    time: now.toISOString(),
    host,
    kubernetesVersion,
    etcdVersion: member.version,
    clusterId: member.clusterId,
    leader: member.leader,
    members: await client.members(member.endpoint),
    snapshot,
  };
  writeMetadata(work, metadata);
  const encrypted = recipients.length > 0;
  const name = nameOf({ cluster, time: now, revision: snapshot.revision, encrypted });
  const target = join(work, "archive");
  const { fileKey, ...packed } = await packArchive({
    work,
    etc,
    recipients: encrypted ? recipients : undefined,
    target,
  });
  await store.put(name, target, packed.sha256);
  const peak = nextPeak(before, { keys: snapshot.keys, time: metadata.time }, now);
  const description = { ...metadata, peak, archive: { name, ...packed, recipients } };
  const beside = join(work, "description.json");
  putFile(beside, `${JSON.stringify(description, undefined, 2)}\n`);
  // Lets the restore drill decrypt only this archive, on this host, which has all of its contents unencrypted anyway.
  if (fileKey)
    putFile(join(state, "archive-key.json"), JSON.stringify({ name, key: fileKey.toString("base64") }), 0o600);
  await store.put(`${name}.json`, beside, await fileSum(beside));
  say(`stored ${name}, ${packed.size} bytes, in ${store.where}`);
  if (settings.prune !== false)
    await prune(store, cluster, keep, { keys: snapshot.keys, peak }, now).catch(warnIfRefused);
  const kept = await archivesOf(store, cluster);
  return {
    time: seconds(now),
    revision: snapshot.revision,
    keys: snapshot.keys,
    databaseBytes,
    archiveBytes: packed.size,
    archives: kept.length,
    storeBytes: kept.reduce((sum, { size }) => sum + size, 0),
  };
}

/** Metrics of the last run, and of the last one that succeeded. */
export function backupFigures({ run: { time, succeeded, seconds: took }, good = {} }) {
  const one = (help, value) => ({ help, samples: [[{}, value]] });
  return figuresText({
    quorum_etcd_backup_last_run_timestamp_seconds: one("End of the last etcd backup.", time),
    quorum_etcd_backup_last_run_succeeded: one("Whether the last etcd backup succeeded.", succeeded ? 1 : 0),
    quorum_etcd_backup_last_run_seconds: one("Duration of the last etcd backup.", took),
    quorum_etcd_backup_last_success_timestamp_seconds: one("Time of the last successful etcd backup.", good.time),
    quorum_etcd_backup_keys: one("Keys in the last successful etcd backup.", good.keys),
    quorum_etcd_backup_revision: one("Revision of the last successful etcd backup.", good.revision),
    quorum_etcd_backup_database_bytes: one("Database size in the last successful etcd backup.", good.databaseBytes),
    quorum_etcd_backup_archive_bytes: one("Archive size of the last successful etcd backup.", good.archiveBytes),
    quorum_etcd_backup_archives: one("Number of etcd backups in the store.", good.archives),
    quorum_etcd_backup_store_bytes: one("Total size of the etcd backups in the store.", good.storeBytes),
  });
}

/** Runs a backup and writes its metrics, also if it fails. */
async function runWithFigures(settings, environment) {
  const note = join(settings.state, "backup.json");
  const began = Date.now();
  let good;
  try {
    refuseOwnDisk(environment, settings.etc);
    const programs = await lentPrograms();
    const store = openStore(environment);
    good = await backup(settings, { programs, client: etcdClient(programs, settings.tls), store });
  } finally {
    const last = good ?? noted(note).good;
    const ended = { time: seconds(), succeeded: good !== undefined, seconds: (Date.now() - began) / 1000 };
    putFile(note, JSON.stringify({ good: last }));
    putFile(join(settings.metrics, "quorum-etcd-backup.prom"), backupFigures({ run: ended, good: last }));
  }
}

/** Lists the archives in the store. */
async function list(store, cluster) {
  const archives = await archivesOf(store, cluster);
  for (const { name } of archives) {
    const { time, host, snapshot, archive } = JSON.parse(await store.text(`${name}.json`));
    say(`${name}  of ${time}  revision ${snapshot.revision}  ${snapshot.keys} keys  ${archive.size} bytes  by ${host}`);
  }
  if (archives.length === 0) say(`no archives of ${cluster} in ${store.where}`);
}

/** Maximum lifetime of a pod from which a user copies an archive. */
const holdSeconds = 1800;

/** Runs an operation of `npx quorum backup`; without arguments, the scheduled backup. */
async function asked([word, name], settings) {
  if (word === undefined) return runWithFigures({ ...settings, host: process.env["NODE_NAME"] }, process.env);
  if (word === "hold") return sleep(holdSeconds * 1000);
  const store = openStore(process.env);
  if (word === "list") return list(store, settings.cluster);
  if (word === "cat") return pipeline(await store.read(name), process.stdout);
  throw new Error(`unknown operation "${word}"`);
}

if (import.meta.main) {
  await main("etcd-backup", () => {
    process.umask(0o077);
    return asked(process.argv.slice(2), JSON.parse(process.env["SETTINGS"]));
  });
}
