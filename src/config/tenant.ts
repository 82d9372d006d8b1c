import { mapOf, mapValues, present } from "../plan/util/index.ts";
import type { ControlPlaneConfig } from "./by-cluster.ts";

const key = "quorum:controlPlane";

export type TenantLogin = NonNullable<Extract<ControlPlaneConfig, { mode: "existing" }>["login"]>;

/** The hosts of another stack on which a tenant logs in; undefined for any other stack. */
export const tenantLogin = (controlPlane: ControlPlaneConfig): TenantLogin | undefined =>
  controlPlane.mode === "existing" ? controlPlane.login : undefined;

/** The `hosts` of a tenant, from those of the owner. */
export function loginHosts(hosts: unknown): Record<string, object> {
  const all = Object.entries(mapValues(mapOf(hosts), mapOf));
  return mapValues(
    Object.fromEntries(all.filter(([, { role = "control-plane" }]) => role === "control-plane")),
    ({ address, sshAddress, hostKey }) => present({ address, sshAddress, hostKey }),
  );
}

/**
 * What a file with `mode: existing` inherits from one that creates a cluster on servers: the login, so that it follows a new server, and
 * none of the settings that only their owner can have.
 */
export function inheritedByTenant(base: unknown, layer: unknown): unknown {
  const { mode, local, ssh, hosts, kubernetesVersion, policyEnforcer } = mapOf(mapOf(base)[key]);
  if (mode !== "kubeadm" || local === true || mapOf(mapOf(layer)[key])["mode"] !== "existing") return base;
  return {
    ...mapOf(base),
    [key]: present({ ssh, hosts: hosts && loginHosts(hosts), kubernetesVersion, policyEnforcer }),
  };
}

/** The settings of an existing cluster, with the file that a tenant's login writes. Pulumi's state has this path, so it is relative. */
export function withLoginFile<Settings extends { readonly login?: object }>(
  settings: Settings,
  stack: string,
): Settings {
  return settings.login === undefined ? settings : { ...settings, kubeconfig: `.quorum/${stack}.kubeconfig` };
}
