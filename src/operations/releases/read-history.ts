import { mapOf } from "../../plan/util/index.ts";
import type { Run } from "../stack/run.ts";
import { isWorkOnHosts, type ReleaseHistory } from "../../engine/session/release-history.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import { listReleases, noneIfForbidden, readableReleases, withApps } from "../records/release-store.ts";
import { hasServed, type Release, releaseNumberOf } from "../records/release.ts";
import { isRollback } from "../../config/rollback-run.ts";
import type { PulumiConfig } from "../../engine/stack-file/read-stack.ts";
import { imageLocation, unrecordedImages } from "../records/running-release.ts";
import { keyOfObject } from "../../engine/runtime/objects.ts";
import { hasNewSecret } from "./release-changes.ts";

/**
 * Reads what a deployment must know of the releases before it.
 *
 * @returns undefined if the stack has no release that this account can read
 */
export async function readHistory(
  run: Run,
  purpose: Pick<ReleaseHistory, "needsAll" | "followsPassword">,
): Promise<ReleaseHistory | undefined> {
  const { stack, options } = run;
  const { config, kubectl } = await openStackCluster(stack);
  const id = { stack: stack.name, owner: config.owner ?? "" };
  const stored = run.storedReleases ?? (await listReleases(kubectl, id).catch(noneIfForbidden));
  const releases = readableReleases(stored);
  const [latest] = releases;
  if (latest === undefined) return undefined;
  const recent = releases.slice(0, releases.findIndex(hasServed) + 1);
  const served = recent.at(-1);
  const restores = isRollback(stack.values().values);
  // A return would undo what `--target` has deployed on purpose, and with `--target` it cannot undo what other runs have left.
  const mayReturn =
    !isWorkOnHosts({ ...purpose, restores }) &&
    recent.every(({ result }) => result !== "partial") &&
    (options.targets === undefined || latest === served || latest.serving !== undefined);
  const members = recent.flatMap(({ config: sections }) =>
    Object.keys({
      ...mapOf(sections["quorum:services"]),
      ...mapOf(sections["quorum:jobs"]),
      ...config.services,
      ...config.jobs,
    }),
  );
  const next = stored.find((object) => releaseNumberOf(object) === recent.at(-2)?.number);
  const until = next?.metadata["creationTimestamp"] as string | undefined;
  const configOf = async (release: Release): Promise<PulumiConfig> => {
    const [whole = release] = await withApps(kubectl, id, [release]);
    return (await import("./restore-release.ts")).servedConfig(run, whole);
  };
  const unproven = latest.unproven ?? (latest.result === "deployed" ? {} : undefined);
  return {
    unproven,
    stillDown: latest.stillDown ?? [],
    exceptions: latest.serving?.exceptions,
    isBlameless: (workload) => {
      const key = keyOfObject(workload);
      if ((unproven !== undefined && !Object.hasOwn(unproven, key)) || latest.downBefore?.includes(key) === true)
        return true;
      const hasEnded = latest.result === "deployed" || latest.serving !== undefined;
      return hasEnded && !hasNewSecret(workload, releases, run.secretVersions);
    },
    isUnreleased: (workload) =>
      served !== undefined && unrecordedImages([workload], imageLocation(config), served).length > 0,
    hasNewSecret: (workload) => hasNewSecret(workload, releases, run.secretVersions),
    restores,
    ...purpose,
    served: served && mayReturn ? { members: new Set(members), until, config: () => configOf(served) } : undefined,
  };
}
