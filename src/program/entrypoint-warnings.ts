import { join, resolve } from "node:path";
import { readTextFile } from "../config/text-file.ts";
import { droppedEntrypoint } from "../plan/images/index.ts";
import { attempt } from "../plan/util/index.ts";
import type { StackConfig } from "./load-config.ts";

/** What a service or a job runs. Any of these values can be an output of Pulumi. */
interface Process {
  readonly image?: unknown;
  readonly command?: unknown;
  readonly args?: unknown;
}

/** Warns of each `command` that skips the ENTRYPOINT of a build, which `command` in Compose keeps. Setting `args` too confirms it. */
export function entrypointWarnings(config: StackConfig, root: string): string[] {
  return (["services", "jobs"] as const).flatMap((section) =>
    Object.entries<Process>(config[section]).flatMap(([name, { image, command, args }]) => {
      if (typeof image !== "string" || !Array.isArray(command) || args !== undefined) return [];
      const build = config.images.builds[image];
      if (build === undefined) return [];
      // The build reports a missing Dockerfile.
      const text = attempt(() => readTextFile(resolve(root, build.dockerfile ?? join(build.context, "Dockerfile"))));
      const words = command.filter((word) => typeof word === "string");
      const program = droppedEntrypoint([text ?? "", ...(build.append ?? [])].join("\n"), words, build.target);
      if (program === undefined) return [];
      return `quorum:${section}.${name}.command replaces the ENTRYPOINT of the image ${image}, so ${program} does not run and prepares nothing; if that runs its arguments, as with exec "$@", rename command to args; to skip it on purpose, add args: []`;
    }),
  );
}
