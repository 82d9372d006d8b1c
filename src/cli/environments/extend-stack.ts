import { existsSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { stringify } from "yaml";
import { Stack, workspace } from "../../engine/stack-file/load-stack.ts";
import type { ClusterChoice } from "../../import/stack/cluster-choice.ts";
import { keepOutOfBuilds } from "../../import/stack/ignore-files.ts";
import { type localCluster, newLocalCluster } from "../../import/stack/local-cluster.ts";
import { stackText } from "../../import/stack/stack-file-text.ts";
import { readKubeconfig } from "../../local/tool-clusters.ts";
import { indent, list } from "../../plan/util/index.ts";
import { inspectStack } from "../commands/inspect.ts";
import { stackNames } from "../options/choose-stack.ts";
import { type Options, readOptions } from "../options/options.ts";
import { resolveUserPath } from "../../system/user-path.ts";
import { printLine } from "../../system/output.ts";
import { readServersMiB } from "./memory-limits.ts";
import { type Extension, ownSettings } from "./own-settings.ts";
import { stacksOn, withTakenNamespaces } from "./neighbors.ts";
import { stillNeeded } from "./still-needed.ts";
import { recordFile, stackFile } from "../../config/stack-paths.ts";
import { offerOf, planOffer } from "../../plan/platform/index.ts";
import type { TenantLogin } from "../../config/tenant.ts";
import { parseDomains } from "../../import/stack/domains.ts";
import { findOffer } from "../../import/stack/cluster-facts.ts";
import { readRecord } from "../../config/record-file.ts";

/**
 * The stack that `--from` names: by its file, or by its name unless that is a path too. Undefined for the files of an app.
 *
 * @throws if it is a stack file that the project does not have, or comes with options for an app
 */
export function extendedStack(options: Options): string | undefined {
  const { sources = [], profiles, service = [], "build-stage": stages = [] } = options;
  const stacks = stackNames(workspace.root);
  const [name] = sources.flatMap((path) => {
    const ofFile = /^Pulumi\.(.+)\.yaml$/.exec(basename(path))?.[1];
    if (ofFile === undefined) return stacks.filter((stack) => path === resolveUserPath(stack) && !existsSync(path));
    if (stacks.includes(ofFile) && (resolve(dirname(path)) === workspace.root || !existsSync(path))) return [ofFile];
    const fix = stacks.length === 0 ? "create the first from an app's files" : `use ${list(stacks, "or")}`;
    throw new Error(`--from is ${path}, but that is no stack of this project; ${fix}`);
  });
  if (name !== undefined && [sources, profiles, service, stages, options.plain ?? []].flat().length > 1)
    throw new Error(
      `--from names the stack ${name}, which has the whole app; remove any other --from, --service, --build-stage, --profile and --plain`,
    );
  return name;
}

/**
 * `npx quorum new STACK --from FIRST`: writes a stack file that extends another stack's, and lists what the new stack still needs.
 *
 * @param findLocal finds the local cluster of this machine
 */
export async function extendStack(
  stack: string,
  from: string,
  options: Options,
  findLocal: typeof localCluster,
): Promise<number> {
  const extended = new Stack({ stack: from });
  const first = { name: from, source: extended.options.source, config: extended.config() };
  const given = sameServers(first, options) ?? (await ownCluster(stack, options, findLocal));
  const cluster =
    (given.login ?? given.controlPlane) === undefined
      ? { ...given, offer: await findOffer(given) }
      : { ...given, serversMiB: given.login && (await readServersMiB(extended)) };
  const neighbors = stacksOn(cluster);
  const domains = parseDomains(options.domain ?? []);
  const asked: Extension = { stack, cluster, first, neighbors, domains, envFiles: options["env-file"] ?? [] };
  // A mistake in the options is reported before any login.
  ownSettings(asked);
  const extension = { ...asked, cluster: await withTakenNamespaces(stack, cluster, neighbors), say: printLine };
  const own = ownSettings(extension);
  const [file, base] = [stackFile(workspace, { stack }), basename(first.source.file)];
  const comment = `Stack ${stack} has all settings of ${base}, also later ones, except for these; null removes one.`;
  const others = Object.keys(own.others).length === 0 ? "" : `${indent(stringify(own.others).trimEnd())}\n`;
  const text = stackText([comment], { extends: base, ...own.sections }) + others;
  writeFileSync(file, text, { flag: "wx" });
  let needs: string[];
  try {
    needs = await stillNeeded(new Stack({ stack, withoutRecord: true }), extension, own);
  } catch (error) {
    rmSync(file);
    throw new Error(`${basename(file)} is not written, as it cannot extend ${base}: ${(error as Error).message}`, {
      cause: error,
    });
  }
  const where =
    cluster.isLocal === true
      ? "the local cluster"
      : cluster.login === undefined
        ? `context ${cluster.context}`
        : "the same servers";
  printLine(`${basename(file)} is written: it extends ${base}, for ${where}`);
  if (own.roomMiB !== undefined)
    printLine(`it has lower memory limits, as the servers have ${own.roomMiB} MiB for one of its services`);
  for (const line of keepOutOfBuilds(workspace.root, first.source.values["quorum:images"])) printLine(line);
  if (cluster.controlPlane === undefined)
    await inspectStack(readOptions("inspect", ["--stack", stack]), printLine).catch((error: unknown) => {
      printLine(`what the plan depends on in the cluster is not recorded yet: ${(error as Error).message}`);
    });
  if (needs.length > 0) printLine(`${stack} still needs:\n${indent(needs.join("\n"))}`);
  if (
    cluster.login !== undefined &&
    cluster.offer !== undefined &&
    readRecord(recordFile(file, stack))?.offer === undefined
  )
    printLine(
      `first prepare the servers for further stacks: npx quorum up --stack ${cluster.offer.stack}, and then npx quorum inspect --stack ${stack}`,
    );
  printLine(
    cluster.controlPlane === undefined
      ? `to deploy it: npx quorum up --stack ${stack}`
      : `to create the cluster on this machine and deploy to it, as root: npx quorum start --stack ${stack}`,
  );
  return 0;
}

/** The servers of the first stack, whose login the new one inherits; undefined if it has none, or the options name another cluster. */
function sameServers(
  { name, config }: Extension["first"],
  { host = [], context: given, local, registry }: Options,
): ClusterChoice | undefined {
  const { controlPlane } = config;
  const [login, context] =
    controlPlane.mode === "existing"
      ? [controlPlane.login, controlPlane.context]
      : [controlPlane.local ? undefined : controlPlane, `kubernetes-admin@${controlPlane.clusterName}`];
  const addresses = Object.values<TenantLogin["hosts"][string]>(login?.hosts ?? {}).flatMap(
    ({ address, sshAddress }) => [address, sshAddress],
  );
  if (!host.every((typed) => addresses.includes(typed.replace(/^.*@|:\d+$/g, ""))))
    throw new Error(
      `--from names the stack ${name}, but --host needs the app's own files; name its Compose file or Dockerfile${login === undefined ? "" : `, or remove --host to share the servers of ${name}`}`,
    );
  if (login === undefined || local === true || (given ?? context) !== context) return undefined;
  const offer = planOffer(config, name) ?? offerOf(config);
  if (offer !== undefined) return { context, login, offer, registry };
  if (given !== undefined) return undefined;
  throw new Error(
    config.platform === "owned"
      ? `stack ${name} has quorum:edition ${config.edition}, but sharing its servers needs 4; raise it (docs/upgrading.md#editions), or name another cluster with --context`
      : `the cluster of stack ${name} is not recorded yet; run npx quorum inspect --stack ${name}`,
  );
}

/** The cluster that the options name. There is no default, as the current context is usually that of the first stack. */
async function ownCluster(
  stack: string,
  { context, registry, local: isNew }: Options,
  findLocal: typeof localCluster,
): Promise<ClusterChoice> {
  if (isNew === true) {
    if ((context ?? registry) === undefined) return newLocalCluster(stack);
    throw new Error("--local creates its own cluster and registry; remove it, or --context and --registry");
  }
  const local = await findLocal();
  if (context !== undefined)
    return context === local?.context ? { ...local, registry: registry ?? local.registry } : { context, registry };
  const contexts = (await readKubeconfig()).contexts ?? [];
  const names = [
    ...contexts.map(({ name }) => name).filter((name) => name !== local?.context),
    ...(local === undefined ? [] : [`${local.context} (the local cluster)`]),
  ];
  const choice = names.length === 0 ? "a context of your kubeconfig" : `such as ${list(names, "or")}`;
  throw new Error(`--context is not set, but stack ${stack} does not inherit a cluster; add --context NAME, ${choice}`);
}
