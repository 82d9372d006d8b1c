import type { Config } from "../../config/parse.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { outdatedRunsAnnotation, restoredAnnotation } from "../../engine/kubernetes/migrations.ts";
import { getMany } from "../../engine/kubernetes/read-objects.ts";
import { hasSucceeded } from "../../engine/kubernetes/readiness.ts";
import { ownersOf } from "../../engine/runtime/objects.ts";
import { jobLabel } from "../../plan/jobs/index.ts";
import { list } from "../../plan/util/index.ts";
import { migratedClaims } from "../../plan/workloads/index.ts";
import { printLine } from "../../system/output.ts";
import { membersOf } from "../pods/live-app.ts";

/** Records on claims that their data are replaced, so that the migrations which have succeeded so far run again. */
export async function markReplaced(
  { kubectl, config, namespace }: { readonly kubectl: Kubectl; readonly config: Config; readonly namespace: string },
  claims: readonly string[],
): Promise<void> {
  if (claims.length === 0) return;
  const others = membersOf(config).flatMap((member) => (member.kind === "job" ? member.namespace : []));
  const jobs = await Promise.all(
    [...new Set([namespace, ...others])].map((each) => getMany(kubectl, "jobs", each, jobLabel)),
  );
  const runs = jobs.flat().filter((job) => hasSucceeded(job) && ownersOf(job).length === 0);
  const annotations = {
    [restoredAnnotation]: new Date().toISOString(),
    [outdatedRunsAnnotation]: runs.map(({ metadata }) => String(metadata["uid"])).join(),
  };
  const options = { manager: "quorum-restore", evenIfInterrupted: true };
  for (const name of claims)
    await kubectl.patch("persistentvolumeclaims", { namespace, name }, { metadata: { annotations } }, options);
  const pending = [...migratedClaims(config)].flatMap(([job, databases]) =>
    databases.some((claim) => claim.namespace === namespace && claims.includes(claim.name)) ? job : [],
  );
  if (pending.length > 0) printLine(`the next up runs ${list(pending)} again, as these data may have an older schema`);
}
