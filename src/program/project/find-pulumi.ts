import { existsSync, readdirSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, join } from "node:path";

interface SearchContext {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly platform: NodeJS.Platform;
}

/** The path of the Pulumi CLI; undefined if it is not installed. */
export function findPulumi(context: SearchContext = process): string | undefined {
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
