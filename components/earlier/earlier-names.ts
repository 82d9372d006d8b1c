import type { ImageCatalog } from "../../plan/images/index.ts";

export { platformConnections as platformParts } from "../../plan/connections/index.ts";
export { streamLabels as lokiLabels } from "../../plan/monitoring/logs/index.ts";
export { isPlainMapping as isMapping } from "../../plan/objects/index.ts";
export { mainPortName as portName } from "../../plan/workload/index.ts";

/** Images that a stack needs; the security checks now determine them on their own. */
export interface SecuritySurroundings {
  readonly catalog: ImageCatalog;
  readonly needed: readonly string[];
}
