import type { ImageCatalog } from "../../src/plan/images/index.ts";

export { platformConnections as platformParts } from "../../src/plan/connections/index.ts";
export { streamLabels as lokiLabels } from "../../src/plan/monitoring/logs/index.ts";
export { isPlainMapping as isMapping } from "../../src/plan/objects/index.ts";
export { mainPortName as portName } from "../../src/plan/services/index.ts";

/** Images that a stack needs; the security checks now determine them on their own. */
export interface SecuritySurroundings {
  readonly catalog: ImageCatalog;
  readonly needed: readonly string[];
}
