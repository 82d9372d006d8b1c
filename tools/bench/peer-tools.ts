import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { cpus } from "node:os";
import { join } from "node:path";
import { lastLines } from "../../src/system/process.ts";
import { findProgram } from "../../src/local/packages.ts";
import { tryRun } from "../../src/system/run.ts";
import { binaryPath } from "../../src/local/toolchain/index.ts";
import { toolPath } from "../../src/local/tools.ts";
import { root } from "./bench-paths.ts";

/** A compared tool that is available here, or the reason why it is not. */
export type FoundTool = { readonly path: string; readonly version: string } | { readonly missing: string };

export async function findHelm(): Promise<FoundTool> {
  try {
    const path = await toolPath("helm");
    return { path, version: (await tryRun(path, ["version", "--template", "{{ .Version }}"])).stdout.trim() };
  } catch (error) {
    return { missing: error instanceof Error ? error.message : String(error) };
  }
}

/** Installs bench's dependencies from its lock file, again only when that file changes. */
export function findCdk8s(log: (line: string) => void): FoundTool {
  const directory = import.meta.dirname;
  const lock = createHash("sha256")
    .update(readFileSync(join(directory, "package-lock.json")))
    .digest("hex");
  const stamp = join(directory, "node_modules", ".quorum-lock");
  if (!existsSync(stamp) || readFileSync(stamp, "utf8") !== lock) {
    log("installing cdk8s for the comparison (npm ci in bench)");
    const npm = spawnSync("npm", ["ci", "--no-audit", "--no-fund", "--loglevel=error"], {
      cwd: directory,
      encoding: "utf8",
      shell: process.platform === "win32",
    });
    if (npm.error) return { missing: `npm could not be started: ${npm.error.message}` };
    if (npm.status !== 0) {
      return { missing: `npm ci in bench ended with exit code ${npm.status}: ${lastLines(npm.stderr, 1).join("")}` };
    }
    writeFileSync(stamp, lock);
  }
  const { version } = JSON.parse(readFileSync(join(directory, "node_modules", "cdk8s", "package.json"), "utf8")) as {
    version: string;
  };
  return { path: join(directory, "peers", "cdk8s.js"), version };
}

/** The machine and the versions, for the line above the table. */
export async function describeMachine(peers: {
  readonly helm?: FoundTool;
  readonly cdk8s?: FoundTool;
}): Promise<string> {
  const processors = cpus();
  const version = (found: FoundTool | undefined) => (found && "version" in found ? found.version : undefined);
  const versions = Object.entries({
    node: process.versions.node,
    quorum: await revision(),
    kubectl: await kubectlVersion(),
    helm: version(peers.helm),
    cdk8s: version(peers.cdk8s),
  });
  const known = versions.filter(([, text]) => text !== undefined).map(([name, text]) => `${name} ${text}`);
  const date = new Date().toISOString().slice(0, 10);
  return `${date}, ${processors.length} cores (${processors[0]?.model.trim() ?? "unknown"}), ${process.platform}; ${known.join(", ")}`;
}

export async function revision(): Promise<string> {
  const commit = await tryRun("git", ["rev-parse", "--short", "HEAD"], { cwd: root }).catch(() => undefined);
  if (commit?.code !== 0) return "outside of git";
  const changes = await tryRun("git", ["status", "--porcelain"], { cwd: root });
  return `${commit.stdout.trim()}${changes.stdout === "" ? "" : " with changes"}`;
}

/** Version of the installed kubectl; kubectl is not built just for this. */
async function kubectlVersion(): Promise<string | undefined> {
  const built = binaryPath("kubernetes", "kubectl");
  const path = existsSync(built) ? built : findProgram("kubectl");
  if (path === undefined) return undefined;
  const response = await tryRun(path, ["version", "--client", "--output=json"]);
  if (response.code !== 0) return undefined;
  return (JSON.parse(response.stdout) as { clientVersion: { gitVersion: string } }).clientVersion.gitVersion;
}
