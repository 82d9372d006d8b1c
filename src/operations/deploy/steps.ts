import { describeEngine } from "../../engine/choose-engine.ts";
import type { Engine, UpOptions } from "../../engine/engine.ts";
import { deliveryFix } from "../../engine/inventory/delivered.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { ensureStackOwner } from "../../engine/stack-file/owner.ts";
import { writeUnavailable } from "../../engine/stack-file/unavailable.ts";
import { registryRuns } from "../../local/cluster-project.ts";
import { usesLocalRegistry } from "../../local/local-registry.ts";
import { NotCompiledError } from "../../local/toolchain/index.ts";
import { etcdJobsOf } from "../../plan/control-plane/etcd-jobs/index.ts";
import { requiredImages } from "../../plan/features/index.ts";
import { accessHints, withBalancedUrls } from "./access-hints.ts";
import { reportingKilledPods } from "./killed-pods.ts";
import { migrationsOf, withJobLogs } from "../stack/migration-logs.ts";
import { waitForCertificates } from "./certificates.ts";
import { ensureKubeconfig } from "../hosts/ensure-kubeconfig.ts";
import { compareHosts } from "../hosts/host-check.ts";
import { hostNeeds } from "../hosts/prepare-hosts.ts";
import { refuseDelivered } from "../gitops/refuse-delivered.ts";
import { guardingMigrations } from "./guard-migrations.ts";
import { holdOrders } from "./hold-orders.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import { engineOf, ignoreOutage, lacksKubeconfig, openEngine } from "../stack/open-engine.ts";
import { dataLossPrompt } from "../stack/data-loss-prompt.ts";
import { recordRelease } from "../releases/record-release.ts";
import type { Run } from "../stack/run.ts";
import { savingSecrets } from "../secrets/save-secrets.ts";
import { exporterImages } from "../../plan/catalog/index.ts";
import { list, refuse } from "../../plan/util/index.ts";
import { verboseOnly } from "../../system/progress.ts";
import { recordHostSteps } from "./unchanged-hosts.ts";
import { usesClusterRegistry } from "../../plan/images/index.ts";
import { guardEphemeral } from "../releases/ephemeral-guard.ts";
import { failureReason, RegistryError } from "../../oci/registry-error.ts";
import { isFailedRequest } from "../../system/kube-api/api-error.ts";
import type { Deployment, DeployRun } from "./deployment.ts";
import { countKnownAdvice } from "../releases/known-advice.ts";
import { readHistory } from "../releases/read-history.ts";
import { waitForBoot } from "../hosts/reach-hosts.ts";
import { refuseOtherStacks } from "../hosts/other-stacks.ts";
import { acmeIssuer } from "../../plan/ingress/index.ts";

/*
 * The steps of a deployment. deploy-stack.ts has their order.
 */

/**
 * Adds the third-party images of a stack to the registry that this checkout runs, if the stack pulls from it. For local hosts
 * `start` has done so, as they need some before the stack exists; images that a changed configuration needs are added here.
 *
 * @throws naming `npx quorum start`, if the program of an image would have to be compiled
 */
export async function fillLocalRegistry({ options, stack, log }: Run): Promise<void> {
  const config = stack.config();
  if (!usesLocalRegistry(config) || !registryRuns()) return;
  const { ensureImages } = await import("../../local/local-images.ts");
  const flags = Object.entries({ stack: stack.name, "config-file": options.configFile, context: options.context });
  const start = flags.flatMap(([name, value]) => (value === undefined ? [] : [`--${name} ${value}`])).join(" ");
  const unavailable = await ensureImages(requiredImages({ ...config, exporters: undefined }), verboseOnly(log)).catch(
    (error: unknown) => {
      if (!(error instanceof NotCompiledError)) throw error;
      throw new Error(
        `the stack needs an image that is not built yet, and ${error.message}; to compile it and deploy the stack: npx quorum start ${start}`,
        { cause: error },
      );
    },
  );
  // The stack file does not ask for exporters, and the app runs without them.
  for (const image of exporterImages(config.exporters))
    await ensureImages([image], log).catch((error: unknown) => {
      if (!(error instanceof NotCompiledError)) throw error;
      log(`${image} is skipped, as its image is not built yet; to compile it: npx quorum start ${start}`);
      unavailable.push(image);
    });
  writeUnavailable(workspace, stack.name, unavailable);
}

/** Before a repository's first deployment, creates the ID that identifies its stacks. */
export function ensureOwner(run: Run): Run {
  const isWritten = ensureStackOwner(workspace, run.stack.options.source, run.stack.config().owner, run.log);
  return isWritten ? { ...run, stack: run.stack.reload() } : run;
}

/** Selects the stack's engine for the steps that follow, and names it. A new clone gets its kubeconfig. @throws if this machine cannot use it */
export async function selectEngine(run: Run): Promise<Run> {
  const engine = await engineOf(run);
  const log = engine.engine === "direct" ? verboseOnly(run.log) : run.log;
  for (const line of describeEngine(engine)) log(line);
  if (lacksKubeconfig(run) && (await ensureKubeconfig(run.stack))?.isUnfinished === true)
    run.log("the installation of Kubernetes has not finished; up continues it");
  return { ...run, engine };
}

/** If the stack has a key, verifies that images built elsewhere are signed. */
export async function verifySignatures({ stack, log }: Run): Promise<void> {
  if (stack.config().security.signatures === undefined) return;
  const { refuseUnsigned } = await import("../supply-chain/stack-images.ts");
  await refuseUnsigned(stack.config({ secrets: "available" }), stack.name, log);
}

export const previewSignatures = (run: Run): Promise<void> =>
  verifySignatures(run).catch((error: unknown) => warnIfUnread(run, "the signatures of images", error));

export const previewEphemeral = (run: Run): Promise<void> =>
  guardEphemeral(run).catch((error: unknown) => warnIfUnread(run, "the namespaces of this ephemeral stack", error));

/** The preview of a pull request may lack the access that a check needs. */
function warnIfUnread({ log }: Run, subject: string, error: unknown): void {
  if (!(error instanceof RegistryError) && !isFailedRequest(error)) throw error;
  log(`warning: ${subject} are not checked: ${failureReason(error)}`);
}

/** Images for the cluster's registry depend on the cluster, so the engine would only build them after the host steps. */
export async function buildBeforeHosts(run: Run): Promise<void> {
  if (usesClusterRegistry(run.stack.config().images))
    await (await import("../images/cluster-images.ts")).buildBeforeHosts(run);
}

export async function copyPromotedImages(run: Run): Promise<void> {
  if (run.promotedFrom !== undefined && usesClusterRegistry(run.stack.config().images))
    await (await import("../images/cluster-images.ts")).copyPromotedImages(run);
}

export async function deleteOldImages(run: Run): Promise<void> {
  if (usesClusterRegistry(run.stack.config().images))
    await (await import("../images/cluster-images.ts")).deleteOldImages(run);
}

/** Compares the hosts with their plan. @throws with each host that denies the login, or each difference that blocks `up` */
export async function checkHosts(run: DeployRun): Promise<DeployRun> {
  if (run.offNodes !== undefined) return run;
  // The Pulumi CLI has secrets that are not known here, and reports failed SSH logins itself.
  const isDirect = await usesDirectEngine(run);
  const { controlPlane } = run.stack.config({ secrets: isDirect ? "required" : "available" });
  if (controlPlane.mode !== "kubeadm") return run;
  const settings = { workspace, controlPlane, log: run.log };
  const problems = await waitForBoot(settings, run.loginProblems ?? []);
  if (isDirect) refuse("the control plane", problems);
  // The hosts that have just come up could not be asked before.
  if (problems.length < (run.loginProblems ?? []).length)
    await refuseOtherStacks(controlPlane, { name: run.stack.name, owner: run.stack.config().owner });
  const triesLogin = isDirect && run.loginProblems === undefined;
  return { ...run, hosts: await compareHosts(settings, triesLogin, hostNeeds(run.stack.config())) };
}

export function printHostDifferences({ hosts, log }: DeployRun): void {
  for (const line of hosts?.differences ?? []) log(line);
}

/**
 * After a handover to a GitOps tool, the direct engine still updates images and hosts. The Pulumi CLI cannot skip the objects, and `dev`
 * is of no use without them.
 */
export async function checkHandover(run: Run, { caller }: Pick<Deployment, "caller">): Promise<void> {
  const isDev = caller === "dev";
  const { name } = run.stack;
  const forDev = `it would revert each change of dev; use another stack, or npx quorum handover quorum --stack ${name}`;
  if (isDev || !(await usesDirectEngine(run)))
    await refuseDelivered(run.stack, (tool) => (isDev ? forDev : deliveryFix(name, tool)));
}

/** The stack's own engine, which asks before it deletes data. */
export const openEngineForUp = (run: Run): Promise<Engine> =>
  openEngine(run, dataLossPrompt("up", run.options, run.log));

/** The engine mirrors and builds images, enforces the policy, runs the host steps, applies the objects and waits for them. */
export async function apply(run: DeployRun, deployment: Deployment): Promise<DeployRun> {
  const { caller, isStage = false, followsPassword = false, beforeApply, afterApply } = deployment;
  await beforeApply?.(run);
  const engine = await (deployment.openEngine ?? openEngineForUp)(run);
  const isDirect = caller !== "pulumi" && run.engine?.engine !== "cli";
  const needsAll = ["local-start", "local-resume", "hosts", "resize"].includes(caller);
  const up = (record?: UpOptions["onRollout"]) =>
    savingSecrets(run, record, (onRollout) =>
      guardingMigrations(run, deployment, (beforeWrite) =>
        engine.up({
          beforeWrite,
          repairsHosts: caller === "hosts" || caller === "resize",
          mirrorImages: async () => (await import("../images/mirror-images.ts")).mirrorImages(run),
          history: caller === "dev" ? undefined : () => readHistory(run, { needsAll, followsPassword }),
          beforeHostSteps: async () => run.hosts?.beforeSteps(),
          onRollout: async (rollout) => {
            await onRollout?.(rollout);
            // The direct engine has run all host steps by now, so a rollout that fails can be rolled back without them.
            if (isDirect && run.hosts !== undefined) await recordHostSteps(run);
            if (isDirect) await holdCertificates(run);
          },
        }),
      ),
    );
  // Pulumi's engine reports its rollout only after objects have changed.
  if (!isDirect) await holdCertificates(run);
  const deploy = () => (caller !== "dev" ? reportingKilledPods(run, () => recordRelease(run, up)) : up());
  const { outputs, summary } = await withJobLogs(run, migrationsOf(run.stack.config()), deploy).finally(
    () => isStage || countKnownAdvice(run),
  );
  if (!isDirect) await recordHostSteps(run);
  await afterApply?.({ ...run, outputs, summary });
  return { ...run, outputs, summary };
}

/** Adds the URLs that the cluster's load balancers report to the outputs. Those of local hosts are known in advance. */
export async function resolveUrls(run: DeployRun): Promise<DeployRun> {
  const { stack, outputs = {}, log } = run;
  if (hasLocalHosts(run)) return run;
  const { kubectl } = await openStackCluster(stack);
  return { ...run, outputs: await withBalancedUrls(outputs, stack.config(), stack.name, kubectl, log) };
}

/** Says how to reach the services that have no address in a cluster that quorum does not manage. */
export async function printAccessHints({ stack, log }: Run): Promise<void> {
  if (stack.config().controlPlane.mode !== "existing") return;
  const { config, kubectl } = await openStackCluster(stack);
  for (const line of await accessHints(config, kubectl)) log(line);
}

/** Reports what the cluster still has but its plan does not. */
export async function printRemainingDifferences({ hosts, log }: DeployRun): Promise<void> {
  for (const line of (await hosts?.remainingDifferences()) ?? []) log(line);
}

/** Runs the first backup of etcd and of volumes with new settings, after a deployment of the whole stack. */
export async function verifyBackups(run: Run): Promise<void> {
  const { backup, controlPlane } = run.stack.config();
  if ((backup ?? etcdJobsOf(controlPlane).backup) === undefined || run.options.targets !== undefined) return;
  await (await import("../backup/first-backups.ts")).runFirstBackups(run);
}

const getsCertificates = ({ stack, options }: Run): boolean =>
  acmeIssuer(stack.config().ingress) !== undefined && options.targets === undefined;

/** Runs before an Ingress can ask for a certificate. `verifyCertificates` reports the records, and any failure. */
async function holdCertificates(run: Run): Promise<void> {
  if (!getsCertificates(run) || lacksKubeconfig(run)) return;
  await openStackCluster(run.stack)
    .then(({ kubectl, config }) => holdOrders(kubectl, config))
    .catch(ignoreOutage);
}

/** Waits for the certificates of quorum's issuer, after a deployment of the whole stack. */
export async function verifyCertificates(run: Run): Promise<void> {
  if (!getsCertificates(run)) return;
  const { config, kubectl } = await openStackCluster(run.stack);
  // The records may have been corrected during the deployment.
  const records = await holdOrders(kubectl, config);
  for (const { text } of records) run.log(`warning: ${text}`);
  const elsewhere = records.filter(({ isIssued }) => !isIssued).map(({ hostname }) => hostname);
  const held = records.filter(({ isHeld }) => isHeld).map(({ hostname }) => hostname);
  const ordered = elsewhere.filter((hostname) => !held.includes(hostname));
  if (ordered.length > 0) run.log(`once DNS is right, HTTPS for ${list(ordered)} follows by itself`);
  if (held.length > 0)
    run.log(
      `no certificate is ordered for ${list(held)} yet; once DNS is right, run npx quorum up --stack ${run.stack.name} again`,
    );
  const seconds = Math.min(run.options.timeoutSeconds, 180);
  await waitForCertificates(kubectl, config, run.stack.name, seconds, run.log, elsewhere);
}

export function hasLocalHosts({ stack }: Run): boolean {
  const { controlPlane } = stack.config();
  return controlPlane.mode === "kubeadm" && controlPlane.local;
}

const usesDirectEngine = async (run: Run): Promise<boolean> => (await engineOf(run)).engine === "direct";
