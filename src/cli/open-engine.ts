import { existsSync } from "node:fs";
import { basename } from "node:path";
import type { KubectlTarget } from "../engine/kubernetes/kubectl.ts";
import { renderObjects } from "../engine/runtime/render-program.ts";
import type { Guarded } from "../engine/pulumi-cli/pulumi-guards.ts";
import { chooseEngine, describeEngine, type EngineChoice } from "../engine/choose-engine.ts";
import type { PushedImage } from "../engine/images/image.ts";
import type { Session } from "../engine/runtime/session.ts";
import { loadStack, workspace } from "../engine/stack-file/load-stack.ts";
import type { Pulumi } from "../engine/pulumi-cli/pulumi-cli.ts";
import type { PulumiSettings } from "../engine/pulumi-cli/pulumi-stack.ts";
import type { Options } from "./options/options.ts";
import { enforce, judge, judgeRender } from "../engine/stack-file/enforce-policy.ts";
import { newOwner } from "../engine/stack-file/owner.ts";
import { readStack, type StackOptions } from "../engine/stack-file/read-stack.ts";
import type { Config } from "../config/parse.ts";
import { registryPort } from "../local/local-registry.ts";
import { serviceState } from "../local/background-service.ts";
import { readUnavailable } from "../engine/stack-file/unavailable.ts";
import type { Log } from "./output.ts";
import { programFile } from "../engine/runtime/entry-point.ts";

export function announceEngine(options: Options, log: Log): EngineChoice {
  const choice = chooseEngine(options.engine);
  log(describeEngine(choice));
  return choice;
}

/** Whether a stack's third-party images come from the registry that this checkout runs, which then has to provide all of them. */
export function usesLocalRegistry({ controlPlane, images }: Config): boolean {
  if (controlPlane.mode === "kubeadm") return controlPlane.local;
  return images.mirror === `localhost:${registryPort}` && serviceState("registry") === "running";
}

/** ID of the repository that owns a stack; undefined before its first `up`. */
export function ownerOf({ stack, configFile, context }: Options): string | undefined {
  return loadStack(stack, { configFile, context }).owner;
}

/** Options for loading a command's stack, adapted to what this machine can run. */
export function stackOptions(options: Options): StackOptions {
  const { stack, configFile, context, loadsInto } = options;
  const localRegistryRuns = serviceState("registry") === "running";
  const asked = { stack, configFile, context, loadsInto, localRegistryRuns };
  return usesLocalRegistry(loadStack(stack, asked))
    ? { ...asked, unavailableImages: readUnavailable(workspace, stack) }
    : asked;
}

/**
 * Opens a session of the direct engine for this checkout's program.
 *
 * @param secrets whether all secrets must be known here; `available` if the Pulumi CLI has them
 */
export async function openSession(
  options: Options,
  log: Log,
  secrets: "required" | "available" = "required",
): Promise<Session> {
  const read = { ...stackOptions(options), secrets };
  const checked = loadStack(options.stack, read);
  // Read-only commands write no ID, but must still not mistake another repository's stack for this one's.
  const owner = checked.owner === undefined ? newOwner(workspace) : undefined;
  const config = readStack(workspace, { ...read, owner });
  const { dockerHost, ownDockerHost, toolPath } = await import("../local/tools.ts");
  return {
    workspace,
    config,
    program: programFile(workspace),
    tools: {
      kubectl: () => toolPath("kubectl"),
      docker: async () => {
        const host = await dockerHost();
        // quorum's own Docker daemon has no bridge: without the machine's network no build could reach a package registry.
        return { path: await toolPath("docker"), host, network: host === ownDockerHost ? "host" : undefined };
      },
    },
    timeoutSeconds: options.timeoutSeconds,
    existing: options.existing,
    targets: options.targets ?? [],
    allowsEmpty: options["allow-empty-volumes"],
    loadsInto: options.loadsInto,
    ownHosts: checked.controlPlane.mode === "kubeadm" && checked.controlPlane.local,
    pushed: (image) => attachDocuments(image, log),
    judge: (objects) => {
      enforce(judge(checked, options.stack, objects), log);
    },
    log,
  };
}

/** Attaches an SBOM to a first-party image, and a signature if there is a key; only once for each image. */
export async function attachDocuments({ name, digest, context, repository }: PushedImage, log: Log): Promise<void> {
  const [{ attachedLine, attachTo, isDocumented }, { signingKey }] = await Promise.all([
    import("./supply-chain/stack-images.ts"),
    import("./commands/supply-chain.ts"),
  ]);
  const image = { key: basename(name), name, reference: digest, context, repository };
  const key = signingKey(undefined);
  if (await isDocumented(image, key)) return;
  log(attachedLine(name, await attachTo(image, key)));
}

/** Run before the Pulumi CLI starts: the policies apply to both engines. @throws if a mandatory one is violated */
export async function enforceRender(options: Options, log: Log): Promise<void> {
  const read = stackOptions(options);
  enforce(await judgeRender(loadStack(options.stack, read), read, () => undefined, log), log);
}

interface CliUse {
  /** Whether the program and its providers run. @default true */
  readonly runsProgram?: boolean;
  /** Prompts before data are lost. @default no prompt */
  readonly agree?: PulumiSettings["agree"];
  /** Whether the command is read-only, also for the user's Pulumi backend. @default false */
  readonly looksOnly?: boolean;
}

/** Opens the Pulumi CLI for a command's stack. */
export async function openCli(
  choice: EngineChoice,
  options: Options,
  log: Log,
  { runsProgram = true, looksOnly = false, agree }: CliUse = {},
): Promise<Pulumi> {
  const { openPulumi } = await import("../engine/pulumi-cli/pulumi-cli.ts");
  const host = runsProgram ? await dockerForBuilds(options) : undefined;
  return openPulumi({
    ...(host === undefined ? {} : { env: { DOCKER_HOST: host } }),
    program: choice.pulumi ?? "pulumi",
    workspace,
    stack: stackOptions(options),
    fullName: options.fullStack,
    looksOnly,
    agree,
    // Only used to read the stack's objects in the cluster: the CLI itself creates the other resources.
    session: async () => ({ ...(await openSession(options, log, "available")), leaveOut: () => undefined }),
    pushed: (image) => attachDocuments(image, log),
    sshKey: () => personalKey(options),
    guard: (access) => guardWithCli(options, access, log),
    log,
  });
}

async function guardWithCli(
  options: Options,
  inState: KubectlTarget | undefined,
  log: Log,
): Promise<Guarded | undefined> {
  const [{ guardStack }, { accessOf }] = await Promise.all([
    import("../engine/pulumi-cli/pulumi-guards.ts"),
    import("./open-cluster.ts"),
  ]);
  const config = loadStack(options.stack, stackOptions(options));
  const access = inState ?? accessOf(config, options.stack);
  const isOwn = config.controlPlane.mode === "kubeadm";
  // Hosts that are not a cluster yet have no data.
  if (isOwn && !existsSync(access.kubeconfig ?? "")) return undefined;
  const session = await openSession(options, log, "available");
  const values = readStack(workspace, { ...stackOptions(options), secrets: "placeholder" });
  const desired = await renderObjects({ ...session, config: values, log: () => undefined });
  return guardStack(session, { access, isOwn }, desired);
}

async function personalKey({ stack, configFile, context }: Options): Promise<string | undefined> {
  const { controlPlane } = loadStack(stack, { configFile, context });
  if (controlPlane.mode !== "kubeadm" || controlPlane.ssh.privateKeyFile === undefined) return undefined;
  const { privateKeyOf } = await import("./control-plane/run-operation.ts");
  return privateKeyOf(controlPlane.ssh);
}

/** Pulumi's Docker provider needs a daemon for every operation on a built image, including previews. */
async function dockerForBuilds({ stack, configFile, context }: Options): Promise<string | undefined> {
  const { images } = loadStack(stack, { configFile, context });
  if (Object.values(images.builds).every(({ digest }) => digest !== undefined)) return undefined;
  const { dockerHost } = await import("../local/tools.ts");
  // Without a daemon, the provider reports the error when it needs one.
  return dockerHost().catch(() => undefined);
}
