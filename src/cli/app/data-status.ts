import { isForbidden, type Kubectl, LiveObjects } from "../../engine/kubernetes/kubectl.ts";
import { annotationsOf, specOf, statusOf } from "../../engine/kubernetes/live-fields.ts";
import { claimIdentity, hasOtherData, restoredAnnotation } from "../../engine/kubernetes/migrations.ts";
import { hasSucceeded } from "../../engine/kubernetes/readiness.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import type { OutlinedMember } from "../../operations/records/outline.ts";
import { newVolumeAnnotation } from "../../plan/platform/index.ts";
import { list } from "../../plan/util/index.ts";

/** What ready pods and finished Jobs do not show: whether a database has the data and the schema that they expect. */
export class DataStatus {
  readonly #live: LiveObjects;
  readonly #stack: string;

  private constructor(live: LiveObjects, stack: string) {
    [this.#live, this.#stack] = [live, stack];
  }

  static async read(kubectl: Kubectl, members: readonly OutlinedMember[], stack: string): Promise<DataStatus> {
    const identities = members.flatMap(({ namespace, migrates = [], backups = [] }) => [
      ...migrates.map(claimIdentity),
      ...backups.flatMap(({ isDatabase, claim, cronJob }) =>
        isDatabase ? [claimIdentity({ namespace, name: claim }), cronJobIdentity(namespace, cronJob)] : [],
      ),
    ]);
    const found = await kubectl.get(identities).catch((error: unknown) => {
      if (!isForbidden(error)) throw error;
      return [];
    });
    return new DataStatus(new LiveObjects(found), stack);
  }

  /** @param run the latest Job of the member @returns undefined unless it is a migration whose database has other data by now */
  pendingLine({ name, migrates = [] }: OutlinedMember, run: KubeObject | undefined): string | undefined {
    // The row of a run that is active or has failed says more.
    if (run !== undefined && !hasSucceeded(run) && specOf(run).suspend !== true) return undefined;
    const replaced = migrates.filter((database) => {
      const claim = this.#live.find(claimIdentity(database));
      return claim !== undefined && hasOtherData(claim, run);
    });
    if (replaced.length === 0) return undefined;
    const databases = list([...new Set(replaced.map(({ service }) => service))]);
    return `the migration ${name} has not run on the data that ${databases} has now; npx quorum up --stack ${this.#stack} runs it`;
  }

  /** For each database whose claim is newer than its last backup, and was not restored. */
  emptyLines({ name, namespace, backups = [] }: OutlinedMember): string[] {
    return backups.flatMap(({ claim: claimName, cronJob: job, volume }) => {
      const claim = this.#live.find(claimIdentity({ namespace, name: claimName }));
      const cronJob = this.#live.find(cronJobIdentity(namespace, job));
      if (claim === undefined || cronJob === undefined || restoredAnnotation in annotationsOf(claim)) return [];
      const { lastSuccessfulTime } = statusOf(cronJob);
      const startedEmpty =
        lastSuccessfulTime === undefined
          ? annotationsOf(cronJob)[newVolumeAnnotation] === claim.metadata["uid"]
          : Date.parse(lastSuccessfulTime) < Date.parse(String(claim.metadata["creationTimestamp"]));
      if (!startedEmpty) return [];
      const command = (words: string): string => `npx quorum backup ${words} --stack ${this.#stack}`;
      return `${name} has started empty, although backups of an earlier volume exist, and is not backed up; restore them with ${command(`restore ${name}/${volume} --overwrite`)}, or keep this volume with ${command(`run ${name}/${volume} --replace`)}`;
    });
  }
}

const cronJobIdentity = (namespace: string, name: string) => ({
  apiVersion: "batch/v1",
  kind: "CronJob",
  namespace,
  name,
});
