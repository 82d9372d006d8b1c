import { existsSync } from "node:fs";
import { basename } from "node:path";
import { chooseEngine, type CliChoice, type EngineChoice, missingState } from "../../engine/choose-engine.ts";
import { serviceNamespaces } from "../../engine/diagnosis/cause.ts";
import { visitorRequests } from "../../engine/diagnosis/visitor-requests.ts";
import type { Engine } from "../../engine/engine.ts";
import type { PushedImage } from "../../engine/images/image.ts";
import {
  type EngineRecord,
  markPulumiStack,
  readEngineRecord,
  unmarkPulumiStack,
} from "../../engine/inventory/engine-record.ts";
import { ownKubeconfig } from "../../engine/kubernetes/cluster-access.ts";
import { isFailedRequest, type Kubectl } from "../../engine/kubernetes/kubectl.ts";
import type { PulumiEngine } from "../../engine/pulumi-cli/pulumi-engine.ts";
import { hasOwnCode, programFile } from "../../program/project/entry-point.ts";
import type { Session } from "../../engine/session/session.ts";
import { type Stack, workspace } from "../../engine/stack-file/load-stack.ts";
import { newOwner } from "../../engine/stack-file/owner.ts";
import { UnsetSecretsError } from "../../engine/stack-file/read-stack.ts";
import { ensureKubeconfig, logIn } from "../hosts/ensure-kubeconfig.ts";
import { openStackCluster } from "./open-cluster.ts";
import { deployTimeoutSeconds } from "./deploy-timeout.ts";
import type { Log } from "../../system/output.ts";
import type { Run } from "./run.ts";
import { migratedClaims } from "../../plan/workloads/index.ts";
import { verboseOnly } from "../../system/progress.ts";
import { declareFrom, programArguments } from "./program-arguments.ts";

/** The engine of a stack, and whether it was chosen without the record in its cluster. */
export type StackEngine = EngineChoice & { readonly isUnchecked: boolean };

/** The engine that `--engine` selects, or else the stack's own. @throws if this machine cannot use that */
export async function engineOf(run: Run): Promise<StackEngine> {
  if (run.engine !== undefined) return run.engine;
  const choice = await chooseFor(run);
  if (!lacksKubeconfig(run)) return choice;
  // In a new clone, Pulumi's state or a host has the kubeconfig. The cluster then shows which engine has the stack.
  if (choice.engine === "cli" && !choice.isNew)
    await (await openPulumiEngine(run, choice)).outputs(false).catch((error: unknown) => {
      // `secret set` must work then, and a command that needs Pulumi still reports them.
      if (!(error instanceof UnsetSecretsError)) throw error;
    });
  await ensureKubeconfig(run.stack);
  return lacksKubeconfig(run) ? choice : chooseFor(run);
}

async function chooseFor(run: Run): Promise<StackEngine> {
  const { options, stack } = run;
  let isUnchecked = false;
  const readRecord = async (): Promise<EngineRecord> => {
    const record = await readStackEngine(run).catch(ignoreOutage);
    isUnchecked = record === undefined && options.engine === undefined;
    return record ?? { engine: undefined, isNew: lacksKubeconfig(run) };
  };
  const project = stack.options.source.project.name;
  const names = { project, stack: stack.name, fullName: options.fullStack };
  const choice = await chooseEngine({ ...names, requested: options.engine, workspace, readRecord });
  return { ...choice, isUnchecked };
}

/** What the cluster shows of the stack's engine; undefined without a kubeconfig. */
export function readStackEngine(run: Run): Promise<EngineRecord | undefined> {
  return withCluster(run, (kubectl) => readEngineRecord(kubectl, claimFor(run)));
}

/** Whether Pulumi's engine writes the objects: under its own command, or once `selectEngine` has chosen its CLI. */
export const usesPulumi = ({ engine, program }: Run): boolean => program !== undefined || engine?.engine === "cli";

/** The run itself may repair the cluster, or else reports why it cannot be read. */
export function ignoreOutage(error: unknown): undefined {
  if (!isFailedRequest(error)) throw error;
}

function claimFor({ stack, options }: Run): Parameters<typeof readEngineRecord>[1] {
  return { stack: stack.name, owner: stack.config().owner ?? newOwner(workspace), existing: options.existing };
}

/** Whether the stack's own hosts are not a cluster yet, or this checkout has not read their kubeconfig. */
export function lacksKubeconfig({ stack }: Run): boolean {
  const config = stack.config();
  return config.controlPlane.mode === "kubeadm" && !existsSync(ownKubeconfig(workspace, stack.name, config));
}

/** @returns undefined without a kubeconfig */
async function withCluster<Result>(run: Run, use: (kubectl: Kubectl) => Promise<Result>): Promise<Result | undefined> {
  return lacksKubeconfig(run) ? undefined : use((await openStackCluster(run.stack)).kubectl);
}

/** Records in the cluster that the Pulumi CLI has the stack. Without the record, the managers of its workloads' fields still show that. */
export async function recordPulumiStack(run: Run, { address }: CliChoice): Promise<void> {
  await withCluster(run, (kubectl) => markPulumiStack(kubectl, claimFor(run), address)).catch((error: unknown) => {
    ignoreOutage(error);
    run.log(`warning: the stack's backend is not recorded in the cluster: ${(error as Error).message}`);
  });
}

/** Before the direct engine writes an inventory without being requested, as for `dev`: a stack of the Pulumi CLI stays one. */
export async function keepEngine(run: Run): Promise<void> {
  const claim = claimFor(run);
  await withCluster(run, async (kubectl) => {
    if ((await readEngineRecord(kubectl, claim)).engine === "cli") await markPulumiStack(kubectl, claim, undefined);
  }).catch(ignoreOutage);
}

/**
 * Opens the stack's engine.
 *
 * @param confirm prompts before a `down` loses data
 * @param secrets as for `openSession`
 */
export async function openEngine(
  run: Run,
  confirm?: Session["confirm"],
  secrets?: "required" | "available",
): Promise<Engine> {
  const choice = await engineOf(run);
  const chosen = { ...run, engine: choice };
  if (choice.engine === "cli") return openPulumiEngine(chosen, choice, confirm);
  const { DirectEngine } = await import("../../engine/direct/index.ts");
  return new DirectEngine({ ...(await openSession(chosen, secrets)), confirm });
}

/** After a deployment, keeps the record of the engine in the cluster up to date. */
export async function recordEngine(run: Run): Promise<void> {
  const { engine, options } = run;
  if (engine?.engine === "cli") await recordPulumiStack(run, engine);
  else if (engine !== undefined && options.engine === "direct" && options.targets === undefined)
    await forgetPulumiStack(run);
}

/** Removes the record that the Pulumi CLI has the stack. */
export async function forgetPulumiStack(run: Run): Promise<void> {
  await withCluster(run, (kubectl) => unmarkPulumiStack(kubectl, claimFor(run), run.options.timeoutSeconds));
}

/** For an engine that was chosen while the cluster could not be read. @throws if the cluster now shows that the other one has the stack */
export async function refuseOtherEngine(run: Run): Promise<void> {
  if (run.engine?.isUnchecked !== true) return;
  const record = await readStackEngine(run);
  if (record?.engine === undefined || record.engine === run.engine.engine) return;
  if (record.engine === "cli") throw missingState(run.stack.name, record.backend);
  throw new Error(
    `the direct engine deploys stack ${run.stack.name}, as its cluster has now shown; run the command again, or add --engine cli to switch`,
  );
}

/** Opens the Pulumi CLI's state of a stack, to change it without running the program. */
export async function openPulumiState(run: Run, choice: CliChoice): ReturnType<PulumiEngine["openState"]> {
  return (await openPulumiEngine(run, choice)).openState();
}

async function openPulumiEngine(run: Run, choice: CliChoice, confirm?: Session["confirm"]): Promise<PulumiEngine> {
  const { options, stack, log } = run;
  const { PulumiEngine } = await import("../../engine/pulumi-cli/pulumi-engine.ts");
  const { controlPlane } = stack.config();
  return new PulumiEngine({
    program: choice.pulumi,
    backend: choice.backend,
    isNew: choice.isNew,
    workspace,
    stack,
    fullName: options.fullStack,
    targets: options.targets,
    confirm,
    session: () => openSession(run, "available"),
    pushed: (image) => attachDocuments(image, log),
    defersHostSteps: run.defersHostSteps,
    needsSshConfig:
      controlPlane.mode === "kubeadm" && controlPlane.ssh.agent === true
        ? async () => (await import("../hosts/reach-hosts.ts")).needsSshConfig({ workspace, controlPlane })
        : undefined,
    stateCredential: async (revokes) =>
      (await import("../hosts/fetch-kubeconfig.ts")).fetchStateCredential(stack, revokes),
    sshKey: () => personalKey(stack),
    log,
  });
}

/**
 * Opens a session of the direct engine for this checkout's program.
 *
 * @param secrets whether all secrets must be known here; `available` if the Pulumi CLI has them
 */
export async function openSession(run: Run, secrets: "required" | "available" = "required"): Promise<Session> {
  const { options, log } = run;
  const stack = run.stack.onThisMachine().with({ secrets });
  const config = stack.config();
  // Read-only commands write no ID, but must still not mistake another repository's stack for this one's.
  const owner = config.owner === undefined ? newOwner(workspace) : undefined;
  const { dockerForBuilds, toolPath } = await import("../../local/tools.ts");
  return {
    workspace,
    config: stack.values({ owner }),
    program: run.program ?? programOf(run),
    tools: {
      kubectl: () => toolPath("kubectl"),
      docker: dockerForBuilds,
    },
    timeoutSeconds: deployTimeoutSeconds(options, config),
    hasTimeout: options.hasTimeout,
    services: serviceNamespaces(config),
    migrations: migratedClaims(config),
    visitors: visitorRequests(config),
    offNodes: run.offNodes,
    skipsHosts: run.skipsHosts,
    logIn: config.controlPlane.mode === "kubeadm" && !config.controlPlane.local ? () => logIn(stack) : undefined,
    hidesSecrets: run.hidesSecrets,
    formerSecrets: async (kubectl) =>
      (await import("../records/former-secrets.ts")).readFormerSecrets(stack, config, kubectl),
    existing: options.existing,
    targets: options.targets ?? [],
    allowsEmpty: options["allow-empty-volumes"],
    isSecretOnly: options["secret-only"],
    loadsInto: stack.options.loadsInto,
    ownHosts: config.controlPlane.mode === "kubeadm" && config.controlPlane.local,
    pushed: (image) => attachDocuments(image, log),
    log,
  };
}

/** Only Pulumi runs the user's code for a stack of its CLI, as that code may need a compiler, lookups or other stacks. */
function programOf(run: Run): Session["program"] {
  const isDirect = (run.engine?.engine ?? run.options.engine) === "direct";
  if (isDirect || !hasOwnCode(workspace)) return programFile(workspace);
  return async () => {
    const choice = await engineOf(run);
    return declareFrom(choice.engine === "cli" ? await programArguments(run, choice) : undefined);
  };
}

/** Attaches an SBOM to a first-party image, and a signature if there is a key; only once for each image. */
export async function attachDocuments({ name, digest, context, repository }: PushedImage, log: Log): Promise<void> {
  const [{ attachedLine, attachTo, isDocumented }, { signingKey }] = await Promise.all([
    import("../supply-chain/stack-images.ts"),
    import("../supply-chain/signing-key.ts"),
  ]);
  const image = { key: basename(name), name, reference: digest, context, repository };
  const key = signingKey(undefined);
  if (await isDocumented(image, key)) return;
  verboseOnly(log)(attachedLine(name, await attachTo(image, key)));
}

async function personalKey(stack: Stack): Promise<string | undefined> {
  const { controlPlane } = stack.config();
  if (controlPlane.mode !== "kubeadm" || controlPlane.ssh.privateKeyFile === undefined) return undefined;
  const { privateKeyOf } = await import("../hosts/run-operation.ts");
  return privateKeyOf(controlPlane.ssh);
}
