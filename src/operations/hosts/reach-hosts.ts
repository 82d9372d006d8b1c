import { type Problem, problemAt, refuse } from "../../plan/util/index.ts";
import { SshLoginError, Ssh } from "../../engine/hosts/ssh.ts";
import { addressOf, type OperationSettings } from "./run-operation.ts";

type Hosts = Pick<OperationSettings, "workspace" | "controlPlane">;

const marker = "quorum-reached";

/**
 * Connects to every host of a control plane in parallel, before any is changed: otherwise a mistyped address would only
 * be found when the cluster is already half built.
 *
 * @throws InputError with each unreachable host, by its key, with the reason and the fix
 */
export async function refuseUnreachableHosts(settings: Hosts): Promise<void> {
  refuse("the control plane", await loginProblems(settings));
}

/** A problem for each host that does not accept the login. */
export async function loginProblems({ workspace, controlPlane }: Hosts): Promise<Problem[]> {
  using ssh = new Ssh(workspace);
  const found = await Promise.all(
    Object.keys(controlPlane.hosts).map(async (name): Promise<Problem[]> => {
      const address = addressOf(controlPlane, name);
      try {
        await ssh.run(address, `echo ${marker}\n`, marker);
        return [];
      } catch (error) {
        if (!(error instanceof SshLoginError)) throw error;
        const { rule, fix } = error.details;
        return [
          problemAt(`quorum:controlPlane.hosts.${name}.address`, {
            value: address.host,
            rule: `port ${address.port} of it ${rule}`,
            fix: controlPlane.local ? `${fix}; npx quorum local start starts the hosts on this machine` : fix,
          }),
        ];
      }
    }),
  );
  return found.flat();
}

/** Whether a host denies a login that has only the agent and the stack file, as that of Pulumi's provider. */
export async function needsSshConfig({ workspace, controlPlane }: Hosts): Promise<boolean> {
  using ssh = new Ssh(workspace);
  const names = Object.keys(controlPlane.hosts);
  return (await Promise.all(names.map((name) => ssh.acceptsAgent(addressOf(controlPlane, name))))).includes(false);
}
