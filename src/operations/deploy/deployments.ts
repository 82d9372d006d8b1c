import type { Deployer } from "../../engine/engine.ts";
import { unshared } from "../../system/kube-api/shared-reads.ts";
import { requireDeployAccess } from "../access/deploy-access.ts";
import { checkPublished } from "../images/check-published.ts";
import { pinTags, previewPins } from "../images/pin-tags.ts";
import { checkCheckout, previewCheckout } from "../releases/check-checkout.ts";
import { guardEphemeral } from "../releases/ephemeral-guard.ts";
import { omitKnownAdvice } from "../releases/known-advice.ts";
import { chooseSecrets, previewSecrets } from "../secrets/checkout-secrets.ts";
import { copySecretsForBackups } from "../secrets/copy-secrets.ts";
import { recoverSecrets } from "../secrets/recover-secrets.ts";
import { chooseCluster } from "../stack/choose-cluster.ts";
import { moveClusterRecord, previewRename } from "../stack/renamed-stack.ts";
import { recordEngine } from "../stack/open-engine.ts";
import { protectTenants, requireOffer } from "../tenants/guard-tenants.ts";
import { holdCertificates } from "./certificate-steps.ts";
import { printAccessHints, resolveUrls } from "./access-hints.ts";
import { refuseLockout, regainApiAccess } from "./api-access.ts";
import { checkPolicy, checkPolicyUnderPulumi, confirmDataLoss } from "./check-plan.ts";
import {
  checkHandover,
  checkHosts,
  previewEphemeral,
  previewSignatures,
  printHostDifferences,
  refuseHandoverForDev,
  verifySignatures,
} from "./check-stack.ts";
import type { Deployment, DeployRun, Step } from "./deployment.ts";
import { ensureOwner, fillLocalRegistry, selectEngine } from "./open-stack.ts";
import { buildBeforeHosts, mirrorImages } from "./prepare-images.ts";
import { printDue } from "./print-due.ts";
import { printOutputs } from "./print-outputs.ts";
import { deferHostSteps, previewDeferredSteps, recordHostSteps, skipUnchangedHosts } from "./unchanged-hosts.ts";

/* How the callers of `deployStack` differ from `up`: the steps that each leaves out, or replaces. */

type Replacement = readonly [Step<never>, Step<never> | undefined];

const without = (...steps: readonly Step<never>[]): Replacement[] => steps.map((step) => [step, undefined]);

/** A preview writes no file, logs in to no host for its checks, and only warns of what a pull request's account cannot read. */
export const forPreview = (deployment: Deployment): Deployment => ({
  ...deployment,
  isPreview: true,
  replaced: new Map([
    [pinTags, previewPins],
    [guardEphemeral, previewEphemeral],
    [checkCheckout, previewCheckout],
    [chooseSecrets, previewSecrets],
    [verifySignatures, previewSignatures],
    [deferHostSteps, previewDeferredSteps],
    [moveClusterRecord, previewRename],
    ...without(requireDeployAccess, fillLocalRegistry, ensureOwner, omitKnownAdvice, checkHosts, confirmDataLoss),
    ...without(regainApiAccess, refuseLockout),
    ...(deployment.replaced ?? []),
  ]),
});

/** Pulumi's own `up` or `preview`. Its program is already running: it has fixed the stack's values, builds its images, and prints its outputs. */
export const underPulumi = (deployer: Deployer): Deployment => ({
  app: { from: "checkout" },
  openEngine: () => Promise.resolve(deployer),
  replaced: new Map([
    [skipUnchangedHosts, deferHostSteps],
    [checkPolicy, checkPolicyUnderPulumi],
    ...without(pinTags, chooseCluster, requireDeployAccess, ensureOwner, selectEngine, omitKnownAdvice),
    ...without(fillLocalRegistry, checkHandover, chooseSecrets, recoverSecrets, checkHosts, checkPublished),
    ...without(mirrorImages, buildBeforeHosts, copySecretsForBackups, resolveUrls, printAccessHints, printOutputs),
    ...without(regainApiAccess, refuseLockout),
  ]),
});

/** `secret set` has asked for access before it stored the values. It builds nothing, needs no host, and no policy keeps a leaked key in use. */
export const forSecrets = (secrets: ReadonlyMap<string, string>, followsPassword: boolean): Deployment => ({
  app: { from: "serving", secrets },
  isStage: true,
  followsPassword,
  openEngine: async (run) => (await import("./secret-deployer.ts")).SecretDeployer.open(run, [...secrets.keys()]),
  replaced: new Map([
    ...without(requireDeployAccess, omitKnownAdvice, requireOffer, fillLocalRegistry, protectTenants, checkPolicy),
    ...without(skipUnchangedHosts, checkHosts, printHostDifferences, mirrorImages, buildBeforeHosts),
    ...without(holdCertificates, recordEngine, recordHostSteps, regainApiAccess, refuseLockout),
  ]),
});

/** `dev` always uses the direct engine, and goes on afterwards. */
export const forDev = (openEngine: NonNullable<Deployment["openEngine"]>): Deployment => ({
  app: { from: "checkout" },
  recordsRelease: false,
  isStage: true,
  openEngine,
  replaced: new Map([[checkHandover, refuseHandoverForDev], ...without(selectEngine, copySecretsForBackups)]),
});

/** `start` on another cluster than this machine's. */
export const forStart: Deployment = {
  app: { from: "checkout" },
  listsAllUrls: true,
  replaced: new Map(without(printDue)),
};

/** `start` on local hosts. It fills the local registry itself. @param resumes whether the hosts were a cluster before */
export const onLocalHosts = (resumes: boolean): Deployment => ({
  ...forStart,
  needsAll: true,
  expectsNoChange: resumes,
  replaced: new Map(
    without(requireDeployAccess, fillLocalRegistry, printDue, ...(resumes ? [skipUnchangedHosts, checkHosts] : [])),
  ),
});

interface HostOperation extends Pick<Deployment, "isStage" | "beforeVerify"> {
  /** It may change the cluster. */
  readonly beforePlan?: (run: DeployRun) => Promise<void>;
  /** Whether it has said how the hosts differ from their plan. @default false */
  readonly hasListedDifferences?: boolean;
}

/** The end of an operation on hosts, which must run their steps even if none has changed. */
export const onHosts = ({ beforePlan, hasListedDifferences = false, ...own }: HostOperation = {}): Deployment => ({
  ...own,
  app: { from: "running" },
  needsAll: true,
  repairsHosts: true,
  beforePlan: beforePlan && ((run) => unshared(() => beforePlan(run))),
  replaced: new Map(
    without(requireDeployAccess, skipUnchangedHosts, ...(hasListedDifferences ? [printHostDifferences] : [])),
  ),
});
