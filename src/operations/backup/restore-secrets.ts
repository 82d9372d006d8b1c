import {
  backedUpSecrets,
  isInitialPassword,
  secretStoreInBackup,
  type VolumeBackupPlan,
} from "../../plan/platform/index.ts";
import { list } from "../../plan/util/index.ts";
import { scriptCommand } from "../../../components/platform/backup-pods.ts";
import { templateOf } from "../../engine/kubernetes/live-fields.ts";
import { getOne } from "../../engine/kubernetes/read-objects.ts";
import { printLine } from "../../system/output.ts";
import { parseSavedSecrets } from "../secrets/read-backup.ts";
import { restoreStore } from "../secrets/restore-store.ts";
import { namespacesOfSecret, type Restarted, restartUsers, secretRunOf, writeSecret } from "./generated-secrets.ts";
import { runningPod } from "../jobs/job-end.ts";
import { type SecretInNamespace, type StoredPassword, storedPasswords } from "./stored-passwords.ts";
import { type BackupRun, cronJobOf } from "./volume-backups.ts";
import { type RestoreReport, uniqueName, volumeJob } from "./volume-jobs.ts";

/** What a restore has done with the generated Secrets. */
export interface RestoredSecrets {
  /** Workloads whose pods are being replaced, as they read a Secret that has changed. */
  readonly restarted: readonly Restarted[];
  /** Whether a password of the restored service is among the values. */
  readonly hasPassword: boolean;
}

/**
 * Gives generated Secrets the values that they had at a backup, as the restored data can depend on them. A Secret that is older than the
 * backup was not lost but rotated, and stays; so does a password that a database of this cluster has. The values that users set are restored too.
 *
 * @param policy `lost`: only Secrets that were generated after the backup
 */
export async function restoreSecrets(
  run: BackupRun,
  backup: VolumeBackupPlan,
  report: RestoreReport,
  policy: "lost" | "all" | "none",
): Promise<RestoredSecrets> {
  const secretRun = secretRunOf(run.config, run.kubectl, run.options);
  const secrets = backup.namespace === undefined ? backedUpSecrets(run.config.security.generatedSecrets) : [];
  if (report.secrets === "" || policy === "none") {
    if (report.secrets !== "")
      printLine(
        `the ${secrets.length > 0 ? "generated Secrets" : "secrets"} of this stack stay; if the data depend on those of the source, add --with-secrets`,
      );
    else if (secrets.length > 0) printLine("the snapshot has no generated Secrets, so those of this cluster stay");
    return { restarted: [], hasPassword: false };
  }
  const written: SecretInNamespace[] = [];
  let hasPassword = false;
  const saved = await savedSecrets(run, backup, report);
  const store = saved.get(secretStoreInBackup);
  const passwords = Object.keys(secretRun.engines ?? {})
    .filter((service) => service !== backup.service || report.login === true)
    .flatMap((service) =>
      Object.keys(run.config.services[service]?.secrets.env ?? {})
        .filter(isInitialPassword)
        .map((variable) => `services.${service}.secrets.env.${variable}`),
    );
  if (store !== undefined && backup.namespace === undefined)
    await restoreStore({ ...run, stack: run.options.stack, log: printLine }, store, policy === "all", passwords);
  for (const { name, keys } of secrets) {
    const live = await getOne(run.kubectl, "secrets", run.config.namespaces.apps, name);
    const data = (live?.["data"] ?? {}) as Readonly<Record<string, string>>;
    const differing = keys.filter((key) => (saved.get(`${name}/${key}`) ?? data[key]) !== data[key]);
    if (differing.length === 0) continue;
    const namespaces = await namespacesOfSecret(secretRun, name);
    const inNamespaces = namespaces.map((namespace) => ({ name, keys, namespace }));
    const stored = await storedPasswords(run.kubectl, inNamespaces, secretRun.engines);
    const isRestored = ({ workload }: StoredPassword) =>
      workload.metadata.namespace === run.namespace && workload.metadata.name === backup.service;
    // The restore has given a database this cluster's password, if it could.
    const staysInUse = (item: StoredPassword) =>
      !isRestored(item) || (report.login === true && (item.variable === undefined || isInitialPassword(item.variable)));
    const inUse = differing.filter((key) => stored.some((item) => item.key === key && staysInUse(item)));
    const desired = differing.filter((key) => !inUse.includes(key));
    const named = (some: readonly string[]) => list(some.map((key) => `${name}/${key}`));
    if (inUse.length > 0) printLine(`${named(inUse)}: stays, as a database of this cluster has that value`);
    if (desired.length === 0) continue;
    const isLost = !(Date.parse(String(live?.metadata["creationTimestamp"])) < Date.parse(report.time));
    const needed = desired.filter((key) => policy === "all" || isLost || stored.some((item) => item.key === key));
    const rotated = desired.filter((key) => !needed.includes(key));
    if (rotated.length > 0)
      printLine(
        `${named(rotated)}: was rotated after the backup, and stays; if the data need the old value, add --with-secrets`,
      );
    if (needed.length === 0) continue;
    const values = Object.fromEntries(needed.map((key) => [key, saved.get(`${name}/${key}`) ?? ""]));
    printLine(`${named(needed)}: gets the value of the backup`);
    for (const namespace of namespaces) await writeSecret(run.kubectl, name, namespace, { ...data, ...values });
    written.push(...inNamespaces);
    hasPassword ||= stored.some((item) => needed.includes(item.key));
  }
  return { restarted: await restartUsers(secretRun, written), hasPassword };
}

/** The values of a backup in Base64, by `<secret>/<key>`. They are read through an exec, so that they are in no log. */
async function savedSecrets(
  run: BackupRun,
  backup: VolumeBackupPlan,
  { repository, secrets }: RestoreReport,
): Promise<ReadonlyMap<string, string>> {
  const { kubectl, namespace, options } = run;
  const job = volumeJob(await cronJobOf(run, backup), { mode: "hold", name: uniqueName(backup.job) });
  await kubectl.create(job);
  try {
    const pod = await runningPod(kubectl, namespace, job.metadata.name, options);
    const container = templateOf(job).spec?.containers[0]?.name ?? "";
    const command = scriptCommand("secrets", repository, secrets);
    return parseSavedSecrets(await kubectl.exec({ name: pod, namespace, container }, command));
  } finally {
    await kubectl.delete("jobs", { name: job.metadata.name, namespace });
  }
}
