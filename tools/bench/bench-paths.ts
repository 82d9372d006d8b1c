import { join } from "node:path";
import { root, stateDir } from "../../src/system/paths.ts";

export { root };

/** Generated files and results of the benchmarks; ignored by Git and kept by `local reset`. */
export const benchDir = join(stateDir, "bench");

export const launcher = join(root, "src/cli/launch.js");
