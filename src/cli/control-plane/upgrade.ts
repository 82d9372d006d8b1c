import { refuse } from "../../plan/util/index.ts";
import { upgradeOf, upgradeOperation, upgradeProblems } from "../../plan/control-plane/operations/index.ts";
import { queryHosts } from "./run-operation.ts";
import { printLine } from "../output.ts";
import { executeOperation, type OperationContext } from "./operation-context.ts";

/** `control-plane upgrade`: upgrades to the version in the stack file. */
export async function upgrade(context: OperationContext, version: string): Promise<void> {
  const { plan, settings, steps } = context;
  const { controlPlane } = settings;
  // Problems that can be found without connecting to a host are reported first.
  refuse("the upgrade", upgradeProblems(controlPlane, plan, version, []));
  const findings = await queryHosts(
    [...plan.hosts, ...plan.etcdHosts].map(({ name }) => name),
    settings,
  );
  refuse("the upgrade", upgradeProblems(controlPlane, plan, version, findings));
  const operation = upgradeOperation(steps, upgradeOf(version, findings));
  if (await executeOperation(operation, context))
    printLine(`the cluster runs Kubernetes ${version}; run up to update the stack's steps and kubeconfig`);
}
