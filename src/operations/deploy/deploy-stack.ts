import { warnOfQuietFaults } from "./quiet-faults.ts";
import { checkCapacity } from "./check-capacity.ts";
import { requireDeployAccess } from "../access/deploy-access.ts";
import { shareReleases } from "../access/share-releases.ts";
import { checkPublished } from "../images/check-published.ts";
import { pinTags, previewPins } from "../images/pin-tags.ts";
import { chooseCluster } from "../stack/choose-cluster.ts";
import { checkCheckout, previewCheckout } from "../releases/check-checkout.ts";
import { guardEphemeral } from "../releases/ephemeral-guard.ts";
import { chooseSecrets, previewSecrets } from "../secrets/checkout-secrets.ts";
import { copySecretsForBackups } from "../secrets/copy-secrets.ts";
import { recoverSecrets } from "../secrets/recover-secrets.ts";
import * as steps from "./steps.ts";
import { deferHostSteps, previewDeferredSteps, skipUnchangedHosts } from "./unchanged-hosts.ts";
import { shareLogins } from "../../engine/hosts/shared-logins.ts";
import { printOutputs } from "./print-outputs.ts";
import { omitKnownAdvice } from "../releases/known-advice.ts";
import type { AppSource, Caller, Deployment, DeployRun } from "./deployment.ts";
import { resolveApp } from "./resolve-app.ts";
import { chooseRebuilds } from "../images/choose-rebuilds.ts";
import { printDue } from "./print-due.ts";
import { protectTenants, requireOffer } from "../tenants/guard-tenants.ts";
import { refuseSharedBackups } from "../tenants/shared-backups.ts";
import { checkUrls } from "./check-urls.ts";
import { refuseTakenNamespaces } from "../stack/taken-namespaces.ts";

/** A step returns a new run if it changes the stack's configuration, or has a result for later steps. */
type Step =
  | ((run: DeployRun, deployment: Deployment) => DeployRun | Promise<DeployRun>)
  | ((run: DeployRun, deployment: Deployment) => void | Promise<void>);

interface Row {
  readonly step: Step;
  /** The sources of the app to which it applies. @default all */
  readonly from?: readonly AppSource["from"][];
  /** The only callers to which it applies, or those to which it does not. @default it applies to all */
  readonly only?: readonly Caller[];
  readonly except?: readonly Caller[];
  /** Whether a deployment with `isStage` leaves it out. @default false */
  readonly isFinal?: boolean;
  /** What a preview does in its place, which must change nothing. */
  readonly preview: "same" | "skip" | Step;
}

/** The sources of a new app. A rollback, a new secret or the repair of a host must not be refused for what only concerns these. */
const newApp = ["checkout", "images"] as const;

/** The steps of every deployment and preview, in their order. */
const rows: readonly Row[] = [
  { step: pinTags, from: newApp, except: ["pulumi"], preview: previewPins },
  { step: chooseCluster, except: ["pulumi"], preview: "same" },
  { step: requireDeployAccess, from: [...newApp, "release"], only: ["command", "dev", "start"], preview: "skip" },
  { step: guardEphemeral, preview: steps.previewEphemeral },
  { step: resolveApp, preview: "same" },
  { step: requireOffer, preview: "same" },
  { step: checkCheckout, from: newApp, preview: previewCheckout },
  { step: steps.fillLocalRegistry, except: ["pulumi", "local-start", "local-resume"], preview: "skip" },
  { step: steps.ensureOwner, except: ["pulumi"], preview: "skip" },
  { step: steps.selectEngine, except: ["pulumi", "dev"], preview: "same" },
  { step: refuseTakenNamespaces, preview: "same" },
  { step: omitKnownAdvice, except: ["pulumi"], preview: "skip" },
  { step: steps.checkHandover, except: ["pulumi"], preview: "same" },
  { step: chooseRebuilds, from: newApp, preview: "same" },
  { step: chooseSecrets, from: newApp, except: ["pulumi"], preview: previewSecrets },
  { step: recoverSecrets, from: newApp, except: ["pulumi"], preview: "same" },
  // Images that already run need no signature, and their registry may have been on the host that is lost.
  { step: steps.verifySignatures, from: [...newApp, "release"], preview: steps.previewSignatures },
  { step: deferHostSteps, only: ["pulumi"], preview: previewDeferredSteps },
  { step: skipUnchangedHosts, except: ["pulumi", "local-resume", "hosts", "resize"], preview: "same" },
  { step: steps.checkHosts, except: ["pulumi", "local-resume"], preview: "skip" },
  { step: steps.printHostDifferences, except: ["resize"], preview: "skip" },
  { step: protectTenants, preview: "same" },
  { step: refuseSharedBackups, from: newApp, preview: "same" },
  { step: checkCapacity, from: newApp, preview: "same" },
  { step: checkPublished, from: newApp, except: ["pulumi"], preview: "same" },
  { step: steps.buildBeforeHosts, from: ["checkout"], except: ["pulumi"], preview: "skip" },
  { step: steps.copyPromotedImages, from: ["images"], preview: "skip" },
  { step: steps.apply, preview: "skip" },
  { step: copySecretsForBackups, except: ["pulumi", "dev"], preview: "skip" },
  { step: shareReleases, isFinal: true, preview: "skip" },
  { step: steps.deleteOldImages, from: newApp, isFinal: true, preview: "skip" },
  { step: steps.printRemainingDifferences, preview: "skip" },
  { step: steps.resolveUrls, except: ["pulumi"], isFinal: true, preview: "skip" },
  { step: steps.printAccessHints, except: ["pulumi"], isFinal: true, preview: "skip" },
  { step: steps.verifyBackups, isFinal: true, preview: "skip" },
  { step: steps.verifyCertificates, isFinal: true, preview: "skip" },
  { step: checkUrls, isFinal: true, preview: "skip" },
  { step: warnOfQuietFaults, isFinal: true, preview: "skip" },
  { step: printOutputs, except: ["pulumi"], isFinal: true, preview: "skip" },
  { step: printDue, from: newApp, only: ["command", "pulumi"], isFinal: true, preview: "skip" },
];

const rowsOf = ({ app, caller, isStage = false }: Deployment): Row[] =>
  rows.filter(
    ({ from = [app.from], only = [caller], except = [], isFinal = false }) =>
      from.includes(app.from) && only.includes(caller) && !except.includes(caller) && !(isFinal && isStage),
  );

/** Deploys a stack. Every command that does so calls this function. */
export async function deployStack(run: DeployRun, deployment: Deployment): Promise<DeployRun> {
  // An operation may replace or restart a host during its deployment.
  await using _logins = ["hosts", "resize"].includes(deployment.caller) ? undefined : shareLogins();
  for (const { step } of rowsOf(deployment)) run = (await step(run, deployment)) ?? run;
  return run;
}

/** Prepares and checks a deployment without changing anything. @returns the run whose changes the caller's engine then shows */
export async function previewStack(run: DeployRun, deployment: Deployment): Promise<DeployRun> {
  for (const { step, preview } of rowsOf(deployment))
    if (preview !== "skip") run = (await (preview === "same" ? step : preview)(run, deployment)) ?? run;
  return run;
}
