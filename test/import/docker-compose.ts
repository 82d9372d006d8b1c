import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import type { TypedMap } from "../../src/import/compose/compose-file.ts";
import { fetchFromCondaForge } from "../../src/local/toolchain/index.ts";
import { cacheDir, ensureDir } from "../../src/system/paths.ts";
import type { TestProject } from "./generated-projects.ts";

const version = "5.5.1";
const program = join(cacheDir, "tools", `docker-compose-v${version}`, "docker-compose");

/** @returns the reason if it cannot be had */
export async function installCompose(): Promise<string | undefined> {
  if (existsSync(program)) return undefined;
  return fetchFromCondaForge(["docker-compose"], version, ["docker-compose"], ensureDir(dirname(program)));
}

/** The services in the output of `docker compose config`. */
export function composeConfig(
  directory: string,
  { shell = {}, profiles = [] }: Omit<TestProject, "files">,
): Record<string, TypedMap> {
  const args = ["--project-name=test", ...profiles.map((name) => `--profile=${name}`), "config", "--format=json"];
  const output = execFileSync(program, args, { cwd: directory, env: shell, encoding: "utf8", stdio: "pipe" });
  // It escapes dollar signs, so that its output is a Compose file again.
  const { services } = JSON.parse(output, (_, value: unknown) =>
    typeof value === "object" ? value : `${value as string}`.replaceAll("$$", () => "$"),
  ) as { services: Record<string, TypedMap> };
  return services;
}
