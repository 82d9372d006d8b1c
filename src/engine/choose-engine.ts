import { existsSync, readdirSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, join } from "node:path";

export type EngineName = "direct" | "cli";

export interface EngineChoice {
  readonly engine: EngineName;
  /** The Pulumi CLI's path; only with engine `cli`. */
  readonly pulumi?: string;
  readonly reason: string;
}

export interface SearchContext {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly platform: NodeJS.Platform;
}

/**
 * The engine to use: the requested one, else the Pulumi CLI if it is installed, else the direct engine.
 *
 * @throws if the CLI is requested but not installed
 */
export function chooseEngine(requested: EngineName | undefined, context: SearchContext = process): EngineChoice {
  if (requested === "direct") return { engine: "direct", reason: "set by --engine" };
  const found = findPulumi(context);
  if (found !== undefined) {
    const how = requested === "cli" ? "set by --engine" : "found";
    return { engine: "cli", pulumi: found, reason: `${how}: ${found}` };
  }
  const locations = `neither on the PATH nor in ${versionsDirectory(context)}`;
  if (requested === "cli") {
    throw new Error(
      `--engine is cli, but the Pulumi CLI is ${locations}; install it (pulumi.com/docs/install) or use --engine direct`,
    );
  }
  return { engine: "direct", reason: `the Pulumi CLI is ${locations}` };
}

export function describeEngine(choice: EngineChoice): string {
  return `engine: ${choice.engine === "cli" ? "Pulumi CLI" : "direct"} (${choice.reason})`;
}

function findPulumi(context: SearchContext): string | undefined {
  const names = context.platform === "win32" ? ["pulumi.exe", "pulumi.cmd"] : ["pulumi"];
  const versions = versionsDirectory(context);
  const installed = existsSync(versions) ? readdirSync(versions).sort(newestFirst) : [];
  const directories = [
    ...(context.env["PATH"] ?? "").split(delimiter).filter((directory) => directory !== ""),
    ...installed.map((version) => join(versions, version, "bin")),
  ];
  for (const directory of directories) {
    for (const name of names) {
      // npm puts a package's own programs on the PATH; its `pulumi` would only download the real one.
      const path = join(directory, name);
      if (!directory.includes("node_modules") && existsSync(path)) return path;
    }
  }
  return undefined;
}

function versionsDirectory({ env }: SearchContext): string {
  return join(pulumiHome(env), "versions");
}

export function pulumiHome(env: SearchContext["env"]): string {
  const { PULUMI_HOME: custom = "", HOME: home = homedir() } = env;
  return custom === "" ? join(home, ".pulumi") : custom;
}

function newestFirst(a: string, b: string): number {
  return b.localeCompare(a, "en", { numeric: true });
}
