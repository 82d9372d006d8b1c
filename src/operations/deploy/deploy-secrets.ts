import { list } from "../../plan/util/index.ts";
import type { Flags, Run } from "../stack/run.ts";
import { SupersededSecret } from "../secrets/kept-secrets.ts";
import type { NewValue } from "../secrets/secret-input.ts";
import { clusterForm, staysOnMachine } from "../records/secret-keys.ts";
import { openStore, releasedSecrets, type StackStore } from "../secrets/stack-store.ts";
import { deployStack } from "./deploy-stack.ts";
import { forSecrets } from "./deployments.ts";
import { FailedRun, withNextStep } from "./failed-run.ts";
import { readForGuard } from "../stack/open-cluster.ts";
import { readRunningValues } from "../secrets/running-values.ts";
import { recentReleases } from "../records/release.ts";
import { isForbidden } from "../../engine/kubernetes/kubectl.ts";
import { NotReadyError } from "../../engine/rollout/not-ready.ts";
import { requireDeployAccess } from "../access/deploy-access.ts";
import { ignoreOutage } from "../stack/open-engine.ts";

/**
 * Gives the pods the values that `secret set` has saved. Nothing else changes, whatever the checkout has.
 *
 * @param up the command that deploys the values with the checkout
 * @param followsPassword whether one of them is the password of a database
 * @throws without `--stage`, if pods keep an old value
 */
export async function deploySecrets(
  run: Run<Flags<"stage">>,
  saved: readonly NewValue[],
  up: string,
  followsPassword: boolean,
): Promise<void> {
  const { stack, options, log } = run;
  const values = saved.filter((secret) => !staysOnMachine(secret));
  if (values.length === 0) return;
  const used =
    options.stage === true
      ? []
      : await replacePods(run, values, followsPassword).catch((error: unknown) => {
          throw withAdvice(error, stack.name);
        });
  const others = values.filter((value) => !used.includes(value));
  await refuseOldValues(run, others, `no deployed release has this secret, so deploy your checkout: ${up}`);
  if (used.length === 0) return log(`no pod has changed; ${up} deploys ${values.length === 1 ? "it" : "them"}`);
  if (others.length > 0) log(`no pod uses ${list(others.map(({ key }) => key))} before ${up}`);
  log(`the pods run with the new ${used.length === 1 ? "value" : "values"}`);
}

function withAdvice(error: unknown, stack: string): unknown {
  const again = `npx quorum secret set --stack ${stack}`;
  if ((error instanceof FailedRun ? error.cause : error) instanceof SupersededSecret)
    return withNextStep(error, `to replace it with yours, run ${again} again`);
  if (!(error instanceof FailedRun && error.cause instanceof NotReadyError))
    return withNextStep(
      error,
      `remove the cause above, and run ${again} again`,
      "the new value is saved, but pods may not have it",
    );
  const { isWritten, next } = error.end;
  if (isWritten === true) return error;
  return next === undefined
    ? withNextStep(error, `set a value that works: ${again}`, "the new value is saved, so the next up would deploy it")
    : withNextStep(error, next, "the new value is saved");
}

/** Runs before the values are saved. @throws without `--stage`, if this account cannot give them to the pods that use them */
export async function requireSecretAccess(run: Run<Flags<"stage">>, all: readonly NewValue[]): Promise<void> {
  const values = all.filter((secret) => !staysOnMachine(secret));
  if (run.options.stage === true || values.length === 0) return;
  try {
    if ((await usedValues(await openStore(run.stack), values)).length > 0) await requireDeployAccess(run);
  } catch (error) {
    if (!isForbidden(error)) return ignoreOutage(error);
    (error as Error).message +=
      "\nthe value is not saved; with --stage, an operator can save it for the next deployment";
    throw error;
  }
}

/** Changes nothing. @throws if `deploySecrets` could not find their places in the app */
export async function checkDeployable(run: Run, values: readonly NewValue[]): Promise<void> {
  if ((await usedValues(await openStore(run.stack), values)).length === 0) return;
  await (await import("../releases/serving-app.ts")).readServingApp({ ...run, log: () => undefined }, new Map());
}

async function usedValues(store: StackStore, values: readonly NewValue[]): Promise<NewValue[]> {
  const all = await releasedSecrets(store);
  const recent = recentReleases(all.map(({ release }) => release));
  const secrets = all.slice(0, recent.length).flatMap((each) => each.secrets);
  return values.filter(({ key }) => secrets.some((secret) => secret.key === key));
}

/** @returns the values that a release in the cluster uses */
async function replacePods(run: Run, values: readonly NewValue[], followsPassword: boolean): Promise<NewValue[]> {
  const store = await openStore(run.stack);
  const used = await usedValues(store, values);
  if (used.length === 0) return [];
  const secrets = new Map(used.map((secret) => [secret.key, clusterForm(secret, secret.value, store.config)]));
  await deployStack(run, forSecrets(secrets, followsPassword));
  return used;
}

/** For values that this command cannot deploy. @throws without `--stage`, if a Secret of the stack has another value */
export async function refuseOldValues(
  run: Run<Flags<"stage">>,
  values: readonly NewValue[],
  fix: string,
): Promise<void> {
  if (run.options.stage === true || values.length === 0) return;
  const holders = await readForGuard(run.stack, async (kubectl, config) => {
    const running = await readRunningValues(run, kubectl, values);
    return values.flatMap((secret) => {
      const found = running.get(secret.key);
      if (found?.isInSecret !== true) return [];
      return clusterForm(secret, found.value, config) === clusterForm(secret, secret.value, config) ? [] : found.object;
    });
  });
  if (holders !== undefined && holders.length > 0)
    throw new Error(`the old value stays in ${list([...new Set(holders)])}; ${fix}`);
}
