import { basename } from "node:path";
import { list } from "../../plan/util/index.ts";
import { differencesOf } from "../../plan/cluster/index.ts";
import { readRecord, recordText } from "../../config/record-file.ts";
import { writeAtomically } from "../../system/files.ts";
import { expectedClusterId, readClusterId } from "../../program/cluster/cluster-identity.ts";
import { readPath, withCluster } from "../../program/cluster/cluster-reads.ts";
import { readCluster, type UnreadFact } from "../../program/cluster/read-cluster.ts";
import { monitoredNamespaces, type ReadApiPath } from "../../program/cluster/scrape-targets.ts";
import { stackAccess } from "../../engine/kubernetes/cluster-access.ts";
import { type Options, readOptions } from "../options/options.ts";
import { loadStack, Stack, workspace } from "../../engine/stack-file/load-stack.ts";
import { clusterRecord } from "../../engine/stack-file/read-stack.ts";
import { type Log, printLine } from "../../system/output.ts";
import { isForbidden } from "../../system/kube-api/api-error.ts";
import { createRun } from "../create-run.ts";
import { tenantLogin } from "../../config/tenant.ts";
import { ensureKubeconfig } from "../../operations/hosts/ensure-kubeconfig.ts";

/** Keys of the stack file that set a recorded property, for clusters that do not show it. */
const stackKeyOf: Readonly<Record<string, string>> = {
  apiPorts: "controlPlane.apiPorts",
  dns: "controlPlane.dnsCaches",
  ingressClasses: "ingress.className",
  istio: "mesh.trustDomain",
  kubeletsSignThemselves: "monitoring.metricsServer.kubeletInsecureTls",
  metricsServer: "monitoring.metricsServer.enabled",
  nodes: "controlPlane.nodes",
  pods: "controlPlane.pods",
  policyEnforcer: "controlPlane.policyEnforcer",
  scrape: "monitoring.prometheus.scrape",
  storageClasses: "storage.className",
};

/** `npx quorum inspect`: writes what the plan of a stack depends on in its cluster to a file next to the stack file. */
export async function inspect(argv: string[]): Promise<number> {
  await inspectStack(createRun(readOptions("inspect", argv)).options, printLine);
  return 0;
}

/** @throws if the cluster does not respond at all; the file then stays as it is */
export async function inspectStack(options: Options, log: Log): Promise<void> {
  const { stack, configFile, context } = options;
  const stackOptions = { stack, configFile, context };
  const config = loadStack(stack, { ...stackOptions, withoutRecord: true });
  if (tenantLogin(config.controlPlane) !== undefined) {
    const missing = await ensureKubeconfig(new Stack({ ...stackOptions, withoutRecord: true }));
    if (missing !== undefined) throw new Error(missing.reason);
  }
  const file = clusterRecord(workspace, stackOptions);
  const before = readRecord(file);
  const { record, unread, last } = await withCluster(stackAccess(config, workspace, stack), async (kubectl) => {
    const read: ReadApiPath = (at) => readPath(kubectl, at);
    await read("/version");
    const id = await readClusterId(read).catch((error: unknown) => {
      if (!isForbidden(error)) throw error;
      return before?.id;
    });
    const last = (expectedClusterId({ ...config, cluster: before }) ?? id) === id ? before : undefined;
    return {
      last,
      ...(await readCluster(read, stack, monitoredNamespaces(config), {
        owner: config.owner,
        controlPlane: config.controlPlane,
        last,
        warn: log,
      })),
    };
  });
  const name = basename(file);
  if (last !== before)
    log(
      `warning: this is another cluster than the recorded one, and up now deploys to it; if that is a mistake, restore ${name} from Git`,
    );
  for (const line of unreadLines(unread, last !== undefined)) log(line);
  const changes = before === undefined ? [] : differencesOf(before, record);
  for (const { key, recorded, live } of changes) log(`${key}: ${recorded} → ${live}`);
  const text = recordText(record, stack);
  writeAtomically(file, text);
  if (before === undefined) log(`${name} is written: what the plan depends on in this cluster; commit it`);
  else if (text !== recordText(before, stack))
    log(`${name} is updated; npx quorum preview --stack ${stack} shows what changes`);
  else log(unread.length === 0 ? `${name} is up to date` : `${name} is unchanged, as far as the cluster could be read`);
}

function unreadLines(unread: readonly UnreadFact[], hasLast: boolean): string[] {
  const [first] = unread;
  if (first === undefined) return [];
  const kept = hasLast ? "their recorded values stay" : "the plan uses defaults for them";
  const keys = unread.flatMap(({ key }) => (stackKeyOf[key] === undefined ? [] : `quorum:${stackKeyOf[key]}`));
  const fix = keys.length === 0 ? "" : `; to set them yourself, use ${list(keys)}`;
  return [`warning: ${list(unread.map(({ key }) => key))} cannot be read (${first.reason}): ${kept}${fix}`];
}
