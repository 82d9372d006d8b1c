import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseJson } from "../../plan/util/index.ts";
import { writePrivate } from "../../system/files.ts";
import { kubeCache, kubeconfigFile } from "../kubernetes/cluster-access.ts";
import { inventoryIdentity } from "../inventory/inventory.ts";
import { identityOf, type ObjectIdentity } from "../runtime/objects.ts";
import { CachingKubectl } from "../kubernetes/caching-kubectl.ts";
import { type Evaluation, kubectlSettings, type Session } from "../session/session.ts";

const noteFile = ({ workspace, config }: Session) => join(kubeCache(workspace), `read-${config.stack}.json`);

/**
 * Starts reading the stack's objects while its program still runs: those of the last `up`, as the program rarely
 * changes much. Only for local hosts, whose cluster is known before the program runs; undefined for others.
 */
export async function readAhead(session: Session): Promise<CachingKubectl | undefined> {
  const { workspace, config, ownHosts } = session;
  const [kubeconfig, file] = [kubeconfigFile(workspace, config.stack), noteFile(session)];
  if (ownHosts !== true || !existsSync(kubeconfig) || !existsSync(file)) return undefined;
  const identities = parseJson(readFileSync(file, "utf8"), file) as ObjectIdentity[];
  const recent = new CachingKubectl(await kubectlSettings(session, { kubeconfig }));
  recent.begin(identities);
  return recent;
}

/** Records the objects that an `up` reads, for the next one. */
export function noteRead(session: Session, { objects }: Evaluation): void {
  if (session.ownHosts !== true) return;
  const { stack, values } = session.config;
  const inventories = [stack, `${stack}--${values["quorum:owner"]}`].map(inventoryIdentity);
  const text = JSON.stringify([...objects.map(({ object }) => identityOf(object)), ...inventories]);
  const file = noteFile(session);
  if (!existsSync(file) || readFileSync(file, "utf8") !== text) writePrivate(file, text);
}
