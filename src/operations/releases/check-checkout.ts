import { isEphemeral } from "../../config/ephemeral.ts";
import { defaultsOf } from "../../config/schema/editions.ts";
import { refusedExitCode } from "../../engine/inventory/data-guards.ts";
import { pageImage } from "../../plan/catalog/index.ts";
import { attempt } from "../../plan/util/index.ts";
import { ExitError, Interrupted } from "../../system/errors.ts";
import { canPrompt, confirm } from "../../system/prompt.ts";
import type { Flags, Run } from "../stack/run.ts";
import { readCheckout, relationTo, runningCommit } from "./checkout.ts";
import { timeAgo } from "./history-table.ts";
import { lastDeployed, listReleases } from "../records/release-store.ts";
import { type Checkout, parseRelease, type Release, shortCommit } from "../records/release.ts";
import { reachCluster } from "../stack/reach-cluster.ts";
import { openStackCluster } from "../stack/open-cluster.ts";

export type CheckoutArguments = Flags<"allow-older" | "build"> & { readonly "images-from"?: string | undefined };

/** Something that a deployment would undo. */
interface Objection {
  readonly text: string;
  /** Whether it may be intended, so that only a terminal is asked. */
  readonly isDoubt?: boolean;
}

/**
 * Compares the checkout with the release that runs, before anything is built.
 *
 * @throws ExitError if the checkout is older, or would replace promoted images
 */
export async function checkCheckout(run: Run<CheckoutArguments>): Promise<Run> {
  const [checkout, running] = await Promise.all([readCheckout(), readRunning(run)]);
  const checked = { ...run, checkout };
  await refuseUndoing(checked, running, run.options.yes !== true && canPrompt());
  return checked;
}

/** Says in a preview what `up` would object to. */
export async function previewCheckout(run: Run<CheckoutArguments>): Promise<void> {
  const [checkout, running] = await Promise.all([readCheckout(), readRunning(run)]);
  for (const { text } of await objectionsTo({ ...run, checkout }, running)) run.log(`warning: ${text}`);
}

/** A stack may have no cluster yet, and an account no access to its releases; the deployment reports what it needs itself. */
async function readRunning(run: Run<CheckoutArguments>): Promise<Release | undefined> {
  const { owner } = run.stack.config();
  if (owner === undefined || isEphemeral(run.stack.sections())) return undefined;
  try {
    const opened = (await reachCluster(run)) ? await openStackCluster(run.stack) : undefined;
    const stored = opened && lastDeployed(await listReleases(opened.kubectl, { stack: run.stack.name, owner }));
    return stored && attempt(() => parseRelease(stored));
  } catch (error) {
    if (error instanceof Interrupted) throw error;
    return undefined;
  }
}

async function refuseUndoing(
  run: Run<CheckoutArguments>,
  running: Release | undefined,
  mayAsk: boolean,
): Promise<void> {
  const isStrict = defaultsOf(run.stack.config().edition).protectsRunningRelease;
  const objections = await objectionsTo(run, running);
  const refused = objections.find(({ isDoubt }) => isStrict && isDoubt !== true);
  if (refused !== undefined) throw new ExitError(`nothing was changed: ${refused.text}`, refusedExitCode);
  for (const { text } of objections) run.log(`warning: ${text}`);
  if (isStrict && mayAsk && objections.length > 0) await confirm();
}

async function objectionsTo(run: Run<CheckoutArguments>, running: Release | undefined): Promise<Objection[]> {
  if (running === undefined || isEphemeral(run.stack.sections())) return [];
  const { checkout, options } = run;
  const isCompared = checkout !== undefined && options["allow-older"] !== true;
  return [...(isCompared ? await commitObjections(run, checkout, running) : []), ...buildObjections(run, running)];
}

async function commitObjections(
  { stack }: Run<CheckoutArguments>,
  head: Checkout,
  running: Release,
): Promise<Objection[]> {
  const relation = await relationTo(running, head);
  const runs = `${shortCommit(runningCommit(running)?.commit ?? "")}, which stack ${stack.name} runs (release ${running.number}, ${timeAgo(running.time, Date.now())} by ${running.user})`;
  const anyway = `npx quorum up --stack ${stack.name} --allow-older`;
  const checkout = `this checkout (${shortCommit(head.commit)})`;
  switch (relation) {
    case "contains":
      return [];
    case "behind":
      return [
        { text: `${checkout} is older than ${runs}; run git pull. To go back, use npx quorum rollback, or ${anyway}` },
      ];
    case "unknown":
      return [{ text: `${checkout} does not have ${runs}; run git pull. If that commit was never pushed: ${anyway}` }];
    case "diverged":
      return [
        { text: `${checkout} is on another branch than ${runs}, so it undoes what only that has`, isDoubt: true },
      ];
  }
}

function buildObjections({ stack, options }: Run<CheckoutArguments>, { number, promotedFrom }: Release): Objection[] {
  const { builds } = stack.config().images;
  const isBuilding = Object.entries(builds).some(([name, { digest }]) => name !== pageImage && digest === undefined);
  if (promotedFrom === undefined || !isBuilding || options.build === true || options["images-from"] !== undefined)
    return [];
  const up = `npx quorum up --stack ${stack.name}`;
  return [
    {
      text: `stack ${stack.name} runs images that were promoted from ${promotedFrom} (release ${number}), but this run builds the working directory; to keep them: ${up} --images-from ${stack.name}; to build: ${up} --build`,
    },
  ];
}
