import { compareCluster } from "./cluster-differences.ts";
import type { StepContext } from "./layout/index.ts";
import { endpointHost, type ControlPlaneStatus } from "./operations/index.ts";
import { oneProblem, type Problem, problemAt } from "../util/index.ts";

const key = "quorum:controlPlane";

/** Why a cluster cannot change from its previous endpoint to that of its plan now. */
export function endpointProblems(
  { settings, plan }: StepContext,
  status: ControlPlaneStatus,
  previous: string,
): Problem[] {
  const differences = compareCluster({ ...plan, endpoint: previous }, status);
  const unready = plan.hosts.flatMap(({ name }): Problem[] => {
    const node = status.nodes.find((item) => item.name === name);
    if (node?.ready === true || differences.some(({ host }) => host === name)) return [];
    const details =
      node === undefined
        ? {
            value: "not in the cluster yet",
            rule: "the endpoint changes first",
            fix: "remove it, and add it afterwards",
          }
        : {
            rule: `is not Ready, and would keep ${previous}`,
            fix: "start it, or set the endpoint back and replace or remove the host",
          };
    return [problemAt(`${key}.hosts.${name}`, details)];
  });
  const name = endpointHost(previous);
  const certified = [
    ...[endpointHost(plan.endpoint), plan.balancer?.address, ...settings.certSans],
    ...plan.hosts.flatMap(({ role, address }) => (role === "control-plane" ? [address] : [])),
  ];
  return [
    ...differences.map(({ host, what }) =>
      problemAt(`${key}.hosts.${host}:`, { rule: what, fix: "change only the endpoint now, and the rest afterwards" }),
    ),
    ...unready,
    ...(certified.includes(name)
      ? []
      : oneProblem(`${key}.certSans`, {
          rule: `does not have ${name}, but clients use that until they have the new endpoint`,
          fix: "add it, and remove it once none does",
        })),
  ];
}
