import { existsSync } from "node:fs";
import { findProgram } from "../../src/local/packages.ts";
import { binaryPath } from "../../src/local/toolchain/programs.ts";

const own = binaryPath("helm", "helm");

/** The helm that the program uses: quorum's own, else the one on the PATH. The file is missing if there is neither. */
export const helm = existsSync(own) ? own : (findProgram("helm") ?? own);
