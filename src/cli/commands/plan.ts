import { existsSync } from "node:fs";
import { join } from "node:path";
import { planConnections } from "../../plan/connections/index.ts";
import { withLayout } from "../../plan/control-plane/balancer/index.ts";
import {
  clusterLines,
  formatChange,
  formatPlan,
  hostStepReferences,
  planWithLiveMembers,
  planChange,
  planControlPlane,
} from "../../plan/control-plane/index.ts";
import { clusterWarnings } from "../../plan/cluster/index.ts";
import { policyEnforcerWarnings } from "../../plan/platform/index.ts";
import type { ControlPlanePlan } from "../../plan/control-plane/layout/index.ts";
import { refuse } from "../../plan/util/index.ts";
import { capacityTable } from "../../plan/capacity/index.ts";
import { hostServiceWarnings, servicePortWarnings } from "../../plan/ingress/index.ts";
import { capacityOf, reportCapacity } from "../../operations/deploy/check-capacity.ts";
import { queryStack, clusterJson } from "../../operations/hosts/query-cluster.ts";
import { stackOnHosts } from "../../operations/control-plane/stack-on-hosts.ts";
import { missingAddonWarnings } from "../../config/missing-addons.ts";
import { withObjects } from "../../engine/stack-file/with-objects.ts";
import { withRevision } from "../diff/base.ts";
import { kubeconfigFile } from "../../engine/kubernetes/cluster-access.ts";
import { writeBundle } from "../../operations/control-plane/plan-bundle.ts";
import { formatExisting, reportExisting } from "../../operations/control-plane/existing-report.ts";
import { loadStack, workspace } from "../../engine/stack-file/load-stack.ts";
import { type Options, readOptions } from "../options/options.ts";
import { printLine, printToStderr } from "../../system/output.ts";
import { createRun } from "../create-run.ts";
import { openStackCluster } from "../../operations/stack/open-cluster.ts";

/**
 * `npx quorum plan`: prints the plan of the stack's control plane, the effect of each failure, and the differences to the
 * running cluster; with `--offline`, it does not connect to the cluster. With `--base REV`, it prints the changes from
 * that Git revision's plan, one etcd member at a time; `--dead HOST,…` lists hosts that have already failed. With
 * `--bundle DIR`, it writes the steps of the plan to a directory for hosts without SSH.
 */
export async function plan(argv: string[]): Promise<number> {
  const options = readOptions("plan", argv);
  const { stack, json, base, dead, bundle } = options;
  if (base === undefined && dead.length > 0)
    throw new Error("--dead needs --base, the revision whose plan includes the lost hosts");
  if (base !== undefined && bundle !== undefined)
    throw new Error("--bundle writes a complete plan and --base only compares two; use one of them");
  const loaded = createRun(options).stack;
  const config = loaded.config();
  const { controlPlane, images } = config;
  if (controlPlane.mode === "existing") {
    const { context } = controlPlane;
    if (bundle !== undefined)
      throw new Error(
        `stack ${stack} uses the existing cluster of context "${context}": it has no host steps to bundle`,
      );
    const found = await reportExisting(config, (await openStackCluster(loaded)).kubectl);
    for (const warning of clusterWarnings(config)) printToStderr(`warning: ${warning}`);
    printLine(
      json
        ? JSON.stringify({ mode: "existing", context, found }, null, 2)
        : `stack ${stack} uses the existing cluster of context "${context}", which quorum does not manage\n${formatExisting(found, options.markdown ? "markdown" : "text")}`,
    );
    return 0;
  }
  const planned = planControlPlane(controlPlane);
  const format = options.markdown ? "markdown" : "text";
  if (bundle !== undefined) {
    const references = hostStepReferences(controlPlane, images);
    const context = { settings: controlPlane, plan: planned, mirror: images.mirror, images: references };
    const files = writeBundle(context, bundle);
    printLine(`${files.length} files in ${bundle}: see its README.md for the steps on each host`);
    return 0;
  }
  if (base === undefined) {
    const isDeployed = existsSync(kubeconfigFile(workspace, stack));
    const cluster = isDeployed && options.offline !== true ? await queryStack(loaded) : undefined;
    const response = cluster?.answer;
    const livePlan =
      response !== undefined && "value" in response ? planWithLiveMembers(planned, response.value) : planned;
    const clusterStatus = response && clusterLines(planned, response);
    const onHosts = await stackOnHosts(config, cluster && (await openStackCluster(loaded)).kubectl);
    // Charts are only rendered if they may provide something that is missing.
    const missing = missingAddonWarnings(config).length > 0 ? missingAddonWarnings(await withObjects(config)) : [];
    const run = { stack: loaded, log: printToStderr };
    const capacity = await capacityOf(run, options.offline === true ? "file" : "nodes");
    const shown = { ...onHosts, capacity: capacity && capacityTable(capacity, format) };
    const page = () =>
      formatPlan(livePlan, format, planConnections(withLayout(config)), controlPlane.ssh.port, clusterStatus, shown);
    const document = () => ({
      ...livePlan,
      ...onHosts,
      capacity: capacity?.rows,
      ...(cluster && { cluster: clusterJson(cluster) }),
    });
    for (const warning of [
      ...policyEnforcerWarnings(controlPlane),
      ...hostServiceWarnings(config),
      ...servicePortWarnings(config),
      ...missing,
    ])
      printToStderr(`warning: ${warning}`);
    printLine(json ? JSON.stringify(document(), null, 2) : page().trimEnd());
    reportCapacity(run, capacity && { ...capacity, outlook: [] });
    return 0;
  }
  const before = await planAt(base, options);
  if (before === undefined) {
    printLine(`at ${base}, stack ${stack} had no control plane: all of it is new`);
    return 0;
  }
  const change = planChange(before, planned, dead);
  refuse("the change of the control plane", change.problems);
  printLine(json ? JSON.stringify(change, null, 2) : formatChange(change, format).trimEnd());
  return 0;
}

/** The plan of the stack file at a Git revision. */
async function planAt(base: string, options: Options): Promise<ControlPlanePlan | undefined> {
  const file = `Pulumi.${options.stack}.yaml`;
  return withRevision(workspace.root, base, ({ directory }) => {
    const copy = join(directory, file);
    if (!existsSync(copy))
      throw new Error(`--base is "${base}", but ${file} cannot be read there: that commit has no such file`);
    const { controlPlane } = loadStack(options.stack, { configFile: copy });
    return Promise.resolve(controlPlane.mode === "existing" ? undefined : planControlPlane(controlPlane));
  });
}
