import { refuse } from "../../plan/util/index.ts";
import { upgradeOf, upgradeOperation, upgradeProblems } from "../../plan/control-plane/operations/index.ts";
import { checkRunningApp, deployRunningApp } from "./keep-app.ts";
import { stageRelease } from "./prepare-hosts.ts";
import { queryHosts } from "./run-operation.ts";
import { printLine } from "../output.ts";
import { executeOperation, type OperationContext } from "./operation-context.ts";

/** `control-plane upgrade`: upgrades to the version in the stack file. */
export async function upgrade(context: OperationContext, version: string): Promise<void> {
  const { plan, settings, steps } = context;
  const { controlPlane } = settings;
  // Problems that can be found without connecting to a host are reported first.
  refuse("the upgrade", upgradeProblems(controlPlane, plan, version, []));
  const hosts = [...plan.hosts, ...plan.etcdHosts].map(({ name }) => name);
  const checkHosts = async (needsBinaries: boolean) => {
    const found = await queryHosts(hosts, settings);
    refuse("the upgrade", upgradeProblems(controlPlane, plan, version, found, needsBinaries));
    return found;
  };
  let findings = await checkHosts(controlPlane.install !== true);
  await checkRunningApp(context);
  if (controlPlane.install === true && !context.options.show) {
    await stageRelease(settings, plan);
    findings = await checkHosts(true);
  }
  const operation = upgradeOperation(steps, upgradeOf(version, findings));
  if (await executeOperation(operation, context))
    printLine(`the cluster runs Kubernetes ${version}; updating the stack's steps and kubeconfig`);
  // Also if nothing was left to upgrade: an earlier run may have ended during its deployment.
  if (!context.options.show) await deployRunningApp(context);
}
