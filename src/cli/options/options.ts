import { list } from "../../plan/util/index.ts";
import { type DeliveryTool, deliveryTools, type Severity, severities } from "../../plan/enums/index.ts";
import { type Command, commands } from "../command-table.ts";
import type { OptionName } from "./option-table.ts";
import { readTarget } from "../../engine/targets.ts";
import { parseArguments, type Values } from "./parse-arguments.ts";
import { projectRoot } from "../../system/paths.ts";
import { chooseStack, type StackChoice, stackNameOf } from "./choose-stack.ts";
import type { StackArguments } from "../../operations/stack/run.ts";

/** Options whose values are checked, converted or get a default, and those that get another name. */
type Converted =
  | keyof ConvertedOptions
  | "config-file"
  | "base-dir"
  | "head-dir"
  | "exit-code"
  | "fail-on"
  | "for"
  | "profile"
  | "target"
  | "timeout";

/** Parsed command-line options, which `optionTable` describes; paths are resolved so that this process can open them. */
export type Options = Readonly<Omit<Values, Converted>> & ConvertedOptions;

interface ConvertedOptions extends StackArguments {
  readonly stackOrigin?: StackChoice["origin"];
  /** Whether the command runs an engine. */
  readonly hasEngine?: boolean;
  /** The tool that will apply the rendered manifests. */
  readonly deliveryTool?: DeliveryTool | undefined;
  readonly json: boolean;
  readonly markdown: boolean;
  readonly show: boolean;
  readonly baseDir: string | undefined;
  readonly headDir: string | undefined;
  readonly exitCode?: boolean | undefined;
  readonly failOn?: Severity | undefined;
  readonly dead: readonly string[];
  readonly volumes?: "refuse" | "abandon" | undefined;
  readonly profiles: readonly string[];
  /** Only `new` and `init` take several. */
  readonly from?: string | undefined;
  /** All values of `--from`. */
  readonly sources?: readonly string[] | undefined;
}

const defaultTimeoutSeconds = 300;

/** Parses the options of a command without positional arguments, as `readWords` does. */
export function readOptions(name: string, argv: readonly string[], command?: Command): Options {
  return readWords(name, argv, command).options;
}

/**
 * Parses a command line by its declaration in the table of commands. Positional arguments can appear anywhere among the options.
 *
 * @returns the name of the subcommand, which is empty without one, and the positional arguments after it
 * @throws naming the option, its value, and the rule
 */
export function readWords(
  name: string,
  argv: readonly string[],
  command = commands[name] as Command,
): { readonly subcommand: string; readonly words: readonly string[]; readonly options: Options } {
  const { usage, values, words } = parseArguments(name, command, argv);
  const existing = oneOf("existing", values.existing, ["mine", "leave"]);
  const volumes = oneOf("volumes", values.volumes, ["refuse", "abandon"]);
  const engine = oneOf("engine", values.engine, ["direct", "cli"]);
  const deliveryTool = oneOf("for", values.for, deliveryTools);
  const failOn = oneOf("fail-on", values["fail-on"], severities);
  const { timeout, ...others } = values;
  const timeoutSeconds = timeout === undefined ? defaultTimeoutSeconds : Number(timeout);
  if (!Number.isInteger(timeoutSeconds) || timeoutSeconds < 1) {
    throw new Error(`--timeout is "${timeout ?? ""}", but it must be a number of seconds, at least 1`);
  }
  for (const [option, value] of Object.entries(values))
    if (value === "" || (Array.isArray(value) && value.includes("")))
      throw new Error(`--${option} is empty; set a value or remove it`);
  const stack = chooseStack(values, projectRoot);
  const options: Options = {
    ...others,
    stack: stackNameOf(stack.name),
    stackOrigin: stack.origin,
    hasEngine: usage.options.includes("engine"),
    fullStack: stack.name.includes("/") ? stack.name : undefined,
    configFile: values["config-file"],
    engine,
    deliveryTool,
    json: values.json ?? false,
    markdown: values.markdown ?? false,
    show: values.show ?? false,
    baseDir: values["base-dir"],
    headDir: values["head-dir"],
    exitCode: values["exit-code"],
    failOn,
    dead: values.dead?.split(",") ?? [],
    volumes,
    profiles: values.profile?.flatMap((names) => names.split(",")) ?? [],
    from: values.from?.at(-1),
    sources: values.from,
    timeoutSeconds,
    hasTimeout: timeout !== undefined,
    existing,
    targets: values.target?.map(readTarget),
  };
  return { subcommand: usage.subcommand, words, options };
}

/** @throws if an option has another value than the allowed ones */
function oneOf<const Value extends string>(
  name: OptionName,
  given: string | undefined,
  allowed: readonly Value[],
): Value | undefined {
  const value = allowed.find((candidate) => candidate === given);
  if (value === given) return value;
  throw new Error(`--${name} is "${given}", but it must be ${list(allowed, "or")}`);
}
