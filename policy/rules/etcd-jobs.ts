import { nextRuns } from "../../src/plan/jobs/index.ts";
import { scratchClassName } from "../../src/plan/platform/index.ts";
import { at, finding, objectsOf, show } from "../object-fields.ts";
import type { Finding, PolicyFacts, PolicyInput, PolicyObject, PolicyResource, StackRule } from "../rule-types.ts";
import { claimFindings } from "./claim-backups.ts";
import { listOf } from "../../src/plan/util/index.ts";

const etcdKey = "quorum:controlPlane.etcd";
/** Maximum data loss: the changes of one day. */
const maxGapHours = 24;
/** Enough runs to find the largest gap of a weekly or monthly schedule, and to cover a day of an hourly one. */
const countedRuns = 60;

export const oddEtcdMembers: StackRule = {
  name: "odd-etcd",
  scope: "stack",
  description: "etcd has an odd number of voting members: an additional one does not increase the failure tolerance.",
  check: ({ facts }) =>
    Object.entries(facts.etcd).flatMap(([cluster, members]) => {
      if (members % 2 === 1) return [];
      const fix = `${members - 1 > 0 ? `${members - 1} or ` : ""}${members + 1}`;
      return [
        key(
          "quorum:controlPlane.hosts",
          `give etcd of ${cluster} ${members} voting members, but the number must be odd; change it to ${fix}`,
        ),
      ];
    }),
};

export const backups: StackRule = {
  name: "backups",
  scope: "stack",
  description: `etcd and all claims without backup: false have encrypted backups at least every ${maxGapHours} h, and etcd has a restore drill. A single host with quorum:backup needs no backup of etcd. The alerts EtcdBackupTooOld and VolumeBackupTooOld monitor the actual age.`,
  check: (input) => [
    ...etcdFindings(input.facts),
    ...volumeFindings(input.facts),
    ...claimFindings(input),
    ...suspended(input),
  ],
};

function etcdFindings({ etcd, etcdBackup, restoreDrill, hasOneHost, volumeBackup }: PolicyFacts): Finding[] {
  if (Object.keys(etcd).length === 0) return [];
  // The only server is rebuilt by `up`, from the backups of its volumes and secrets.
  if (etcdBackup === undefined && hasOneHost === true && volumeBackup !== undefined) return [];
  const backup = `${etcdKey}.backup`;
  if (etcdBackup === undefined) return [key(backup, "is missing, but etcd needs backups; set a store and a recipient")];
  const found = [...staleFindings(backup, etcdBackup)];
  if (!etcdBackup.encrypted)
    found.push(
      key(
        `${backup}.recipients`,
        "is empty, but archives contain all Secrets; add a key, created with npx quorum backup keygen",
      ),
    );
  if (!restoreDrill)
    found.push(key(`${etcdKey}.drill.enabled`, "is false, but backups need restore tests; set it to true"));
  return found;
}

function volumeFindings({ volumeBackup }: PolicyFacts): Finding[] {
  return volumeBackup === undefined ? [] : staleFindings("quorum:backup", volumeBackup);
}

function staleFindings(field: string, { schedule }: { schedule: string }): Finding[] {
  const hours = Math.round(largestGapHours(schedule));
  if (hours <= maxGapHours) return [];
  const text = `is "${schedule}", which leaves ${hours} h between two runs, but the maximum is ${maxGapHours} h; run it at least daily`;
  return [key(`${field}.schedule`, text)];
}

/** Ignores clock changes: a daily backup still counts as daily if one run a year is skipped. */
function largestGapHours(schedule: string): number {
  const runs = nextRuns(schedule, "Etc/UTC", new Date("2026-01-01T00:00:00Z"), countedRuns).map((run) => run.getTime());
  const gaps = runs.slice(1).map((run, index) => run - (runs[index] ?? run));
  return Math.max(0, ...gaps) / 3_600_000;
}

/** CronJobs that take backups: by the label that all of them have, or by their name. */
function suspended(input: PolicyInput): Finding[] {
  return objectsOf(input, "CronJob").flatMap((job) => {
    const about = /(^|-)(backup|restore-drill)(-|$)/.test(job.metadata.name);
    if (!about || at(job, "spec", "suspend") !== true) return [];
    return [finding(job, "spec.suspend", "is true, but backups must not be suspended; remove it")];
  });
}

export const protectedData: StackRule = {
  name: "protected-data",
  scope: "object",
  description: "Volumes are retained when their workloads are deleted, so that a mistake in a stack deletes no data.",
  check: ({ resources }) => resources.flatMap((resource) => dataFindings(resource, resources)),
};

function dataFindings({ object, kept }: PolicyResource, all: readonly PolicyResource[]): Finding[] {
  if (object.kind === "StorageClass") {
    const policy = object["reclaimPolicy"] ?? "Delete";
    if (policy === "Retain" || object.metadata.name === scratchClassName) return [];
    return [
      finding(
        object,
        "reclaimPolicy",
        `is ${show(policy)}, but volumes must be retained; set quorum:storage.retain to true`,
      ),
    ];
  }
  if (object.kind === "StatefulSet" && listOf(at(object, "spec", "volumeClaimTemplates")).length > 0) {
    const policies = ["whenDeleted", "whenScaled"] as const;
    const findings = policies.flatMap((when) => {
      const field = `spec.persistentVolumeClaimRetentionPolicy.${when}`;
      const value = at(object, "spec", "persistentVolumeClaimRetentionPolicy", when) ?? "Retain";
      return value === "Retain"
        ? []
        : [finding(object, field, `is ${show(value)}, but claims must be retained; set it to Retain or remove it`)];
    });
    return findings.length > 0 ? findings : namespaceFindings(object, all);
  }
  if (object.kind !== "PersistentVolumeClaim" || kept !== false) return [];
  return [
    finding(
      object,
      "",
      "is deleted with the stack, but volumes must be retained; set quorum:storage.retain, or retain of the service's volume, to true",
    ),
  ];
}

/** Deleting a namespace deletes every claim in it, regardless of the retention policy of its StatefulSet. */
function namespaceFindings(set: PolicyObject, all: readonly PolicyResource[]): Finding[] {
  const { namespace = "" } = set.metadata;
  const goes = all.some(
    ({ object, kept }) => object.kind === "Namespace" && object.metadata.name === namespace && kept === false,
  );
  if (!goes) return [];
  const text = `are deleted with namespace ${namespace} and the stack, but volumes must be retained; set quorum:storage.retain to true`;
  return [finding(set, "spec.volumeClaimTemplates", text)];
}

function key(object: string, text: string): Finding {
  return { object, field: "", text };
}
