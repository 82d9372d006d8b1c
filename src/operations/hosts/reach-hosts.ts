import { list, type Problem, problemAt, refuse } from "../../plan/util/index.ts";
import { SshLoginError, Ssh } from "../../engine/hosts/ssh.ts";
import { addressOf, type OperationSettings } from "./run-operation.ts";
import { pause } from "../../system/process.ts";

type Hosts = Pick<OperationSettings, "workspace" | "controlPlane">;

export interface LoginProblem extends Problem {
  readonly mayBeBooting: boolean;
}

const marker = "quorum-reached";
const bootMinutes = 2;
const pauseMilliseconds = 5000;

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
export async function loginProblems({ workspace, controlPlane }: Hosts): Promise<LoginProblem[]> {
  using ssh = new Ssh(workspace);
  const found = await Promise.all(
    Object.keys(controlPlane.hosts).map(async (name): Promise<LoginProblem[]> => {
      const address = addressOf(controlPlane, name);
      try {
        await ssh.run(address, `echo ${marker}\n`, marker);
        return [];
      } catch (error) {
        if (!(error instanceof SshLoginError)) throw error;
        const { rule, fix, mayBeBooting = false } = error.details;
        const problem = problemAt(`quorum:controlPlane.hosts.${name}.address`, {
          value: address.host,
          rule: `port ${address.port} of it ${rule}`,
          fix: controlPlane.local ? `${fix}; npx quorum local start starts the hosts on this machine` : fix,
        });
        return [{ ...problem, mayBeBooting }];
      }
    }),
  );
  return found.flat();
}

/**
 * Repeats failed logins if all of those hosts may still boot. From then on, a denied key is no reason to stop, as cloud-init may write it
 * after sshd has started. A host that is off, or that denies the first login, is not waited for.
 *
 * @returns the problems that remain
 */
export async function waitForBoot(
  settings: Hosts & Pick<OperationSettings, "log">,
  problems: readonly LoginProblem[],
): Promise<readonly LoginProblem[]> {
  if (settings.controlPlane.local || problems.length === 0 || !problems.every(({ mayBeBooting }) => mayBeBooting))
    return problems;
  const hosts = list(problems.map(({ value }) => String(value)));
  settings.log(`waiting up to ${bootMinutes} minutes for SSH on ${hosts}, which may still boot`);
  const deadline = performance.now() + bootMinutes * 60_000;
  while (problems.length > 0 && performance.now() < deadline) {
    await pause(pauseMilliseconds);
    problems = await loginProblems(settings);
  }
  return problems;
}

/** Whether a host denies a login that has only the agent and the stack file, as that of Pulumi's provider. */
export async function needsSshConfig({ workspace, controlPlane }: Hosts): Promise<boolean> {
  using ssh = new Ssh(workspace);
  const names = Object.keys(controlPlane.hosts);
  return (await Promise.all(names.map((name) => ssh.acceptsAgent(addressOf(controlPlane, name))))).includes(false);
}
