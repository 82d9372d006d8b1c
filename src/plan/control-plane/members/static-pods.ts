import { hostDirectory, type PlannedHost } from "../layout/index.ts";
import { shellText } from "../../util/index.ts";

/**
 * Shell functions that stop and start static pods of a host: `restore_pods`, to be called first, `swap_pod` and
 * `restart_pod`.
 *
 * @param held directory for the manifests of stopped pods
 */
export function staticPodFunctions(
  { name, address }: Pick<PlannedHost, "name" | "address">,
  held = `${hostDirectory}/held`,
): string {
  return shellText("hosts/static-pods.sh", { host: name, address, held });
}
