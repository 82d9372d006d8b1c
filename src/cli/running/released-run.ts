import { Stack } from "../../engine/stack-file/load-stack.ts";
import type { StackSource } from "../../engine/stack-file/read-stack.ts";
import { attempt, withoutKeys } from "../../plan/util/index.ts";
import { Interrupted } from "../../system/errors.ts";
import type { Options } from "../options/options.ts";
import type { Log } from "../../system/output.ts";
import { wholeConfig } from "../../operations/releases/app-content.ts";
import { withSecretsOf } from "../../operations/records/release-secrets.ts";
import { withApps } from "../../operations/records/release-store.ts";
import { appOf, appSections } from "../../operations/records/release.ts";
import { withOtherSections } from "../../operations/records/restore-sections.ts";
import type { Run } from "../../operations/stack/run.ts";
import { PulumiPlan } from "./checked-stack.ts";
import { isClusterCertain, readDeployed, warnOfMistake } from "./open-running.ts";
import { plainLocation, readUncheckedFiles } from "./unchecked-files.ts";
import { createRun } from "../create-run.ts";

/**
 * Like `createRun`, but if the stack's files have a mistake, the sections of its latest release replace all but `quorum:controlPlane`.
 *
 * @throws the mistake, if no release can replace it
 */
export async function createReleasedRun(options: Options, log: Log, announce?: Log): Promise<Run> {
  const source = isValid(options) ? undefined : await releasedSource(options);
  const run = createRun(options, log, announce, source);
  // A rewritten stack gives the Pulumi CLI a file of its own.
  return source === undefined ? run : { ...run, stack: run.stack.with({ rewrite: (sections) => sections }) };
}

const isValid = ({ stack, fullStack, configFile, context, registry }: Options, source?: StackSource): boolean =>
  attempt(() => new Stack({ stack, fullStack, configFile, context, registry, source }).config()) !== undefined;

async function releasedSource(options: Options): Promise<StackSource | undefined> {
  const checked = new PulumiPlan(options, () => undefined);
  const [files, { mistake }] = [readUncheckedFiles(options), checked];
  if (files === undefined || mistake === undefined) return undefined;
  const location = plainLocation(files, options) ?? (await checked.locate(files));
  const { kubectl, latest } = await readDeployed(location, options.stack).catch((error: unknown) => {
    if (!(error instanceof Interrupted)) warnOfMistake(mistake);
    throw error;
  });
  if (latest === undefined || !isClusterCertain(files, options, location, latest)) throw mistake;
  const [release = latest] = await withApps(kubectl, { stack: options.stack, owner: location.owner ?? "" }, [latest]);
  const values = {
    ...withoutKeys(withOtherSections(files.values, release.config), ...appSections),
    ...withSecretsOf(files.values, appOf(wholeConfig(release))),
  };
  const source = { ...files, values };
  if (!isValid(options, source)) throw mistake;
  warnOfMistake(mistake, release);
  return source;
}
