import { join } from "node:path";
import { shellQuote } from "../../../src/plan/util/index.ts";
import { packageRoot } from "../../../src/system/paths.ts";

/** The line that runs `npm run prove` in this checkout, and then prints its exit code. */
export const proveLine = (options: string): string =>
  `code=0; node ${shellQuote(join(packageRoot, "tools/launch.js"))} prove ${options} || code=$?; echo "exit code $code"`;

/** The page at the end of the command's output. */
export const pageIn = (output: string): string => output.slice(output.lastIndexOf("# quorum on "));
