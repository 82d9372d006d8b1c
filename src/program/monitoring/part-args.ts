import { partPriorityClass, parts, partTls, type PartWith } from "../../plan/catalog/index.ts";
import type { StackContext } from "../context.ts";
import type { Platform } from "../platform.ts";

/** The arguments that components of the monitoring have in common, from their row of `parts`. */
export function partArgs(part: PartWith<"tls">, { config, images }: StackContext, platform: Platform) {
  return {
    namespace: platform.nameOf(parts[part].pods.place),
    image: images.thirdParty(parts[part].images[0]),
    tls: partTls(part, config.monitoring),
    priorityClassName: partPriorityClass(config.platform),
    storageClassName: platform.storageClassName,
  };
}
