import { isBuiltIn, isPostgresCluster } from "../../src/plan/objects/index.ts";
import { list, listOf } from "../../src/plan/util/index.ts";
import { customWorkloads } from "../../src/plan/workloads/index.ts";
import { at, finding, objectsOf } from "../object-fields.ts";
import type { Finding, PolicyInput, PolicyObject } from "../rule-types.ts";

const waiver = "backup: false if its data can be lost";

/** Claims without a backup or an explicit `backup: false`, and backups whose failure notifies no one. */
export function claimFindings(input: PolicyInput): Finding[] {
  const { unsavedVolumes, volumeBackup, backupSilence, enforcesBackups } = input.facts;
  const repository = volumeBackup === undefined ? " and quorum:backup, a repository outside the cluster" : "";
  const ofVolumes = unsavedVolumes.map(({ key, volumes, isJob }): Finding => {
    const fix = isJob ? "mount a volume of a service instead" : `set backup: true${repository}`;
    const text = `contain data, but there is no backup of ${list(volumes)}; ${fix}, or set ${waiver}`;
    // Every edition enforces the backups of services without any repository.
    const isAdvisory = !enforcesBackups && (isJob || volumeBackup !== undefined);
    return { object: key, field: "", text, ...(isAdvisory && { isAdvisory }) };
  });
  const others = [
    ...addedFindings(input, repository),
    ...(backupSilence === undefined ? [] : [{ object: backupSilence.key, field: "", text: backupSilence.text }]),
  ];
  return [...ofVolumes, ...others.map((item) => (enforcesBackups ? item : { ...item, isAdvisory: true }))];
}

function addedFindings(input: PolicyInput, repository: string): Finding[] {
  return input.resources.flatMap(({ object, isAdded = false, name = "" }) => {
    const entry = input.facts.addedEntries.find((item) =>
      name.startsWith(`${item.name}-${object.kind.toLowerCase()}-`),
    );
    if (!isAdded || entry === undefined || entry.backup === false) return [];
    const { key, backup } = entry;
    const report = (text: string) => [finding(object, "", text)];
    if (isPostgresCluster(object))
      return isScheduled(object, input)
        ? []
        : report(`has data, but no ScheduledBackup; add one, or in ${key} set ${waiver}`);
    if (backup === true) return [];
    if (object.kind === "PersistentVolumeClaim" || listOf(at(object, "spec", "volumeClaimTemplates")).length > 0)
      return report(`has data, but no backup; in ${key} set backup: true${repository}, or ${waiver}`);
    const hasVolumes =
      !isBuiltIn(object) && customWorkloads(object["spec"]).some(({ claimsGiB }) => claimsGiB.length > 0);
    return hasVolumes
      ? report(
          `has volumes of an operator, which quorum:backup does not include; use the operator's backups, and in ${key} set backup: false`,
        )
      : [];
  });
}

function isScheduled({ metadata: { name, namespace } }: PolicyObject, input: PolicyInput): boolean {
  return objectsOf(input, "ScheduledBackup").some(
    (object) =>
      object.metadata.namespace === namespace &&
      at(object, "spec", "cluster", "name") === name &&
      at(object, "spec", "suspend") !== true,
  );
}
