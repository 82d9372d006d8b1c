import { defaultsOf } from "../../config/schema/editions.ts";
import { list, mapOf, withoutKeys } from "../../plan/util/index.ts";
import { isConcise, isTerminal } from "../../system/progress.ts";
import { outputLines } from "../../system/output.ts";
import { stackFlags } from "../stack/sign-in-hint.ts";
import type { Deployment, DeployRun } from "./deployment.ts";

/** The last lines of a deployment, which end with the URLs. */
export function printOutputs(
  { outputs = {}, summary, stack, options, log }: DeployRun,
  { listsAllUrls = false }: Deployment,
): void {
  const { portForward = {}, urls = {}, ...others } = outputs;
  const { edition, services, monitoring, skipped } = stack.onThisMachine().config();
  if (!isConcise() || !(isTerminal() || defaultsOf(edition).hasShortOutput)) {
    for (const line of outputLines({ ...others, portForward, urls })) log(line);
    return;
  }
  const isBrief = !listsAllUrls && summary !== undefined && summary.created + summary.changed + summary.deleted === 0;
  const ofPlatform = [...Object.keys(monitoring), "headlamp", "kiali"].filter(
    (name) => name !== "dashboards" && !Object.hasOwn(services, name),
  );
  const shown = outputLines({ urls: withoutKeys(mapOf(urls), ...(isBrief ? ofPlatform : [])) });
  const [forwarded, flags] = [Object.keys(mapOf(portForward)), stackFlags(options)];
  if (!isBrief && skipped.length > 0)
    log(`skipped: ${list(skipped.map(({ name }) => name))}; see npx quorum output skipped ${flags}`);
  if ((!isBrief || shown.length === 0) && forwarded.length > 0)
    log(`to open ${list(forwarded, "or")}: npx quorum open NAME ${flags}`);
  for (const line of shown) log(line);
}
