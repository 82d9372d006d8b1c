import { type Problem, problemAt } from "../util/index.ts";
import type { backupSchema } from "../../config/schema/storage.ts";
import { scheduleTextProblems } from "../jobs/index.ts";
import type { Slice, ValueOf } from "../../config/schema/slice.ts";
import { dumpedDatabase } from "./database-dumps.ts";
import type { BackedUpService } from "./volume-backup.ts";

/** Settings that determine whether the stack's backups can run. */
export interface StorageSettings {
  readonly services: Readonly<Record<string, BackedUpService & { readonly autoscale?: object | undefined }>>;
  /** Keys of the manifests and charts whose volumes are backed up. @default none */
  readonly backedUpEntries?: readonly string[] | undefined;
  readonly backup?: CheckedBackup | undefined;
}

interface CheckedBackup extends Slice<
  ValueOf<typeof backupSchema>,
  "clone?" | "drill?.schedule" | "schedule" | "timeZone" | "keep"
> {
  readonly environment: Readonly<Record<string, unknown>>;
}

/** Environment variables that the backup sets itself. */
const ownVariables = /^(RESTIC_(REPOSITORY|PASSWORD)(_FILE|_COMMAND)?|RESTIC_CACHE_DIR|TMPDIR|PATH|HOME)$/;
const variableName = /^[A-Za-z_][A-Za-z0-9_]*$/;

/** All problems in the combination of volumes and their backups. Types are already checked. */
export function storageProblems(
  { services, backup, backedUpEntries = [] }: StorageSettings,
  declared = backup !== undefined,
  localPath = false,
): Problem[] {
  const nowhere = {
    value: "true",
    rule: "there is no backup repository",
    fix: "set quorum:backup.repository and password, or set this to false",
  };
  const problems: Problem[] = declared ? [] : backedUpEntries.map((key) => problemAt(`${key}.backup`, nowhere));
  let isNeeded = backedUpEntries.length > 0;
  for (const [name, service] of Object.entries(services)) {
    for (const [volume, { backup: backedUp }] of Object.entries(service.volumes ?? {})) {
      if (!backedUp) continue;
      isNeeded = true;
      const key = `quorum:services.${name}.volumes.${volume}.backup`;
      if (!declared) {
        problems.push(problemAt(key, nowhere));
      }
      if (service.port === undefined && dumpedDatabase(service, volume, backup?.clone ?? false) !== undefined)
        problems.push(
          problemAt(key, {
            rule: "needs a dump over the network, but the service has no port",
            fix: `set quorum:services.${name}.port, or backup: files`,
          }),
        );
      if (service.kind === "StatefulSet" && service.autoscale !== undefined) {
        problems.push(
          problemAt(key, {
            value: "true",
            rule: "each pod of a StatefulSet has its own volume, and autoscale changes their number",
            fix: "use replicas instead of autoscale",
          }),
        );
      }
    }
  }
  return backup === undefined ? problems : [...problems, ...backupProblems(backup, isNeeded, localPath)];
}

function backupProblems(backup: CheckedBackup, isNeeded: boolean, localPath: boolean): Problem[] {
  const problems: Problem[] = [];
  if (!isNeeded) {
    problems.push(
      problemAt("quorum:backup", {
        value: "set",
        rule: "no volume is backed up",
        fix: "set backup: true on a volume of a service, or remove it",
      }),
    );
  }
  problems.push(
    ...scheduleTextProblems("quorum:backup.schedule", backup.schedule, "quorum:backup.timeZone", backup.timeZone),
  );
  // An invalid time zone is reported once.
  if (backup.drill !== undefined)
    problems.push(...scheduleTextProblems("quorum:backup.drill.schedule", backup.drill.schedule, "", "Etc/UTC"));
  if (backup.clone === true && localPath) {
    problems.push(
      problemAt("quorum:backup.clone", {
        value: "true",
        rule: "local-path, the provisioner of the volumes, does not support cloning",
        fix: "remove it, or use the StorageClass of a CSI driver",
      }),
    );
  }
  if (Object.values(backup.keep).every((count) => count === 0)) {
    problems.push(
      problemAt("quorum:backup.keep", {
        rule: "is 0 everywhere, so all backups would be deleted",
        fix: "keep at least the last 1",
      }),
    );
  }
  for (const variable of Object.keys(backup.environment)) {
    const key = `quorum:backup.environment.${variable}`;
    if (!variableName.test(variable)) {
      problems.push(
        problemAt(key, {
          rule: "is not a valid name of an environment variable (letters, digits and underscores)",
          fix: "rename it",
        }),
      );
    } else if (ownVariables.test(variable)) {
      problems.push(
        problemAt(key, {
          rule: "is set by the backup itself",
          fix: "remove it, and set repository and password instead",
        }),
      );
    }
  }
  return problems;
}
