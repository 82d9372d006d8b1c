import { existsSync, readFileSync } from "node:fs";
import { kubeconfigFile, ownKubeconfig } from "../../engine/kubernetes/cluster-access.ts";
import { type Stack, workspace } from "../../engine/stack-file/load-stack.ts";
import { Interrupted } from "../../system/errors.ts";
import { RunningStack } from "../../engine/stack-file/running-stack.ts";
import { isLogin, isLoginDue, saveLogin, validLogin } from "../../system/ssh-login.ts";
import { adoptIssuerLogin } from "./issuer-login.ts";

/** Why a checkout has no kubeconfig of the stack's own servers. */
interface MissingKubeconfig {
  readonly reason: string;
  /** Whether a host could not be asked, so that the stack may well be deployed. */
  readonly isUnread: boolean;
  /** Whether the installation of the cluster has begun, but not ended. */
  readonly isUnfinished: boolean;
}

/** The attempt for each stack file, so that a command asks new servers, or waits for one that is off, only once. */
const attempts = new WeakMap<object, Promise<MissingKubeconfig | undefined>>();

/** kubectl calls its plugin several times for one command, and a host may ban a client that fails to log in that often. */
const retryMilliseconds = 10_000;

/**
 * Logs in to the stack's servers over SSH, if this checkout has no credential for them, or needs a new one. The hosts on this machine
 * belong to one checkout.
 *
 * @returns the reason if it still has none
 */
export async function ensureKubeconfig(stack: Stack): Promise<MissingKubeconfig | undefined> {
  const config = stack.config();
  const { controlPlane } = config;
  if (controlPlane.mode === "kubeadm" ? controlPlane.local : controlPlane.login === undefined) return undefined;
  const file = ownKubeconfig(workspace, stack.name, config);
  // Pulumi's running program has the credential of its state.
  if (existsSync(file) && (stack instanceof RunningStack || !isLoginDue(file))) return undefined;
  const attempt = attempts.get(stack.options.source) ?? logIn(stack);
  attempts.set(stack.options.source, attempt);
  const missing = await attempt;
  if (missing?.isUnread === true && !existsSync(file)) adoptIssuerLogin(stack);
  return existsSync(file) && !(isLogin(readFileSync(file, "utf8")) && isLoginDue(file)) ? undefined : missing;
}

/** Asks the hosts for the kubeconfig. @returns the reason if none has given it, which its plugin then reports too */
export async function logIn(stack: Stack): Promise<MissingKubeconfig | undefined> {
  const { fetchKubeconfig } = await import("./fetch-kubeconfig.ts");
  const {
    output,
    failures: [failure],
    isUnfinished = false,
  } = await fetchKubeconfig(stack).catch((error: unknown) => {
    if (error instanceof Interrupted) throw error;
    // This machine lacks the key, or the client.
    return { output: undefined, failures: [(error as Error).message], isUnfinished: false };
  });
  if (output !== undefined) return undefined;
  const reason =
    failure === undefined
      ? `stack ${stack.name} is not deployed yet${isUnfinished ? ", as the installation of Kubernetes has not finished" : ""}; run npx quorum up --stack ${stack.name}`
      : `the kubeconfig of stack ${stack.name} cannot be read from its hosts: ${failure}\nwithout SSH access, set KUBECONFIG to a file from an administrator's npx quorum credentials create`;
  const file = kubeconfigFile(workspace, stack.name);
  if (existsSync(file) && validLogin(file) === undefined)
    saveLogin(file, { failure: reason, until: Date.now() + retryMilliseconds });
  return { reason, isUnread: failure !== undefined, isUnfinished };
}
