import { readdirSync } from "node:fs";
import { join, relative } from "node:path";
import { readTextFile } from "../../config/text-file.ts";
import { shellVariables } from "../../import/compose/project-variables.ts";
import {
  candidatesIn,
  composeNames,
  findCompose,
  isDockerfileName,
  singleSource,
  someOf,
} from "../../import/sources/find-compose.ts";
import { openSource } from "../../import/sources/sources.ts";
import { isForeignStackFile } from "../../import/stack/foreign-stack-file.ts";
import { installWarnings, keepOutOfGit } from "../../import/stack/ignore-files.ts";
import { localCluster } from "../../import/stack/local-cluster.ts";
import { readKubeconfig } from "../../local/tool-clusters.ts";
import { list, parseYaml, valueAt } from "../../plan/util/index.ts";
import { thisMachine, unsupportedReasons } from "../../system/machine-facts.ts";
import { installedPackage, nearestWith } from "../../system/package-manager.ts";
import { packageRoot } from "../../system/paths.ts";
import { runProcess } from "../../system/process.ts";
import { flagsOf } from "../ci/run-quorum.ts";
import { writeProject } from "../init/project-files.ts";
import { checkServerOptions } from "../init/read-servers.ts";
import { writeWorkflows } from "../init/workflows.ts";
import { type Options, readWords } from "../options/options.ts";
import { workingDirectory } from "../../system/user-path.ts";
import { printLine } from "../../system/output.ts";

/** `npx quorum init`: makes the working directory a project, and runs `new` in it. It keeps what exists, so it can be repeated. */
export async function init(argv: string[]): Promise<number> {
  const { words, options } = readWords("init", argv);
  checkServerOptions(options);
  const [stack = options.host === undefined ? "dev" : "prod"] = words;
  const project = workingDirectory;
  if (installedPackage(project) === undefined)
    throw new Error(
      `init is for a directory in which quorum is installed, and ${project} is none; in quorum's clone, run npm run install-in ../YOUR-APP/deploy, or add a stack to the clone with npx quorum new STACK`,
    );
  const from = options.sources ?? findApp(project);
  // Fails before anything is written.
  if (from !== undefined)
    openSource(from, { root: project, shell: shellVariables(), envFiles: options["env-file"], stack });
  for (const line of [...writeProject(project), ...(await keepOutOfGit(project))]) printLine(line);

  const stacks = readdirSync(project).filter((name) => /^Pulumi\..+\.yaml$/.test(name));
  const isDefault = words.length === 0 && options.host === undefined;
  if (isDefault && stacks.some((name) => !isForeignStackFile(join(project, name))))
    printLine(`kept ${list(stacks)}; add another stack with npx quorum new STACK`);
  else if (isDefault && stacks.length > 0 && !stacks.includes(`Pulumi.${stack}.yaml`))
    printLine(`found no keys of quorum in ${list(stacks)}; add the app to a stack with npx quorum init STACK`);
  else if (from === undefined) {
    const top = nearestWith(project, [".git"]) ?? project;
    const found = candidatesIn(top).map((file) => relative(project, join(top, file)));
    const reason =
      found.length === 0
        ? "no Compose file or Dockerfile was found"
        : `there is no single source among ${someOf(found)}`;
    const together =
      found.length > 1 && found.every(isDockerfileName) ? "; repeat --from for each part of one app" : "";
    if (options.host !== undefined) throw new Error(`${reason}; add --from PATH${together}`);
    printLine(`${reason}; create a stack with npx quorum new ${stack} --from PATH${together}`);
  } else {
    const flags = await flagsOfNew(project, [from].flat(), options);
    // A process of its own, as this one has found its project before the project existed.
    const command = [join(packageRoot, "src/cli/launch.js"), "new", stack, ...flags];
    const { code } = await runProcess(process.execPath, command, {
      cwd: project,
      inherit: true,
      evenIfInterrupted: true,
    });
    if (code !== 0) return code;
    const file = join(project, `Pulumi.${stack}.yaml`);
    const images = valueAt(parseYaml(readTextFile(file), file), ["config", "quorum:images"]);
    for (const line of installWarnings(project, images)) printLine(line);
  }
  if (options.github === true) for (const line of await writeWorkflows(project)) printLine(line);
  return 0;
}

/** The nearest directory of this repository with a Compose file or a Dockerfile; outside Git, this one or its parent. */
function findApp(project: string): string | undefined {
  if (findCompose(project, { shell: shellVariables(), stack: "" }).paths.length > 0) return project;
  const found = nearestWith(project, [...composeNames, "Dockerfile"]);
  const repository = nearestWith(project, [".git"]);
  const top = repository ?? join(project, "..");
  if (found !== undefined && !relative(top, found).startsWith("..")) return found;
  // Outside Git, the parent may have unrelated projects.
  const directory = repository ?? project;
  const file = singleSource(candidatesIn(directory));
  return file && join(directory, file);
}

/** Without any cluster, the stack gets one of its own if this machine can run it. */
async function flagsOfNew(project: string, sources: readonly string[], options: Options): Promise<string[]> {
  const { context, registry, local, host: hosts = [], domain: domains = [] } = options;
  const { profiles, service = [], "build-stage": stages = [], "env-file": envFiles = [], plain = [] } = options;
  const hasCluster = async () =>
    (context ?? registry ?? (await localCluster()) ?? ((await readKubeconfig())["current-context"] || undefined)) !==
    undefined;
  const isLocal = local ?? (hosts.length === 0 && !(await hasCluster()) && canRunHosts());
  const flags = [
    ...sources.flatMap((from) => flagsOf({ from: relative(project, from) || "." })),
    ...hosts.map((host) => `--host=${host}`),
    ...domains.map((domain) => `--domain=${domain}`),
    ...envFiles.flatMap((file) => flagsOf({ "env-file": relative(project, file) })),
    ...plain.flatMap((names) => flagsOf({ plain: names })),
    ...stages.flatMap((stage) => flagsOf({ "build-stage": stage })),
    ...flagsOf({ service: service.join() || undefined, context, registry, profile: profiles.join() || undefined }),
  ];
  return isLocal ? [...flags, "--local"] : flags;
}

/** `init` need not run as root, unlike `start`. */
const canRunHosts = (): boolean => unsupportedReasons({ ...thisMachine(), uid: 0 }).length === 0;
