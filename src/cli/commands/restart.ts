import { serviceNamespaces } from "../../engine/diagnosis/cause.ts";
import { refuseUnfinishedRestores } from "../../engine/inventory/data-guards.ts";
import { readDelivery } from "../../engine/inventory/delivered.ts";
import { servingKinds, specOf } from "../../engine/kubernetes/live-fields.ts";
import { isStopped } from "../../engine/kubernetes/overrides.ts";
import { restartWorkload } from "../../engine/kubernetes/restart.ts";
import { waitUntilReady } from "../../engine/rollout/wait.ts";
import { list } from "../../plan/util/index.ts";
import { type LiveMember, membersOf, readMembers, selectMembers } from "../../operations/pods/live-app.ts";
import { readWords } from "../options/options.ts";
import { printLine } from "../../system/output.ts";
import { deployTimeoutSeconds } from "../../operations/stack/deploy-timeout.ts";
import { createRun } from "../create-run.ts";
import { openStackCluster } from "../../operations/stack/open-cluster.ts";
import { requireAccess, restartPermissions } from "../../engine/kubernetes/require-access.ts";

/** `npx quorum restart`: replaces the pods of services as a rollout does, and waits for the new ones. */
export async function restart(argv: string[]): Promise<number> {
  const { words, options } = readWords("restart", argv);
  const { config, kubectl } = await openStackCluster(createRun(options).stack, { mustOwn: true });
  if (words.length === 0)
    throw new Error(`the service is missing; restart takes one or more of ${list(Object.keys(config.services))}`);
  const [members, tool] = await Promise.all([
    readMembers(kubectl, selectMembers(membersOf(config), words), ["deployments", "statefulsets", "daemonsets"]),
    readDelivery(kubectl, options.stack, config.namespaces.apps),
  ]);
  const workloads = members.flatMap((member) => member.workloads);
  refuseUnfinishedRestores(workloads);
  for (const member of members) refuseWithoutPods(member, options.stack);
  await requireAccess(kubectl, restartPermissions(workloads));
  // Flux removes the fields of kubectl's own managers, which would restart the pods again.
  const manager = tool === "flux" ? "flux-client-side-apply" : undefined;
  const startedAt = performance.now();
  printLine(`restarting ${list(words)}`);
  for (const workload of workloads) await restartWorkload(kubectl, workload, manager);
  await waitUntilReady(workloads, {
    kubectl,
    services: serviceNamespaces(config),
    timeoutSeconds: deployTimeoutSeconds(options, config),
    log: () => undefined,
    onDiagnoses: ({ news }) => news.forEach((line) => printLine(line)),
  });
  printLine(`ready after ${Math.round((performance.now() - startedAt) / 1000)} s`);
  return 0;
}

function refuseWithoutPods({ name, kind, workloads }: LiveMember, stack: string): void {
  if (kind === "job") throw new Error(`${name} is a job; run it with npx quorum job run ${name} --stack ${stack}`);
  if (!workloads.some((workload) => servingKinds.has(workload.kind)))
    throw new Error(`${name} is not deployed; run npx quorum up --stack ${stack}`);
  if (workloads.every(isStopped))
    throw new Error(`${name} is stopped; start it with npx quorum scale ${name} reset --stack ${stack}`);
  if (workloads.every((workload) => specOf(workload).replicas === 0))
    throw new Error(`${name} is paused; raise services.${name}.replicas, and run npx quorum up --stack ${stack}`);
}
