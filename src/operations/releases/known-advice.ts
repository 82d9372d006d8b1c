import { contentHash, count } from "../../plan/util/index.ts";
import { isAdvice } from "../../system/advice.ts";
import { isConcise } from "../../system/progress.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import { ignoreOutage, lacksKubeconfig } from "../stack/open-engine.ts";
import type { Run } from "../stack/run.ts";
import { stackFlags } from "../stack/sign-in-hint.ts";
import { lastDeployed, listReleases } from "../records/release-store.ts";
import { parseRelease } from "../records/release.ts";

/** Returns the run with a log that omits the advice which the deployed release already had. */
export async function omitKnownAdvice(run: Run): Promise<Run> {
  // `start` deploys in stages.
  if (run.advice !== undefined) return run;
  const known = isConcise() ? await deployedAdvice(run).catch(ignoreOutage) : undefined;
  const [all, omitted] = [new Set<string>(), new Set<string>()];
  const log = (line: string): void => {
    if (!isAdvice(line)) return run.log(line);
    const hash = contentHash({ line });
    if (known?.includes(hash) === true) omitted.add(hash);
    else if (!all.has(hash)) run.log(line);
    all.add(hash);
  };
  return { ...run, log, advice: { all, omitted } };
}

async function deployedAdvice(run: Run): Promise<readonly string[] | undefined> {
  if (lacksKubeconfig(run) || run.engine?.isUnchecked === true) return undefined;
  const { config, kubectl } = await openStackCluster(run.stack);
  const deployed = lastDeployed(await listReleases(kubectl, { stack: run.stack.name, owner: config.owner }));
  return deployed && parseRelease(deployed).advice;
}

export function countKnownAdvice({ advice, options, log }: Run): void {
  const number = advice?.omitted.size ?? 0;
  const flags = stackFlags(options);
  if (number > 0) log(`${count(number, "unchanged warning")}, listed by: npx quorum preview ${flags}`);
}
