import { ensureKubeconfig, logIn } from "../../operations/hosts/ensure-kubeconfig.ts";
import { readOptions } from "../options/options.ts";
import { PulumiPlan } from "../running/checked-stack.ts";
import { readUncheckedFiles } from "../running/unchecked-files.ts";

/** `npx quorum ssh-login`: gets a certificate for the credential plugin of the stack's kubeconfig. So it must not call kubectl. */
export async function sshLogin(argv: string[]): Promise<number> {
  const options = readOptions("ssh-login", argv);
  const { stack } = new PulumiPlan(options, () => undefined).clusterRun(readUncheckedFiles(options));
  // The program of a tenant also runs this command, and may have an account of CI instead of SSH.
  const missing = await (stack.config().controlPlane.mode === "existing" ? ensureKubeconfig : logIn)(stack);
  if (missing !== undefined) throw new Error(missing.reason);
  return 0;
}
