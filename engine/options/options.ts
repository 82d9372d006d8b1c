import { parseArgs } from "node:util";
import { didYouMean, list } from "../../plan/texts/index.ts";
import { type DeliveryTool, deliveryTools } from "../../plan/choices/index.ts";
import type { EngineName } from "./choose-engine.ts";
import { commands } from "../command-table.ts";
import type { ExistingAnswer } from "../inventory/find-home.ts";
import { type OptionName, optionTable } from "./option-table.ts";
import { readTarget, type Target } from "./target-option.ts";
import { typedPath } from "./typed-path.ts";
import type { ToolCluster } from "../../local/tool-clusters.ts";

/** Parsed command-line options; paths are resolved so that this process can open them. */
export interface Options {
  readonly stack: string;
  /** The stack name as given, with organization and project if the Pulumi backend has them: `acme/shop/dev`. */
  readonly fullStack?: string | undefined;
  readonly configFile: string | undefined;
  readonly context: string | undefined;
  readonly engine: EngineName | undefined;
  readonly out: string | undefined;
  /** The tool that will apply the rendered manifests. */
  readonly deliveryTool?: DeliveryTool | undefined;
  /** Whether a render builds and pushes the images that the registry does not have. */
  readonly push?: boolean | undefined;
  readonly json: boolean;
  readonly markdown: boolean;
  /** Only shows what would be done. */
  readonly show: boolean;
  /** Output directory for a bundle of host steps. */
  readonly bundle: string | undefined;
  /** Whether to send no requests to a cluster. */
  readonly offline?: boolean | undefined;
  /** Git revision to compare with. */
  readonly base: string | undefined;
  /** Directories of existing renders. */
  readonly baseDir: string | undefined;
  readonly headDir: string | undefined;
  /** Exits with 2 if there is a difference. */
  readonly exitCode?: boolean | undefined;
  /** Names given by an option that takes several, separated by commas. */
  readonly dead: readonly string[];
  /** Only hosts that need it. */
  readonly needed?: boolean | undefined;
  /** The user's script to run for each host. */
  readonly run?: string | undefined;
  /** What to do with volumes on the disks of removed hosts. @default refuse */
  readonly volumes?: "refuse" | "abandon" | undefined;
  /** Source of a recovery: `survivor`, or a file. Source of a new stack. */
  readonly from: string | undefined;
  /** File with the private key that decrypts an archive. */
  readonly key: string | undefined;
  /** One member of etcd, by its host. */
  readonly member: string | undefined;
  /** Lifetime of a token. */
  readonly duration: string | undefined;
  readonly timeoutSeconds: number;
  /** Where a new stack's images are pushed to. */
  readonly registry: string | undefined;
  /** Compose profiles whose services are included. */
  readonly profiles: readonly string[];
  /** Who owns existing objects that have the stack's name but no owner. */
  readonly existing: ExistingAnswer | undefined;
  /** Restricts the change to these targets. @default the whole stack */
  readonly targets?: readonly Target[] | undefined;
  /** For a restore: the snapshot, its destination, and what may be overwritten. */
  readonly snapshot?: string | undefined;
  readonly into?: string | undefined;
  readonly overwrite?: boolean | undefined;
  /** Skips all prompts before data are overwritten or lost. */
  readonly yes?: boolean | undefined;
  /** Directory to download or extract to. */
  readonly to?: string | undefined;
  readonly list?: boolean | undefined;
  readonly check?: boolean | undefined;
  /** Name of the package. */
  readonly name?: string | undefined;
  readonly rounds?: string | undefined;
  readonly most?: string | undefined;
  readonly cold?: boolean | undefined;
  readonly published?: boolean | undefined;
  /** Local hosts get no older Kubernetes than the shipped one. */
  readonly compile?: boolean | undefined;
  /** Cluster that loads the stack's images from the local Docker. Detected, not an option. */
  readonly loadsInto?: ToolCluster | undefined;
}

const defaultTimeoutSeconds = 300;

/**
 * Parses the options of a command without other arguments; each command only allows options that it uses.
 *
 * @throws naming the option, its value, and the rule
 */
export function readOptions(
  command: string,
  argv: readonly string[],
  allowed: readonly OptionName[] = commands[command]?.options ?? [],
): Options {
  const { words, options } = readWords(command, argv, allowed);
  if (words[0] !== undefined) throw new Error(`${noOption(words[0])}; ${takes(command, allowed)}`);
  return options;
}

/** Like `readOptions`, for a command with positional arguments, which can appear anywhere among the options. */
export function readWords(
  command: string,
  argv: readonly string[],
  allowed: readonly OptionName[] = commands[command]?.options ?? [],
): { readonly words: readonly string[]; readonly options: Options } {
  const { values, words } = parse(command, argv, allowed);
  const { engine, timeout, existing, volumes } = values;
  if (existing !== undefined && existing !== "mine" && existing !== "leave") {
    throw new Error(`--existing is "${existing}", but it must be mine or leave`);
  }
  if (volumes !== undefined && volumes !== "refuse" && volumes !== "abandon") {
    throw new Error(`--volumes is "${volumes}", but it must be refuse or abandon`);
  }
  if (engine !== undefined && engine !== "direct" && engine !== "cli") {
    throw new Error(`--engine is "${engine}", but it must be direct or cli`);
  }
  const deliveryTool = deliveryTools.find((one) => one === values.for);
  if (values.for !== undefined && deliveryTool === undefined) {
    throw new Error(`--for is "${values.for}", but it must be ${list(deliveryTools, "or")}`);
  }
  const timeoutSeconds = timeout === undefined ? defaultTimeoutSeconds : Number(timeout);
  if (!Number.isInteger(timeoutSeconds) || timeoutSeconds < 1) {
    throw new Error(`--timeout is "${timeout ?? ""}", but it must be a number of seconds, at least 1`);
  }
  for (const [name, value] of Object.entries(values))
    if (value === "" || (Array.isArray(value) && value.includes("")))
      throw new Error(`--${name} is empty; set a value or remove it`);
  const options: Options = {
    stack: stackNameOf(values.stack),
    fullStack: values.stack?.includes("/") === true ? values.stack : undefined,
    configFile: values["config-file"],
    context: values.context,
    engine,
    out: values.out,
    deliveryTool,
    push: values.push,
    json: values.json ?? false,
    markdown: values.markdown ?? false,
    show: values.show ?? false,
    bundle: values.bundle,
    offline: values.offline,
    base: values.base,
    baseDir: values["base-dir"],
    headDir: values["head-dir"],
    exitCode: values["exit-code"],
    dead: values.dead?.split(",") ?? [],
    volumes,
    needed: values.needed,
    run: values.run,
    from: values.from,
    key: values.key,
    member: values.member,
    duration: values.duration,
    registry: values.registry,
    profiles: values.profile?.split(",") ?? [],
    timeoutSeconds,
    existing,
    targets: values.target?.map(readTarget),
    snapshot: values.snapshot,
    into: values.into,
    overwrite: values.overwrite,
    yes: values.yes,
    to: values.to,
    list: values.list,
    compile: values.compile,
    check: values.check,
    name: values.name,
    rounds: values.rounds,
    most: values.most,
    cold: values.cold,
    published: values.published,
  };
  return { words, options };
}

/** The plain stack name: users may pass its file name, and Pulumi's backends prefix organization and project. */
function stackNameOf(given = "dev"): string {
  return given.replace(/^Pulumi\.(.+)\.ya?ml$/, "$1").replace(/^([\w-][\w.-]*\/){1,2}(?=[^/]+$)/, "");
}

function parse(command: string, argv: readonly string[], allowed: readonly OptionName[]) {
  try {
    const { values, positionals: words } = parseArgs({
      args: [...argv],
      options: optionTable,
      strict: true,
      allowPositionals: true,
    });
    const other = (Object.keys(values) as OptionName[]).find((name) => !allowed.includes(name));
    if (other !== undefined) throw new Error(`--${other} is not an option of ${command}`);
    return { values: Object.assign(values, openable(values)), words };
  } catch (error) {
    const [reason = ""] = (error as Error).message.split(/\. To specify|\.?\n/);
    const [, unknown] = /^Unknown option '([^']+)'/.exec(reason) ?? [];
    const near = unknown && didYouMean(unknown.replace(/^-+/, ""), allowed);
    const fix = near ? `did you mean --${near}?` : takes(command, allowed);
    throw new Error(`${unknown === undefined ? reason : `${unknown} is not an option`}; ${fix}`, { cause: error });
  }
}

/** Resolves the paths among the values. */
function openable(
  values: Readonly<Record<string, string | boolean | readonly string[] | undefined>>,
): Readonly<Record<string, string>> {
  const paths = Object.entries(optionTable).flatMap(([name, form]) => {
    const value = values[name];
    // A recovery accepts this keyword instead of a file.
    return "isPath" in form && typeof value === "string" && !["", "survivor"].includes(value)
      ? [[name, typedPath(value)]]
      : [];
  });
  return Object.fromEntries(paths) as Readonly<Record<string, string>>;
}

/** Word processors replace two hyphens with a dash, and users copy commands from there. */
function noOption(word: string): string {
  return `"${word}" is not an option${/^[\u2010-\u2015\u2212]/.test(word) ? ": it starts with a dash character; type two hyphens" : ""}`;
}

const takes = (command: string, allowed: readonly OptionName[]): string =>
  `${command} takes ${allowed.map((name) => `--${name}`).join(", ")}`;
