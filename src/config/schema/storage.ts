import { drillSchedule } from "../../plan/enums/index.ts";
import { outbound } from "./services.ts";
import { aliases, integer, text, choice, flag, mapping, named, strings, dnsName } from "./shapes.ts";
import { pemCertificate, secretText } from "./remote-stores.ts";

export const storageSchema = mapping({
  provisioner: choice(["local-path", "existing"])
    .optional()
    .describe("Provisioner of volumes. Default: local-path with mode kubeadm, otherwise existing."),
  className: text("the name of a StorageClass", "local-path", dnsName, 253)
    .optional()
    .register(aliases, { names: ["storageClassName"] })
    .describe("StorageClass of every volume. Default: local-path, or with `existing` the cluster's default class."),
  retain: flag()
    .optional()
    .describe("Whether volumes are kept when their workloads are deleted. Default: true, but false on local hosts."),
  path: text("an absolute directory", "/var/lib/quorum/volumes", /^(\/[A-Za-z0-9._-]+)+$/)
    .default("/var/lib/quorum/volumes")
    .describe("Directory on each node in which local-path stores volumes."),
});

export const consentSchema = named(
  text("a claim with its namespace, as in the refusal", "apps/db-data", /^[a-z0-9-]+(\/[a-z]+)?\/[a-z0-9.-]+\*?$/),
  text("the new claim or directory as in the refusal, or none", "apps/db-files", /^none$|^[a-z0-9-]*\/[^\n]*$/),
  "claims, each to what its workload gets instead",
);

const keep = (many: number) => integer(0, 1000, many).default(many);

export const backupSchema = mapping({
  repository: text(
    "a restic repository outside the cluster: s3:, rest:, azure:, gs:, b2: or swift:",
    "s3:https://s3.example.com/quorum-prod",
    // Renders have placeholders for secrets.
    /^((s3|rest|azure|gs|b2|swift):\S+|unset:\S+)$/,
  ).describe("URL of a restic repository outside the cluster."),
  password: secretText.describe(
    "Encryption password of the repository. Store it outside the cluster too: without it, backups are unreadable.",
  ),
  environment: strings("environment variables")
    .default({})
    .describe("Environment variables of restic, such as AWS_ACCESS_KEY_ID."),
  caCertificate: pemCertificate
    .optional()
    .describe("CA of the repository server's certificate, if it is not a public one."),
  outbound: outbound
    .optional()
    .describe(
      "Address of the repository for the NetworkPolicy. Default: all addresses, at the port of the repository's URL.",
    ),
  schedule: text("five cron fields or @hourly, @daily, @weekly, @monthly, @yearly", "17 2 * * *")
    .default("17 2 * * *")
    .describe("Schedule of the backups, in cron format."),
  timeZone: text("an IANA time zone", "Europe/Berlin", /^[A-Za-z_]+(\/[A-Za-z0-9_+-]+)*$/)
    .default("Etc/UTC")
    .describe("Time zone of the schedule."),
  keep: mapping({
    last: keep(3).describe("Number of latest backups to keep."),
    daily: keep(7).describe("Number of daily backups to keep."),
    weekly: keep(4).describe("Number of weekly backups to keep."),
    monthly: keep(6).describe("Number of monthly backups to keep."),
  })
    .prefault({})
    .describe("Retention of the backups of each volume. Those of the last 48 hours are always kept."),
  prune: flag()
    .default(true)
    .describe("Whether backups that `keep` does not cover are deleted. Turn it off for a store that refuses deletion."),
  allSecrets: flag()
    .default(false)
    .describe(
      "Whether backups also have the secrets of other sections than services and jobs, such as those of alert receivers. Everyone who can create pods beside the volumes can then read them.",
    ),
  beforeMigrations: flag()
    .optional()
    .describe(
      "Whether a deployment dumps a database before a job with `before` migrates it. Default: true from edition 5 on.",
    ),
  drill: mapping({
    enabled: flag()
      .optional()
      .describe("Whether drills run. Default: for databases that are dumped; from edition 3 on, for all volumes."),
    schedule: text("five cron fields or @daily, @weekly, @monthly", drillSchedule)
      .default(drillSchedule)
      .describe("Schedule of the drills, in cron format."),
    className: text("the name of a StorageClass", "standard", dnsName, 253)
      .optional()
      .describe("StorageClass of the scratch volumes; it should delete released volumes. Default: that of the volume."),
    allowPartial: flag()
      .optional()
      .describe(
        "Whether a drill without room for a copy succeeds if the backup is readable. Default: it fails, and so raises an alert.",
      ),
  })
    .prefault({})
    .describe("Restore drills: the latest backup is restored into a scratch volume, and a database is started on it."),
  clone: flag()
    .default(false)
    .describe(
      "Whether backups read a clone of the volume, which is consistent. Requires a CSI driver that supports cloning. Databases with `backup: true` are then copied as files too. Default: files are read from the volume in use.",
    ),
  checkPercent: integer(0, 100, 5).default(5).describe("Percentage of the repository's data that each check reads."),
});
