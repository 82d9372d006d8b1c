import { existsSync } from "node:fs";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { listIn, shellVariables } from "../../import/compose/project-variables.ts";
import { readImages } from "../../import/images/read-images.ts";
import { importApp } from "../../import/import-app.ts";
import { openSource } from "../../import/sources/sources.ts";
import { type ClusterChoice, isOnServers } from "../../import/stack/cluster-choice.ts";
import { isForeignStackFile } from "../../import/stack/foreign-stack-file.ts";
import { localCluster, newLocalCluster } from "../../import/stack/local-cluster.ts";
import type { Written } from "../../import/stack/write-stack.ts";
import { readKubeconfig, toolCluster } from "../../local/tool-clusters.ts";
import { count, withoutKeys } from "../../plan/util/index.ts";
import { pathFrom } from "../../system/files.ts";
import { extendedStack, extendStack } from "../environments/extend-stack.ts";
import { stacksOn, withTakenNamespaces } from "../environments/neighbors.ts";
import { checkServerOptions, readServers } from "../init/read-servers.ts";
import { type Options, readOptions, readWords } from "../options/options.ts";
import { canPrompt, prompt } from "../../system/prompt.ts";
import { resolveUserPath, workingDirectory } from "../../system/user-path.ts";
import { printLine } from "../../system/output.ts";
import { inspectStack } from "./inspect.ts";
import { stackFile } from "../../config/stack-paths.ts";

/**
 * `npx quorum new STACK`: writes a stack file, from scratch, from an existing app or from another stack.
 *
 * @param findLocal finds the local cluster of this machine
 * @param read reads the configurations of public images
 */
export async function newStack(argv: string[], findLocal = localCluster, read = readImages): Promise<number> {
  const { words, options } = readWords("new", argv);
  const [stack = ""] = words;
  const file = stackFile(workspace, { stack });
  if (existsSync(file) && !isForeignStackFile(file))
    throw new Error(`${file} already exists, and is not overwritten; use another name`);
  const extended = extendedStack(options);
  checkServerOptions(options, extended !== undefined);
  if (extended !== undefined && existsSync(file))
    throw new Error(
      `${file} already exists, and is not overwritten; move it away, repeat this, and copy its keys into the new file`,
    );
  if (extended !== undefined) return extendStack(stack, extended, options, findLocal);
  const envFiles = options["env-file"] ?? [];
  // As in Compose, the option takes precedence.
  const shell = withoutKeys(
    shellVariables(),
    ...(envFiles.length > 0 ? ["COMPOSE_ENV_FILES", "COMPOSE_DISABLE_ENV_FILE"] : []),
  );
  const sources = options.sources ?? (shell["COMPOSE_FILE"] ? resolveUserPath(".") : undefined);
  if (sources === undefined && envFiles.length > 0) throw new Error("--env-file needs an app; add --from PATH");
  const source =
    sources === undefined
      ? undefined
      : openSource(sources, { root: workspace.root, workingDirectory, shell, envFiles, stack });
  const cluster = await (options.host === undefined
    ? selectCluster(stack, options, findLocal)
    : readServers(stack, options, printLine));
  const written = await importApp({
    stack,
    source,
    cluster: await withTakenNamespaces(stack, cluster, stacksOn(cluster)),
    shell,
    profiles: options.profiles,
    services: options.service?.flatMap((names) => listIn(names)) ?? [],
    stages: options["build-stage"] ?? [],
    plain: options.plain?.flatMap((names) => listIn(names)) ?? [],
    ask: canPrompt() ? (question) => prompt(question) : undefined,
    say: printLine,
    read,
  });
  for (const line of summaryOf(pathFrom(workspace.root, file), written)) printLine(line);
  if (written.cluster.login !== undefined) await recordCluster(stack);
  if (options.host !== undefined) await (await import("../init/review-stack.ts")).reviewStack(stack, file, printLine);
  else if (options.local === true)
    printLine(`to create the cluster on this machine and deploy to it, as root: npx quorum start --stack ${stack}`);
  else {
    await recordCluster(stack);
    printLine(`to deploy it: npx quorum up --stack ${stack}`);
  }
  return 0;
}

/** What a stack file has, and what is left to the user. */
function summaryOf(file: string, { sections, todos, cluster }: Written): string[] {
  const contents = ["services", "jobs", "manifests", "charts"].flatMap((section) => {
    const names = Object.keys(sections[section] ?? {});
    return names.length === 0 ? [] : `${section}: ${names.join(", ")}`;
  });
  const alerts =
    cluster.hasPrometheus === true
      ? "the cluster's Prometheus gets the alerts"
      : "no one is notified of alerts yet; add quorum:monitoring.alertmanager.receivers";
  const isShared = (cluster.controlPlane ?? cluster.offer) === undefined && cluster.hasPrometheus !== true;
  return [
    `${file} is written; ${contents.join("; ")}`,
    ...(todos.length === 0 ? [] : [`${count(todos.length, "open decision")}: see the comments with TODO in that file`]),
    ...(isShared
      ? ["not measured on a shared cluster: the history of CPU, memory and volumes; logs are not stored"]
      : []),
    ...(isOnServers(cluster) ? [] : [`monitoring: ${alerts}`]),
  ];
}

/** If the cluster does not respond, the first `up` writes the record. */
async function recordCluster(stack: string): Promise<void> {
  await inspectStack(readOptions("inspect", ["--stack", stack]), printLine).catch((error: unknown) => {
    printLine(`what the plan depends on in the cluster is not recorded yet: ${(error as Error).message}`);
  });
}

/** The given cluster, else the local one if it runs, else the one of the current context. */
async function selectCluster(
  stack: string,
  { context: requested, registry, local: isNew }: Pick<Options, "context" | "registry" | "local">,
  findLocal: typeof localCluster,
): Promise<ClusterChoice> {
  if (isNew === true) {
    if ((requested ?? registry) === undefined) return { ...newLocalCluster(stack), hasRegistry: true };
    throw new Error("--local creates its own cluster and registry; remove it, or --context and --registry");
  }
  const local = requested === undefined && registry === undefined ? await findLocal() : undefined;
  if (local !== undefined) {
    printLine(`using the local cluster of stack ${local.stack}; select another with --context NAME`);
    return { ...local, hasRegistry: true };
  }
  const context = requested ?? (await readKubeconfig())["current-context"] ?? "";
  if (context === "")
    throw new Error(
      "no cluster is selected; add --context NAME, one of kubectl config get-contexts, or --local for one on this machine",
    );
  // The nodes of a tool's cluster on this machine get images without one.
  const hasRegistry = registry !== undefined || toolCluster(context, await readKubeconfig()) !== undefined;
  return { context, registry, hasRegistry };
}
