import type { Engine, UpOptions } from "../../engine/engine.ts";
import { warnOfQuietFaults } from "./quiet-faults.ts";
import { checkCapacity } from "./check-capacity.ts";
import { checkPublished } from "../images/check-published.ts";
import { pinTags } from "../images/pin-tags.ts";
import { chooseCluster } from "../stack/choose-cluster.ts";
import { checkCheckout, type CheckoutArguments } from "../releases/check-checkout.ts";
import { guardEphemeral } from "../releases/ephemeral-guard.ts";
import { promoteImages } from "../releases/promote.ts";
import { type Flags, type Run, runSteps } from "../stack/run.ts";
import { chooseSecrets } from "../secrets/checkout-secrets.ts";
import { keepRunningSecrets, withNewSecrets, withPullPasswords } from "../secrets/kept-secrets.ts";
import * as steps from "./steps.ts";
import { skipUnchangedHosts } from "./unchanged-hosts.ts";
import { shareReads } from "../../system/read-proxy.ts";
import { shareLogins } from "../../engine/hosts/shared-logins.ts";
import { printOutputs } from "./print-outputs.ts";
import { countKnownAdvice, omitKnownAdvice } from "../releases/known-advice.ts";
import { readHistory } from "../releases/read-history.ts";

export type DeployArguments = CheckoutArguments & Flags<"set-secrets">;

/** Where a deployment gets its services, jobs and images. Hosts always come from the stack file. */
export type AppSource =
  /** The stack file, and images that are built from the code beside it. */
  | { readonly from: "checkout" }
  /** The stack file, with the images of a stack or of a JSON file. */
  | { readonly from: "images"; readonly of: string }
  /** An earlier release; by default the one before the release that runs. */
  | { readonly from: "release"; readonly number?: number | undefined }
  /** The last deployed release with all its sections, and with new values of these secrets. */
  | { readonly from: "serving"; readonly secrets: ReadonlyMap<string, string> }
  /** What the cluster runs now. */
  | { readonly from: "running" };

/** What a command does itself, before or during its deployment. */
export interface DeployHooks extends Pick<UpOptions, "applied" | "ready" | "expectsNoChange"> {
  /** Whether another deployment follows, so that this one neither verifies the stack nor prints its outputs. @default false */
  readonly isStage?: boolean;
  /** Whether the command adds the third-party images to the local registry. @default false */
  readonly fillsRegistry?: boolean;
  /** Whether the command has listed how the hosts differ from their plan. @default false */
  readonly listsHosts?: boolean;
  /** Whether the URLs of the platform are printed even if nothing has changed. @default false */
  readonly listsAllUrls?: boolean;
  /** Whether the command has worked on the hosts, which must then run their steps even if none has changed. @default false */
  readonly needsHosts?: boolean;
  /** Opens the engine of `dev`, which replaces the stack's own, and records no release. */
  readonly openDevEngine?: ((run: Run) => Promise<Pick<Engine, "up">>) | undefined;
  /** The engine of a plain `pulumi up`, whose program is already running. That has fixed the stack's values, and prints its outputs. */
  readonly pulumiUp?: Pick<Engine, "up"> | undefined;
  /** Runs once the hosts are checked, before the engine starts. */
  readonly beforeApply?: (run: Run) => Promise<void>;
  /** Runs once the objects are ready. A failed verification must not leave such work undone. */
  readonly afterApply?: (run: Run) => Promise<void>;
}

/** Deploys a stack. Every command that does so calls this function, so a step that is added here applies to all of them. */
export async function deployStack(run: Run<DeployArguments>, app: AppSource, hooks: DeployHooks = {}): Promise<Run> {
  const {
    isStage,
    fillsRegistry,
    listsHosts,
    listsAllUrls,
    needsHosts,
    openDevEngine,
    pulumiUp,
    beforeApply,
    afterApply,
    ...upOptions
  } = hooks;
  const isDev = openDevEngine !== undefined;
  const isCommand = pulumiUp === undefined;
  const isLast = isStage !== true;
  using _reads = shareReads();
  // An operation may replace or restart a host during its deployment.
  await using _logins = needsHosts === true ? undefined : shareLogins();
  return await runSteps(run, [
    isCommand && (app.from === "checkout" || app.from === "images") && pinTags,
    isCommand ? (current: Run) => resolveApp(current, app) : guardEphemeral,
    (app.from === "checkout" || app.from === "images") && checkCheckout,
    isCommand && fillsRegistry !== true && steps.fillLocalRegistry,
    isCommand && steps.ensureOwner,
    isCommand && !isDev && steps.printEngine,
    isCommand && omitKnownAdvice,
    isCommand && ((current: Run) => steps.checkHandover(current, isDev)),
    isCommand && (app.from === "checkout" || app.from === "images") && ((current: Run) => chooseSecrets(current)),
    // Images that already run need no signature, and their registry may have been on the host that is lost.
    app.from !== "running" && app.from !== "serving" && steps.verifySignatures,
    isCommand &&
      upOptions.expectsNoChange !== true &&
      needsHosts !== true &&
      ((current: Run) => skipUnchangedHosts(current, app.from === "checkout" || app.from === "images")),
    isCommand && upOptions.expectsNoChange !== true && steps.checkHosts,
    listsHosts !== true && steps.printHostDifferences,
    // A rollback or the repair of a host must not be refused.
    (app.from === "checkout" || app.from === "images") &&
      ((current: Run) => checkCapacity(current, current.hosts === undefined ? "nodes" : "ssh")),
    (app.from === "checkout" || app.from === "images") && checkPublished,
    isCommand && app.from === "checkout" && steps.buildBeforeHosts,
    beforeApply ?? false,
    (current: Run) =>
      steps
        .apply(
          current,
          {
            ...upOptions,
            history: isDev ? undefined : () => readHistory(current, needsHosts === true || fillsRegistry === true),
          },
          { openDevEngine, pulumiUp },
        )
        .finally(() => isLast && countKnownAdvice(current)),
    afterApply ?? false,
    isLast && app.from === "checkout" && steps.deleteOldImages,
    steps.printRemainingDifferences,
    isLast && isCommand && steps.resolveUrls,
    isLast && isCommand && steps.printAccessHints,
    isLast && steps.verifyBackups,
    isLast && steps.verifyCertificates,
    isLast && !isDev && warnOfQuietFaults,
    isLast && isCommand && ((current: Run) => printOutputs(current, listsAllUrls)),
  ]);
}

/** The app of `up` and `preview`. */
export function appOf({ "images-from": of }: DeployArguments): AppSource {
  return of === undefined ? { from: "checkout" } : { from: "images", of };
}

/** Selects the cluster, and returns the run with the stack that a deployment of this app applies there. Changes nothing. */
export async function resolveApp(given: Run, app: AppSource): Promise<Run> {
  const run = await runSteps(given, [chooseCluster, guardEphemeral]);
  switch (app.from) {
    case "checkout":
      return run;
    case "images":
      return promoteImages({ ...run, stack: await withPullPasswords(run) }, app.of);
    case "release": {
      const restored = await (await import("../releases/restore-release.ts")).restoreRelease(run, app.number);
      return keepRunningSecrets(restored, { isRollback: true });
    }
    case "serving":
      return withNewSecrets(await (await import("../releases/serving-app.ts")).readServingApp(run), app.secrets);
    case "running":
      return (await (await import("../releases/running-app.ts")).readRunningApp(run)).run;
  }
}
