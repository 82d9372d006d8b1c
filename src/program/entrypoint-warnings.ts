import { join, resolve } from "node:path";
import { readTextFile } from "../config/text-file.ts";
import { entrypointWithoutArguments, droppedEntrypoint } from "../plan/images/index.ts";
import { attempt } from "../plan/util/index.ts";
import type { StackConfig } from "./load-config.ts";

/** What a service or a job runs. Any of these values can be an output of Pulumi. */
interface Process {
  readonly image?: unknown;
  readonly command?: unknown;
  readonly args?: unknown;
}

/**
 * Warns of each `command` that skips the ENTRYPOINT of a build, which `command` in Compose keeps; setting `args` too confirms it. Also
 * warns of `args` that this ENTRYPOINT ignores, as a job then starts the server and never ends.
 */
export function entrypointWarnings(config: StackConfig, root: string): string[] {
  // The build reports a missing file.
  const read = (path: string): string | undefined => attempt(() => readTextFile(resolve(root, path)));
  return (["services", "jobs"] as const).flatMap((section) =>
    Object.entries<Process>(config[section]).flatMap(([name, { image, command, args }]) => {
      const build = typeof image === "string" ? config.images.builds[image] : undefined;
      if (build === undefined || (command === undefined) === (args === undefined)) return [];
      const key = `quorum:${section}.${name}`;
      const text = read(build.dockerfile ?? join(build.context, "Dockerfile"));
      const dockerfile = [text ?? "", ...(build.append ?? [])].join("\n");
      if (Array.isArray(command)) {
        const words = command.filter((word) => typeof word === "string");
        const program = droppedEntrypoint(dockerfile, words, build.target);
        if (program === undefined) return [];
        return `${key}.command replaces the ENTRYPOINT of the image ${String(image)}, so ${program} does not run and prepares nothing; if that runs its arguments, as with exec "$@", rename command to args; to skip it on purpose, add args: []`;
      }
      if (!Array.isArray(args) || args.length === 0) return [];
      const program = entrypointWithoutArguments(dockerfile, (path) => read(join(build.context, path)), build.target);
      if (program === undefined) return [];
      return `${key}.args has no effect, as ${program}, the ENTRYPOINT of the image ${String(image)}, does not read its arguments; make that script run them, as with exec "$@"; or to skip it, rename args to command, and add args: []`;
    }),
  );
}
