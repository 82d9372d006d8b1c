import { deliveryFix } from "../../engine/inventory/delivered.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { compareHosts } from "../hosts/host-check.ts";
import { hostNeeds } from "../hosts/prepare-hosts.ts";
import { refuseDelivered } from "../gitops/refuse-delivered.ts";
import { engineOf } from "../stack/open-engine.ts";
import type { Run } from "../stack/run.ts";
import { refuse } from "../../plan/util/index.ts";
import { guardEphemeral } from "../releases/ephemeral-guard.ts";
import { failureReason, RegistryError } from "../../oci/registry-error.ts";
import { isFailedRequest } from "../../system/kube-api/api-error.ts";
import type { DeployRun } from "./deployment.ts";
import { waitForBoot } from "../hosts/reach-hosts.ts";
import { refuseOtherStacks } from "../hosts/other-stacks.ts";

/* The checks of a deployment that need no plan. */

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

/** Compares the hosts with their plan. @throws with each host that denies the login, or each difference that blocks `up` */
export async function checkHosts(run: DeployRun): Promise<DeployRun> {
  if (run.skipsHosts === true) return run;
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

/** After a handover to a GitOps tool, the direct engine still updates images and hosts. The Pulumi CLI cannot skip the objects. */
export async function checkHandover(run: Run): Promise<void> {
  if (!(await usesDirectEngine(run))) await refuseDelivered(run.stack, (tool) => deliveryFix(run.stack.name, tool));
}

/** `dev` is of no use without the objects. */
export async function refuseHandoverForDev({ stack }: Run): Promise<void> {
  const fix = `it would revert each change of dev; use another stack, or npx quorum handover quorum --stack ${stack.name}`;
  await refuseDelivered(stack, () => fix);
}

const usesDirectEngine = async (run: Run): Promise<boolean> => (await engineOf(run)).engine === "direct";
