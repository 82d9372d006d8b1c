import { stackLabel } from "../../../components/platform/stack-labels.ts";
import { defaultsOf } from "../../config/schema/editions.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { hasRunningPod, isMigration } from "../../engine/kubernetes/migrations.ts";
import { getPermitted } from "../../engine/kubernetes/read-objects.ts";
import { podsOf } from "../../engine/kubernetes/workload-pods.ts";
import { identityOf, type KubeObject } from "../../engine/runtime/objects.ts";
import { jobLabel } from "../../plan/jobs/index.ts";
import { pause } from "../../system/process.ts";
import { isActive, titleOf } from "../jobs/live-runs.ts";
import { cancelHint } from "../jobs/long-migrations.ts";
import type { Run } from "./run.ts";
import { membersOf } from "../pods/live-app.ts";
import { migrationsOf, withLogsOf } from "./migration-logs.ts";

const lookMilliseconds = 2000;

const nameOf = ({ metadata }: KubeObject): string => metadata.labels?.[jobLabel] ?? "";

/**
 * Waits while a migration of an earlier deployment runs, so that this one neither starts another nor deletes or suspends it. One whose
 * pod does not start is not waited for, as this deployment may be its fix.
 *
 * @returns the migrations that had not ended when this deployment began, as they are now
 * @throws after `--timeout`, if that is set
 */
export async function awaitEarlierMigrations(run: Run, kubectl: Kubectl): Promise<KubeObject[]> {
  const config = run.stack.config();
  const names = migrationsOf(config);
  if (names.length === 0 && !defaultsOf(config.edition).protectsMigrations) return [];
  const members = membersOf(config).filter(({ kind }) => kind !== "entry");
  const namespaces = [...new Set(members.map(({ namespace }) => namespace))];
  const read = async (type: "jobs" | "pods", labels: string) => {
    const found = namespaces.map((namespace) => getPermitted(kubectl, type, { namespace, labels }));
    return (await Promise.all(found)).flatMap((items) => items ?? []);
  };
  const earlier = (await read("jobs", `${stackLabel}=${run.stack.name},${jobLabel}`)).filter(
    (job) => isActive(job) && (isMigration(job) || names.includes(nameOf(job))),
  );
  if (earlier.length === 0) return [];
  const { hasTimeout, timeoutSeconds } = run.options;
  const ends = hasTimeout === true ? performance.now() + timeoutSeconds * 1000 : Infinity;
  const wait = async () => {
    for (let awaited: KubeObject | undefined; ; await pause(lookMilliseconds)) {
      const pods = await read("pods", jobLabel);
      const running = earlier.find((job) => hasRunningPod(job, pods));
      if (running === undefined) return;
      if (running !== awaited)
        run.log(
          `waiting for the job ${nameOf(running)} of an earlier deployment, which still runs; ${cancelHint(nameOf(running), run.stack.name)}`,
        );
      awaited = running;
      if (performance.now() > ends)
        throw new Error(
          `Job ${titleOf(running)} still runs after ${timeoutSeconds} s, so no object was changed; run the command again, without --timeout to wait until it ends`,
        );
    }
  };
  const jobs = earlier.map((job) => ({
    name: nameOf(job),
    kind: "job" as const,
    namespace: job.metadata.namespace ?? "",
  }));
  await withLogsOf(run, jobs, wait, (pod) => !earlier.some((job) => podsOf(job, [pod]).length > 0));
  return kubectl.get(earlier.map(identityOf));
}
