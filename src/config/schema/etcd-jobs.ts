import { z } from "zod";
import { memory, volumeSize } from "./quantities.ts";
import { outbound } from "./services.ts";
import { allowed, choice, dnsName, flag, directory, integer, list, mapping, text } from "./shapes.ts";
import { pemCertificate, s3Endpoint, secretText } from "./remote-stores.ts";

const timeZone = text("an IANA time zone", "Europe/Berlin", /^[A-Za-z_]+(\/[A-Za-z0-9_+-]+)*$/).default("Etc/UTC");
const schedule = (defaults: string) =>
  text("five cron fields or @hourly, @daily, @weekly, @monthly, @yearly", defaults).default(defaults);
const absolute = /^(\/[A-Za-z0-9._-]+)+$/;

/** The store of the archives: exactly one of the four types. */
const store = mapping({
  folder: directory("an absolute directory", "/mnt/backups", absolute)
    .optional()
    .describe("Directory on each control-plane host where the storage of another machine is mounted."),
  nfs: mapping({
    server: text("the name or address of an NFS server", "nfs.example.com", dnsName, 253).describe("The NFS server."),
    path: directory("an absolute directory", "/exports/backups", absolute).describe("The exported directory."),
  })
    .optional()
    .describe("An NFS export."),
  claim: mapping({
    storageGiB: volumeSize(1, 65_536, 100).describe("Size of the claim in GiB."),
    className: text("the name of a StorageClass", "network", dnsName, 253)
      .optional()
      .describe("StorageClass of the claim. Default: quorum:storage.className."),
  })
    .optional()
    .describe(
      "A separate volume, with a StorageClass whose volumes are not on the hosts. It is kept when the stack is deleted.",
    ),
  s3: mapping({
    endpoint: s3Endpoint.describe("URL of the store."),
    bucket: text("the name of a bucket", "quorum-prod", /^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/).describe(
      "Name of the bucket.",
    ),
    prefix: text("a directory within the bucket", "etcd", /^[A-Za-z0-9._-]+(\/[A-Za-z0-9._-]+)*$/)
      .optional()
      .describe("Prefix within the bucket. Default: none."),
    region: text("a region", "eu-central-1", /^[a-z0-9-]+$/, 63)
      .default("us-east-1")
      .describe("Region of the bucket."),
    provider: choice(["AWS", "Ceph", "Minio", "SeaweedFS", "Wasabi", "Other"])
      .default("Other")
      .describe("Provider of the store, as in rclone, for provider-specific requests."),
    accessKeyId: secretText.describe("Access key of the store."),
    secretAccessKey: secretText.describe("Secret key of the store."),
    caCertificate: pemCertificate.optional().describe("CA of the store's certificate, if it is not a public one."),
    outbound: outbound
      .optional()
      .describe("Address of the store for the NetworkPolicy. Default: all addresses, at the port of the endpoint."),
  })
    .optional()
    .describe("A bucket of an S3-compatible store."),
});

/** Backups of etcd and of /etc/kubernetes on the hosts. */
export const etcdBackup = mapping({
  recipients: list(
    // Messages never show the value, as it may be a private key by mistake.
    z.string(allowed("an age recipient", "age1…")).max(4096, allowed("an age recipient", "age1…")),
    "age recipients",
  )
    .default([])
    .describe("Public keys of age, as age-keygen prints them. Each of the private keys decrypts every archive."),
  store: store.describe("Where the archives are stored."),
  schedule: schedule("17 * * * *").describe("Schedule of the backups, in cron format."),
  timeZone: timeZone.describe("Time zone of the schedule."),
  keep: mapping({
    last: integer(1, 1000, 24).default(24).describe("Number of latest archives to keep, regardless of age."),
    days: integer(0, 3650, 30).default(30).describe("Number of days for which one archive per day is kept."),
  })
    .prefault({})
    .describe("Retention of the archives."),
  prune: flag()
    .default(true)
    .describe(
      "Whether archives that `keep` does not cover are deleted. Turn it off for a store that refuses deletion.",
    ),
});

/** Defragmentation of etcd's members. */
export const etcdMaintenance = mapping({
  enabled: flag().default(true).describe("Whether the members are defragmented on a schedule."),
  schedule: schedule("41 * * * *").describe("Schedule in cron format."),
  timeZone: timeZone.describe("Time zone of the schedule."),
  quotaPercent: integer(1, 100, 80)
    .default(80)
    .describe("Defragments members whose database exceeds this percentage of the quota."),
  freeMiB: memory(1, 8192, 200).default(200).describe("Defragments members with more unused space than this, in MiB."),
  dryRun: flag().default(false).describe("Whether it only logs what it would do."),
});

/** A scheduled test that the latest archive can be restored. */
export const restoreDrill = mapping({
  enabled: flag().default(true).describe("Whether the test restore runs."),
  schedule: schedule("47 3 * * *").describe("Schedule in cron format."),
  timeZone: timeZone.describe("Time zone of the schedule."),
  memoryMiB: memory(128, 65_536, 1024)
    .default(1024)
    .describe("Memory limit in MiB, which must fit all keys of the restored etcd."),
});
