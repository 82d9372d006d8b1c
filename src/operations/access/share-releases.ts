import { isDeepStrictEqual } from "node:util";
import { accountName } from "../../engine/kubernetes/ci-kubeconfig.ts";
import { isForbidden, systemNamespace } from "../../engine/kubernetes/kubectl.ts";
import { getOne } from "../../engine/kubernetes/read-objects.ts";
import { list } from "../../plan/util/index.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import { ignoreOutage, lacksKubeconfig } from "../stack/open-engine.ts";
import type { Run } from "../stack/run.ts";
import { boundGroups, removeAccount, writeAccount } from "./accounts.ts";

/** The account of all groups in `quorum:security.access`. */
export const groupsHolder = "security-access";

/**
 * Lets the groups of the stack file read the releases and the cluster's identity. These permissions are no objects of the program, as an
 * account that deploys a shared stack may not grant them, and must still deploy.
 */
export async function shareReleases(run: Run): Promise<void> {
  if (run.options.targets !== undefined || lacksKubeconfig(run)) return;
  const { kubectl } = await openStackCluster(run.stack);
  const [name, groups] = [nameOf(run), groupsIn(run)];
  const bound = await getOne(kubectl, "rolebindings", systemNamespace, name).then(boundGroups, ignoreOutage);
  if (bound === undefined || isDeepStrictEqual(bound, groups)) return;
  try {
    if (groups.length === 0) await removeAccount(kubectl, name);
    else await writeAccount(kubectl, { name, role: "viewer", groups, namespaces: [], resources: [] });
  } catch (error) {
    ignoreOutage(error);
    const reason = isForbidden(error) ? "this account may not change that" : (error as Error).message;
    run.log(
      `warning: quorum:security.access has ${list(groups) || "no group"}, but ${list(bound) || "no group"} can read the history (${reason}); ask an administrator to run npx quorum up --stack ${run.stack.name}`,
    );
  }
}

/** Takes these permissions back from the groups of a stack that is deleted. */
export async function unshareReleases(run: Run): Promise<void> {
  if (groupsIn(run).length === 0 || lacksKubeconfig(run)) return;
  await removeAccount((await openStackCluster(run.stack)).kubectl, nameOf(run)).catch((error: unknown) => {
    ignoreOutage(error);
    run.log(
      `warning: the stack's groups may still read the cluster's releases; ask an administrator to run npx quorum credentials revoke ${groupsHolder} --stack ${run.stack.name}`,
    );
  });
}

const nameOf = ({ stack }: Run): string => accountName(groupsHolder, stack.name, stack.config().owner ?? "");

const groupsIn = ({ stack }: Run): string[] =>
  stack.config().prepared === true ? [] : [...new Set(Object.values(stack.config().security.access).flat())].sort();
