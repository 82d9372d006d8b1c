import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { engineOf, openPulumiState } from "../stack/open-engine.ts";
import type { Run } from "../stack/run.ts";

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
      `Pulumi's state of stack ${stack.name} has a new token, and those in its history and its copies no longer work`,
    );
  } else {
    await kubectl.call(["delete", "serviceaccount,secret", "quorum-pulumi", "-n", "kube-system", "--ignore-not-found"]);
    log(`the direct engine deploys stack ${stack.name}, and no token of an earlier Pulumi state works`);
  }
}
