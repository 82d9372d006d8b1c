import { oneProblem, type Problem, problemAt } from "../plan/util/index.ts";
import type { Sections } from "./checks.ts";
import { type TenantLogin, tenantLogin } from "./tenant.ts";

/** @param rule why there must be a key */
export function keyProblems(ssh: TenantLogin["ssh"], rule: string): Problem[] {
  const problems: Problem[] = [];
  const given = ssh.privateKey !== undefined || ssh.privateKeyFile !== undefined;
  if (!given && ssh.agent !== true) {
    problems.push(
      problemAt("quorum:controlPlane.ssh.privateKeyFile", {
        value: null,
        rule,
        fix: "set it, for example to ~/.ssh/id_ed25519, or set the secret privateKey, or agent to true",
      }),
    );
  }
  if (given && ssh.agent === true) {
    problems.push(
      problemAt("quorum:controlPlane.ssh.agent", {
        value: "true",
        rule: "a private key is set too",
        fix: "remove one of them",
      }),
    );
  }
  if (ssh.privateKey !== undefined && ssh.privateKeyFile !== undefined) {
    problems.push(
      problemAt("quorum:controlPlane.ssh.privateKeyFile", {
        value: `"${ssh.privateKeyFile}"`,
        rule: "privateKey is set too",
        fix: "remove one of them",
      }),
    );
  }
  return problems;
}

/** Settings that do not go with a login on the hosts of another stack. */
export function tenantLoginProblems({ controlPlane, platform }: Sections): Problem[] {
  const login = tenantLogin(controlPlane);
  if (login === undefined) return [];
  const other = "remove hosts and ssh from quorum:controlPlane, or set them to null if they are inherited";
  if (Object.keys(login.hosts).length === 0)
    return oneProblem("quorum:controlPlane.hosts", {
      value: null,
      rule: "ssh needs a host to log in to",
      fix: "add one, or remove ssh",
    });
  if (platform !== "shared")
    return oneProblem("quorum:platform", {
      value: `"${platform}"`,
      rule: "the hosts of an existing cluster belong to another stack",
      fix: `set it to shared; for another cluster, ${other}`,
    });
  if ("kubeconfig" in controlPlane && controlPlane.kubeconfig !== undefined)
    return oneProblem("quorum:controlPlane.kubeconfig", {
      value: "set",
      rule: "this stack logs in over SSH",
      fix: `remove it; to use it, ${other}`,
    });
  return keyProblems(login.ssh, "the login needs a key");
}
