import { join } from "node:path";
import { isWrittenAs } from "../../config/encrypted.ts";
import { parseValue } from "../../config/parse.ts";
import { sectionPrefix } from "../../config/stack-keys.ts";
import { attempt } from "../../plan/util/index.ts";
import { Stack, workspace } from "./load-stack.ts";
import type { PulumiConfig, StackSource } from "./read-stack.ts";
import type { ProgramRecord } from "../../config/program-record.ts";

/** A stack with the values that Pulumi has given its program. They may be from `--config-file` or the Automation API, so no file replaces them. */
export class RunningStack extends Stack {
  readonly #config: PulumiConfig;

  /** @param program the `config` of `deploy()`, which the values already have */
  constructor(config: PulumiConfig, program?: ProgramRecord) {
    const { project, stack } = config;
    const file = join(workspace.root, `Pulumi.${stack}.yaml`);
    const values = sectionsOf(config, program);
    // An automatic rollback renders an earlier release from this source, which needs the project's values, such as its owner.
    const defaults = Object.fromEntries(
      Object.entries(config.values).filter(([key]) => key.startsWith(`${sectionPrefix}:`) && !(key in values)),
    );
    super({ stack, source: { project: { name: project, defaults }, file, text: "", values, program } });
    this.#config = config;
  }

  override values(): PulumiConfig {
    return this.#config;
  }

  override with(): Stack {
    return this;
  }
}

/** The sections as a stack file has them. Pulumi only says which sections contain a secret; the stack's usual file shows where. */
function sectionsOf(
  { stack, values, secretKeys }: PulumiConfig,
  program: ProgramRecord | undefined,
): StackSource["values"] {
  const usual = attempt(() => new Stack({ stack, program: program ?? null }));
  const written = attempt(() => usual?.sections()) ?? {};
  const { defaults = {} } = usual?.options.source.project ?? {};
  const sections = Object.entries(values).flatMap(([key, text]): [string, unknown][] => {
    if (!key.startsWith(`${sectionPrefix}:`) || (!(key in written) && defaults[key] === text)) return [];
    const value = parseValue(text);
    if (isWrittenAs(value, written[key])) return [[key, written[key]]];
    return [[key, secretKeys.includes(key) ? { secure: "unset" } : value]];
  });
  return Object.fromEntries(sections);
}
