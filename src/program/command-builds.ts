import { existsSync, readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import type { AppImageArgs } from "../../components/image/app-image.ts";
import { ignoreRules } from "../../components/image/ignore-rules.ts";
import { missedDaemon } from "../local/docker-context.ts";
import { shellQuote } from "../plan/util/index.ts";
import { projectRoot } from "../system/paths.ts";

type Build = Pick<AppImageArgs, "context" | "dockerfile" | "digest">;

/**
 * The names of the builds that Pulumi's Docker provider cannot do on this machine.
 *
 * A program can give that provider a daemon only as an input, which the state keeps: a colleague's refresh would then fail on this machine's
 * socket. Commands of quorum set DOCKER_HOST instead.
 */
export function commandBuilds(builds: Readonly<Record<string, Build>>): string[] {
  const built = Object.entries(builds).filter(([, { digest }]) => digest === undefined);
  const missed = built.length === 0 || "docker:host" in pulumi.runtime.allConfig() ? undefined : missedDaemon();
  if (missed === undefined) return built.flatMap(([name, build]) => (hasDanglingLink(build) ? name : []));
  const fix = missed.host === undefined ? "" : `export DOCKER_HOST=${shellQuote(missed.host)}, or `;
  void pulumi.log.info(
    `Pulumi's Docker provider cannot use this machine's Docker context or Podman, so a command builds the images, and a run with the provider builds them again; to avoid that, ${fix}set quorum:images.dockerProvider to false`,
  );
  return built.map(([name]) => name);
}

/** The provider resolves each link that it hashes, also in a preview. */
function hasDanglingLink({ context, dockerfile = `${context}/Dockerfile` }: Build): boolean {
  const root = resolve(projectRoot, context);
  const rules = ignoreRules(root, resolve(projectRoot, dockerfile));
  const search = (directory: string): boolean =>
    readdirSync(join(root, directory), { withFileTypes: true }).some((entry) => {
      const path = `${directory}${entry.name}`;
      if (entry.isDirectory()) return !rules.prunes(path) && search(`${path}/`);
      return entry.isSymbolicLink() && !rules.ignores(path) && !existsSync(join(root, path));
    });
  return existsSync(root) && search("");
}
