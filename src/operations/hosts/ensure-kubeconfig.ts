import { existsSync } from "node:fs";
import { stackAccess } from "../../engine/kubernetes/cluster-access.ts";
import { type Stack, workspace } from "../../engine/stack-file/load-stack.ts";
import { Interrupted } from "../../system/errors.ts";
import { adoptIssuerLogin } from "./issuer-login.ts";

/** Why a checkout has no kubeconfig of the stack's own servers. */
interface MissingKubeconfig {
  readonly reason: string;
  /** Whether a host could not be asked, so that the stack may well be deployed. */
  readonly isUnread: boolean;
}

/** The attempt for each stack file, so that a command asks new servers, or waits for one that is off, only once. */
const attempts = new WeakMap<object, Promise<MissingKubeconfig>>();

/**
 * Gives a new clone the kubeconfig of the stack's own servers, over SSH. The hosts on this machine belong to one checkout.
 *
 * @returns the reason if it still lacks it
 */
export async function ensureKubeconfig(stack: Stack): Promise<MissingKubeconfig | undefined> {
  const config = stack.config();
  if (config.controlPlane.mode !== "kubeadm" || config.controlPlane.local) return undefined;
  const exists = (): boolean => existsSync(stackAccess(config, workspace, stack.name).kubeconfig ?? "");
  if (exists()) return undefined;
  const attempt = attempts.get(stack.options.source) ?? askHosts(stack);
  attempts.set(stack.options.source, attempt);
  const reason = await attempt;
  if (reason.isUnread && !exists()) adoptIssuerLogin(stack);
  return exists() ? undefined : reason;
}

/** @returns the reason in case that no host has given it */
async function askHosts(stack: Stack): Promise<MissingKubeconfig> {
  const { fetchKubeconfig } = await import("./fetch-kubeconfig.ts");
  const unread = (reason: string): MissingKubeconfig => ({
    reason: `the kubeconfig of stack ${stack.name} cannot be read from its hosts: ${reason}\nwithout SSH access, set KUBECONFIG to a file from an administrator's npx quorum credentials create`,
    isUnread: true,
  });
  try {
    const { controlPlane, owner } = stack.config({ secrets: "available" });
    const [failure] = controlPlane.mode === "kubeadm" ? await fetchKubeconfig(controlPlane, stack.name, owner) : [];
    return failure === undefined
      ? { reason: `stack ${stack.name} is not deployed yet; run npx quorum up --stack ${stack.name}`, isUnread: false }
      : unread(failure);
  } catch (error) {
    if (error instanceof Interrupted) throw error;
    // This machine lacks the key, or the client.
    return unread((error as Error).message);
  }
}
