import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { engineOf, openPulumiState } from "../stack/open-engine.ts";
import type { Run } from "../stack/run.ts";
import { stateAccount } from "../../plan/enums/index.ts";

/** Ends the token with which Pulumi's state reaches the stack's own servers. A stack that still has a state gets a new one. */
export async function revokeStateCredential(run: Run, kubectl: Kubectl): Promise<void> {
  const { stack, log } = run;
  const { controlPlane } = stack.config();
  if (controlPlane.mode !== "kubeadm" || controlPlane.local)
    throw new Error(`stack ${stack.name} has no servers of its own, so quorum has given Pulumi no token for it`);
  const choice = await engineOf(run);
  if (choice.engine === "cli") {
    await (await openPulumiState(run, choice)).rotateCredential();
    log(
      `Pulumi's state of stack ${stack.name} has a new token, and the account of those in its history and its copies is deleted`,
    );
  } else {
    for (const type of ["serviceaccounts", "secrets"] as const)
      await kubectl.delete(type, { namespace: "kube-system", name: stateAccount }, { wait: true });
    log(
      `the direct engine deploys stack ${stack.name}, and the account of an earlier Pulumi state's tokens is deleted`,
    );
  }
  log(
    "a state of quorum 0.3.0 or earlier has admin.conf instead, which works until it expires; see docs/guides/server-upkeep.md#when-someone-leaves",
  );
}
