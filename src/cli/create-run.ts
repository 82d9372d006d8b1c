import { parseValue } from "../config/parse.ts";
import { backendAddress } from "../program/project/backend.ts";
import { findPulumi } from "../program/project/find-pulumi.ts";
import { Stack, workspace } from "../engine/stack-file/load-stack.ts";
import { replacedSections, type StackSource } from "../engine/stack-file/read-stack.ts";
import type { Run } from "../operations/stack/run.ts";
import { attempt } from "../plan/util/index.ts";
import { type Log, printLine, printToStderr } from "../system/output.ts";
import { refuseAmbiguous, refuseOtherSelection } from "./options/choose-stack.ts";
import type { Options } from "./options/options.ts";
import { stackLine } from "./stack-line.ts";

/**
 * Reads the stack that the options name, and prints it with its cluster.
 *
 * @param announce prints that line; `printLine` for a command whose standard output is no data
 * @param files replaces the content of the stack's files
 * @throws naming the file, if it is missing or has problems; if it is unclear which stack is meant
 */
export function createRun(
  options: Options,
  log: Log = printLine,
  announce: Log = printToStderr,
  files?: StackSource,
): Run<Options> {
  const { configFile, context, registry, stackOrigin, fullStack } = options;
  if (registry !== undefined && context === undefined)
    throw new Error(
      "--registry is for another cluster than the stack's; add --context NAME, or set quorum:images.registry",
    );
  if (stackOrigin === "default" && configFile === undefined) refuseAmbiguous(options.stack, workspace.root);
  const stack = new Stack({ stack: options.stack, fullStack, configFile, context, registry, source: files });
  const maySelect = stackOrigin === "default" && options.hasEngine === true && options.engine !== "direct";
  const pulumi = maySelect ? findPulumi() : undefined;
  if (pulumi !== undefined && backendAddress(workspace) !== undefined)
    refuseOtherSelection(stack.name, workspace.root, pulumi);
  announce(
    stackLine(
      options,
      attempt(() => parseValue(stack.values().values["quorum:controlPlane"] ?? "{}")),
    ),
  );
  const { source } = stack.options;
  for (const warning of [...replacedSections(source), ...(source.emptyKeys?.warnings ?? [])])
    printToStderr(`warning: ${warning}`);
  return { options, stack, log };
}
