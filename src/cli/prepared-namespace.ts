import { parseArgs } from "node:util";
import { poolSize } from "../config/ephemeral.ts";
import { usePreparedNamespace } from "../config/prepared-namespace.ts";
import { nameOfFile } from "../config/stack-paths.ts";
import { attempt } from "../plan/util/index.ts";
import { printLine } from "../system/output.ts";
import { optionTable } from "./options/option-table.ts";
import { readOptions } from "./options/options.ts";
import { readUncheckedFiles } from "./running/unchecked-files.ts";
import { previewStackPattern } from "../plan/enums/index.ts";

const deploying = ["up", "dev", "start"];
/** The commands that need a deployed stack. All others work on the template, or without a cluster. */
const onDeployed = "status logs exec run restart open history rollback down output job fill secret".split(" ");

/** Runs a command, in the prepared namespace of its stack if the template in `--config-file` has such namespaces. */
export async function inPreparedNamespace(
  command: string,
  args: string[],
  run: () => Promise<number>,
): Promise<number> {
  if (![...deploying, ...onDeployed, "preview"].includes(command)) return run();
  // The command itself reports mistakes in its options and files.
  const options = attempt(() => {
    const { values } = parseArgs({ args, options: optionTable, strict: false });
    const names = ["stack", "config-file", "context"].filter((name) => name in values);
    return readOptions(
      "inspect",
      names.map((name) => `--${name}=${String(values[name])}`),
    );
  });
  // `guardEphemeral` refuses any other name for such a template.
  if (options === undefined || !new RegExp(`^${previewStackPattern}$`).test(options.stack)) return run();
  const files = readUncheckedFiles(options);
  if (files === undefined || poolSize(files.values) === undefined) return run();
  const { findNamespace } = await import("../operations/previews/find-namespace.ts");
  const lacking = deploying.includes(command) ? "reserve" : command === "preview" ? "choose" : undefined;
  const namespace = await findNamespace(options, lacking);
  if (namespace === undefined) {
    const reason = `stack ${options.stack} is not deployed`;
    if (command !== "down")
      throw new Error(
        `${reason}; npx quorum ephemeral list --stack ${nameOfFile(files.file) ?? ""} lists those that are`,
      );
    printLine(`nothing to delete: ${reason}`);
    return 0;
  }
  using _namespace = usePreparedNamespace(namespace);
  return await run();
}
