import { ExitError } from "../../system/errors.ts";
import type { PreviewOptions } from "../engine.ts";
import { reportHiddenSecrets } from "../session/session.ts";
import type { Target } from "../targets.ts";
import { planPulumiRun } from "./pulumi-plan.ts";
import { openHostSteps } from "./host-steps.ts";
import type { OnStack, PulumiSettings } from "./pulumi-stack.ts";
import { parseState, readPulumiState } from "./pulumi-state.ts";
import { targetFlags } from "./pulumi-targets.ts";
import { describeDrift, driftedObjects, excludedFlags } from "./state-objects.ts";
import { reportChecks } from "./supervise.ts";
import { askResources } from "./ask-program.ts";
import { exportState } from "./stored-state.ts";

import { accessOf, annotating, reportReruns, show, withAccess } from "./cli-calls.ts";
import type { CliPlan } from "./pulumi-up.ts";

export async function planPreview(
  cli: OnStack,
  settings: PulumiSettings,
  targets: readonly Target[],
  { expectsNoChange }: PreviewOptions,
): Promise<CliPlan> {
  const [state, opened] = [await exportState(cli, "--show-secrets"), await settings.session()];
  const access = accessOf(readPulumiState(state), settings);
  const { previewed } = await askResources(
    openHostSteps(cli, state, settings).onStack,
    opened,
    parseState(state).resources,
  );
  const [session, run] = [
    { ...opened, targets, previewed },
    { access, state, isUp: false, mayBeDown: !expectsNoChange },
  ];
  return { ...(await planPulumiRun(session, run)), session, run, exported: state, flags: [] };
}

export async function showPreview(
  cli: OnStack,
  settings: PulumiSettings,
  checked: CliPlan,
  { json, expectsNoChange }: PreviewOptions,
): Promise<undefined> {
  const { session, exported: state } = checked;
  const { targets = [] } = session;
  const { onStack } = openHostSteps(annotating(cli, checked, false), state, settings);
  reportHiddenSecrets(session);
  await reportChecks(session, checked);
  reportReruns(settings, checked);
  const plan = checked.cluster?.plan;
  const edited = plan === undefined ? [] : driftedObjects(state, plan);
  const refreshes = expectsNoChange && withAccess(state, settings) === undefined;
  for (const each of edited)
    session.log(`! ${describeDrift(each)}, which this preview may omit; npx quorum up restores it`);
  await show(onStack, [
    "preview",
    ...(json ? ["--json"] : []),
    ...(refreshes ? ["--refresh"] : []),
    ...(expectsNoChange ? ["--expect-no-changes"] : []),
    ...(targets.length > 0 ? targetFlags(targets, checked.objects) : excludedFlags(state, checked, refreshes)),
  ]);
  const hasKubectlFields = plan?.changes.some(({ kubectlFields }) => kubectlFields?.areRemoved === true) === true;
  if (expectsNoChange && (edited.length > 0 || hasKubectlFields))
    throw new ExitError(
      `stack ${session.config.stack} differs from its cluster; npx quorum up applies these changes`,
      2,
    );
}
