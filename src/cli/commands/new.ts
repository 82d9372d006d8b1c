import { constants, copyFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join, relative, resolve } from "node:path";
import { stringify } from "yaml";
import { imageCatalog } from "../../config/catalog.ts";
import { newestEdition } from "../../config/schema/editions.ts";
import { pathFrom, writePrivate } from "../../system/files.ts";
import { prompt, canPrompt } from "../options/prompt.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { extendedStack, extendStack } from "../environments/extend-stack.ts";
import { keepOutOfBuilds } from "../init/ignore-files.ts";
import { clusterCapabilities, hasNamespaces } from "../new/cluster-facts.ts";
import { withDigests } from "../new/digests.ts";
import { dockerBuild, dockerImage, dockerVolumes } from "../new/docker-command.ts";
import { readImages } from "../new/images/read-images.ts";
import { withLikes } from "../new/like.ts";
import { withFittedEntries } from "../new/manifests/cluster-objects.ts";
import { localCluster, newLocalCluster } from "../new/local-cluster.ts";
import { withFreePorts } from "../new/network/free-ports.ts";
import { appOf, type ClusterChoice, isOnThisMachine, withCluster } from "../new/new-stack.ts";
import { inLines } from "../new/remarks.ts";
import { openSource, type Source } from "../new/sources.ts";
import { stackText } from "../new/stack-file-text.ts";
import type { UserInput, Translation } from "../new/translate.ts";
import { type Options, readOptions, readWords } from "../options/options.ts";
import { resolveUserPath } from "../options/user-path.ts";
import { shellVariables } from "../new/compose/project-variables.ts";
import { readProjectFile } from "../../engine/stack-file/entry-point.ts";
import { machinePlatform } from "../../roots/platform.ts";
import { installedPackage } from "../../system/package-manager.ts";
import { packageRoot, projectRoot } from "../../system/paths.ts";
import { labelOf } from "../new/label-names.ts";
import { stackFile } from "../../engine/stack-file/read-stack.ts";
import { readKubeconfig, toolCluster } from "../../local/tool-clusters.ts";
import { imageReference } from "../../plan/images/index.ts";
import { count, list, mapOf, withoutKeys } from "../../plan/util/index.ts";
import { printLine } from "../output.ts";
import { inspectStack } from "./inspect.ts";

/**
 * `npx quorum new STACK`: writes a stack file, from scratch, from an existing app or from another stack.
 *
 * @param findLocal finds the local cluster of this machine
 * @param read reads the configurations of public images
 */
export async function newStack(argv: string[], findLocal = localCluster, read = readImages): Promise<number> {
  const { words, options } = readWords("new", argv);
  const [stack, extra] = words;
  if (stack === undefined)
    throw new Error("new needs the stack's name, as in: npx quorum new test --from compose.yaml");
  if (extra !== undefined) throw new Error(`"${extra}" is not expected; a stack has one name, without spaces`);
  const file = stackFile(workspace, { stack });
  if (existsSync(file)) throw new Error(`${file} already exists, and is not overwritten; use another name`);
  const extended = extendedStack(options);
  if (extended !== undefined) return extendStack(stack, extended, options, findLocal);
  const envFiles = options["env-file"] ?? [];
  // As in Compose, the option takes precedence.
  const shell = withoutKeys(
    shellVariables(),
    ...(envFiles.length > 0 ? ["COMPOSE_ENV_FILES", "COMPOSE_DISABLE_ENV_FILE"] : []),
  );
  const sources = options.sources ?? (shell["COMPOSE_FILE"] ? resolveUserPath(".") : undefined);
  if (sources === undefined && envFiles.length > 0) throw new Error("--env-file needs an app; add --from PATH");
  const source = sources === undefined ? undefined : openSource(sources, workspace.root, shell, envFiles, stack);
  const isNew = options.local === true;
  const cluster = await selectCluster(stack, options, findLocal);
  const [isShared, { platforms, hasOneNode, hasPrometheus }, volumes] = await Promise.all([
    !isNew && hasNamespaces(cluster),
    isNew ? { platforms: [machinePlatform], hasOneNode: true, hasPrometheus: false } : clusterCapabilities(cluster),
    source !== undefined && "directory" in source ? dockerVolumes() : undefined,
  ]);
  const apart = isShared ? ownNamespace(stack) : undefined;
  const known = {
    stack,
    shell,
    profiles: options.profiles,
    platforms,
    namespace: apart,
    dockerVolumes: volumes ?? new Set(),
    hasRegistry: cluster.hasRegistry,
  };
  const publicImages = appOf(source, known).open.images;
  const grafana = imageReference(imageCatalog(), "grafana");
  const [images, pullable] = await Promise.all([
    read(publicImages, { platforms, mirror: cluster.mirror, here: dockerImage }),
    read(hasPrometheus ? [] : [{ image: grafana, users: [] }], { platforms, mirror: cluster.mirror }),
  ]);
  const canPullGrafana = pullable.facts.has(grafana);
  const facts = new Map(images.facts);
  if (volumes !== undefined && source !== undefined && "directory" in source) {
    const { sections: draft, open } = appOf(source, { ...known, images: facts });
    for (const { service, key, args } of open.builds ?? []) {
      for (const line of keepOutOfBuilds(workspace.root, draft["images"])) printLine(line);
      printLine(`building the image of ${service} to read its user`);
      const built = await dockerBuild(args, resolve(workspace.root, source.directory));
      if (built === undefined) printLine("the build failed, so only its Dockerfile is read");
      else facts.set(key, built);
    }
  }
  const app = await translateWithPrompts(source, { ...known, images: facts });
  const digestOf = (image: string) => images.digests.get(image) ?? images.digests.get(image.replace(/:latest$/, ""));
  const placed = withFreePorts(app.sections, cluster.isLocal === true);
  const { sections: written, secrets } = withLikes({
    sections: withCluster(withDigests(placed.sections, digestOf), {
      ...cluster,
      apart,
      hasOneNode,
      platforms,
      hasPrometheus,
      canPullGrafana,
    }),
    secrets: app.secrets,
  });
  const { sections, notes } = await withFittedEntries({ edition: newestEdition, ...written });
  const isBuilt = Object.hasOwn(sections["images"] ?? {}, "builds");
  if (isBuilt && !cluster.hasRegistry)
    throw new Error(
      "images are built for this stack, but no registry is set; add --registry HOST, from which the cluster's nodes can pull, such as localhost:5001",
    );
  const text = stackText([`yaml-language-server: $schema=${schemaPath()}`], sections);
  // The stack file comes last: after a failure, new can run again.
  const saved = saveSecrets(stack, secrets);
  const prepared = prepareBuilds(app, source !== undefined && "directory" in source ? source.directory : ".");
  writeFileSync(file, text, { flag: "wx" });
  printLine(`${file} is written, with ${count(text.split("\n").length - 1, "line")}`);
  for (const note of [...images.problems, ...placed.notes, ...notes]) printLine(inLines(note));
  const from = source?.kind === "compose" ? source.compose.file : (options.from ?? "");
  for (const { file: path = from, line, text: remark } of app.remarks)
    printLine(
      source?.kind === "dockerfile"
        ? inLines(remark)
        : `${path}:${line}: ${inLines(remark, `${basename(path)}:${line}: `.length)}`,
    );
  for (const line of prepared) printLine(line);
  const fill = `npx quorum fill --stack ${stack}`;
  // With Docker here, `new` has found the volumes that have data.
  if (
    volumes === undefined &&
    hasClaims(app.sections["services"] ?? {}) &&
    !app.remarks.some((remark) => remark.text.includes(fill))
  )
    printLine(`to copy existing data into a volume: ${fill} SERVICE/VOLUME DIRECTORY`);
  const exposed = Object.entries(mapOf(sections["services"])).flatMap(([name, service]) =>
    "expose" in mapOf(service) ? name : [],
  );
  if (exposed.length > 0 && !isOnThisMachine(cluster))
    printLine(
      inLines(
        `expose gives ${list(exposed)} a load balancer, which in a cloud is public; remove it from those that are only for developers`,
      ),
    );
  if (cluster.isLocal === true && text.includes("outbound:"))
    printLine("pods of the local cluster cannot connect outside this machine, so outbound only has effect on another");
  for (const note of monitoringNotes(app.sections, hasPrometheus, isNew)) printLine(inLines(note));
  if (saved !== undefined) printLine(saved);
  if (isNew)
    printLine(`to create the cluster on this machine and deploy to it, as root: npx quorum start --stack ${stack}`);
  else {
    await recordCluster(stack);
    printLine(
      `to preview its changes: npx quorum preview --stack ${stack}\nto deploy it: npx quorum up --stack ${stack}`,
    );
  }
  return 0;
}

/** On a cluster with other stacks. Each project has a stack dev, so its name is part of the namespace. */
function ownNamespace(stack: string): string {
  const { name } = readProjectFile(workspace);
  return labelOf(name === "quorum" ? stack : `${String(name)}-${stack}`, 52);
}

/** The editor's schema, from the project. Through node_modules/quorum, as pnpm's own directory changes with each version. */
function schemaPath(): string {
  return `./${pathFrom(projectRoot, join(installedPackage(projectRoot) ?? packageRoot, "stack.schema.json"))}`;
}

/** If the cluster does not respond, the first `up` writes the record. */
async function recordCluster(stack: string): Promise<void> {
  await inspectStack(readOptions("inspect", ["--stack", stack]), printLine).catch((error: unknown) => {
    printLine(`what the plan depends on in the cluster is not recorded yet: ${(error as Error).message}`);
  });
}

/** Notes on a new stack's monitoring: what it covers, and what still has to be configured. */
function monitoringNotes(sections: Translation["sections"], hasPrometheus: boolean, hasLogs: boolean): string[] {
  const names = ["services", "jobs", "manifests", "charts"].flatMap((section) => Object.keys(sections[section] ?? {}));
  if (hasPrometheus) return [`monitoring: the cluster's Prometheus gets alerts for ${list(names)}`];
  return [
    `monitoring: alerts and dashboards for ${list(names)}; no one is notified yet: add quorum:monitoring.alertmanager.receivers`,
    ...(hasLogs
      ? []
      : ["logs are not stored, as that requires access to the nodes; use the log agent of the cluster, if it has one"]),
  ];
}

/** Whether services have volumes of their own, which only those of a Compose file do. */
function hasClaims(services: object): boolean {
  const volumes = Object.values(services as Record<string, { readonly volumes?: object }>).flatMap((service) =>
    Object.values((service.volumes ?? {}) as Record<string, object>),
  );
  return volumes.some((volume) => "storageGiB" in volume);
}

/** The translated app, after prompts for missing values if there is a terminal. */
async function translateWithPrompts(source: Source | undefined, known: UserInput): Promise<Translation> {
  const first = appOf(source, known);
  const { variables, ports } = first.open;
  if (variables.length + ports.length === 0 || !canPrompt()) return first;
  const responses = {
    variables: {} as Record<string, string>,
    ports: {} as Record<string, number>,
    jobs: [] as string[],
  };
  for (const name of variables) responses.variables[name] = await prompt(`Value of ${name}: `);
  for (const name of ports) {
    const response = await promptForPort(name);
    if (response === "job") responses.jobs.push(name);
    else if (response !== "") responses.ports[name] = Number(response);
  }
  return appOf(source, { ...known, ...responses });
}

/** Asks until the response is a port, `job` or empty. */
async function promptForPort(name: string): Promise<string> {
  const response = (await prompt(`Port that ${name} listens on (empty for none, job if it runs once): `)).trim();
  if (/^(|job)$/.test(response) || (/^[1-9]\d*$/.test(response) && Number(response) <= 65_535)) return response;
  printLine(`"${response}" is not a port; type a number from 1 to 65535, job, or nothing`);
  return promptForPort(name);
}

/** The given cluster, else the local one if it runs, else the one of the current context. */
async function selectCluster(
  stack: string,
  { context: requested, registry, local: isNew }: Pick<Options, "context" | "registry" | "local">,
  findLocal: typeof localCluster,
): Promise<ClusterChoice & { readonly hasRegistry: boolean }> {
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

/**
 * Creates the files that the builds need, and keeps others out of them.
 *
 * @param directory that of the app, from the project
 * @returns messages for the user
 */
function prepareBuilds(app: Translation, directory: string): string[] {
  const { copies = [], created = {}, sections } = app;
  const pathOf = (path: string) => resolve(workspace.root, directory, path);
  for (const [path, example] of copies) copyFileSync(pathOf(example), pathOf(path), constants.COPYFILE_EXCL);
  for (const [name, text] of Object.entries(created)) writeFileSync(pathOf(name), text, { flag: "wx" });
  const names = Object.keys(created).map((name) => relative(workspace.root, pathOf(name)));
  return [
    ...copies.map(([path, example]) => `${path} is created from ${example}, as a Dockerfile copies it`),
    ...(names.length === 0 ? [] : [`created for the builds, to commit with the stack file: ${list(names)}`]),
    ...keepOutOfBuilds(workspace.root, sections["images"], app.private?.map(pathOf)),
  ];
}

/**
 * Saves the secret values that the stack file refers to. A file with other values is never overwritten.
 *
 * @returns a message for the user, if there are any
 */
function saveSecrets(stack: string, secrets: Readonly<Record<string, string>>): string | undefined {
  const names = Object.keys(secrets);
  if (names.length === 0) return undefined;
  const file = join(workspace.stateDir, `secrets.${stack}.yaml`);
  const text = stringify(secrets, { lineWidth: 0 });
  if (existsSync(file) && readFileSync(file, "utf8") !== text)
    return `${file} already exists; add these values: ${names.join(", ")}`;
  writePrivate(file, text);
  return `${file} has ${count(names.length, "secret")}, readable only by you`;
}
