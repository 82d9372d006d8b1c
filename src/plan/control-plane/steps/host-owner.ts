import { hostDirectory, type PlannedHost, type StepContext } from "../layout/index.ts";
import { shellQuote, shellText } from "../../util/index.ts";

/** The hosts on this machine have their own record of their stack. */
function stackId({ settings, stack }: StepContext): string {
  if (stack === undefined || settings.local) return "";
  return stack.owner === undefined ? stack.name : `${stack.name}/${stack.owner}`;
}

/**
 * Lines that change nothing, and reject a host of another cluster or stack.
 *
 * @param isNew whether the stack has no file yet, so that a cluster whose stack is unknown counts as another's
 */
export function otherStackLines(context: StepContext, host: PlannedHost, isNew = false): string {
  return shellText("hosts/other-stack.sh", {
    host: `${host.name} (${host.sshAddress ?? host.address})`,
    stack: shellQuote(stackId(context)),
    cluster: shellQuote(context.plan.clusterName),
    hostFolder: hostDirectory,
    isNew: String(isNew),
  });
}

/** Lines that record on a host which cluster and stack it belongs to. */
export function markerLines(context: StepContext): string[] {
  return Object.entries({ cluster: context.plan.clusterName, stack: stackId(context) }).flatMap(([file, value]) =>
    value === "" ? [] : `echo ${shellQuote(value)} | put ${hostDirectory}/${file} 644`,
  );
}
