import { type ControlPlanePlan, hostDirectory } from "../layout/index.ts";
import { formatProblem, type Problem, problemAt } from "../../util/index.ts";

type Hosts = Pick<ControlPlanePlan, "first" | "hosts" | "etcdHosts">;

/** Exists until a move of the only host is complete, with a line for each address that its files may contain. */
export const movingFile = `${hostDirectory}/moving`;

export const hasOneHost = ({ hosts, etcdHosts }: Hosts): boolean => hosts.length + etcdHosts.length === 1;

/** The first host has another address than in its cluster. That one may be someone else's by now, so the fix never is to use it. */
export function changedAddressProblem(plan: Hosts, previous: string): Problem {
  return problemAt(`quorum:controlPlane.hosts.${plan.first.name}.address`, {
    value: plan.first.address,
    rule: `that host is in the cluster at ${previous}, which etcd and certificates use`,
    fix: hasOneHost(plan)
      ? "run 'npx quorum control-plane resize', which moves it with its data"
      : "correct the value, or see docs/clusters/control-plane-operations.md#a-changed-address",
  });
}

/** Lines that change nothing, and reject such a first host. */
export function changedAddressLines(plan: Hosts): string[] {
  const { address } = plan.first;
  return [
    `was=$(sed -n 's/^ *advertiseAddress: //p' ${hostDirectory}/init.applied 2>/dev/null || true)`,
    `[ "\${was:-${address}}" = ${address} ] || fail "${formatProblem(changedAddressProblem(plan, "$was"))}"`,
  ];
}

/** The same for the only host before any step runs, and for its unfinished move. With more hosts, the others report the change. */
export function unmovedLines(plan: Hosts): string[] {
  if (!hasOneHost(plan)) return [];
  return [
    ...changedAddressLines(plan),
    `[ ! -e ${movingFile} ] || fail "the move of ${plan.first.name} to another address was interrupted; finish it with 'npx quorum control-plane resize'"`,
  ];
}
