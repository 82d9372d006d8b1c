import { join } from "node:path";
import type { VisitorRequest } from "../diagnosis/visitor-requests.ts";
import { offline } from "../../config/offline.ts";
import type { DatabaseClaim } from "../../plan/workloads/index.ts";
import type { Workspace } from "../../system/files.ts";
import { rememberSecrets } from "../../system/secret-values.ts";
import type { PulumiConfig } from "../stack-file/read-stack.ts";
import type { ToolCluster } from "../../local/tool-clusters.ts";
import type { ServiceNamespaces } from "../diagnosis/cause.ts";
import type { Target } from "../targets.ts";
import { kubeCache, kubeconfigFile } from "../kubernetes/cluster-access.ts";
import { findCluster, withoutOtherClusters } from "./find-cluster.ts";
import { withShortGracePeriod } from "../kubernetes/termination.ts";
import type { StackClaim, ExistingChoice } from "../inventory/find-home.ts";
import { HostStepProvider, type HostStepResult, isControlPlaneStep, isKubeconfigStep } from "../hosts/host-step.ts";
import type { DockerProgram } from "../images/docker-build.ts";
import {
  type ImageBuildSettings,
  ImageProvider,
  type ImageResult,
  type MadeImages,
  type PushedImage,
} from "../images/image.ts";
import { type KubectlTarget, Kubectl, type KubectlSettings } from "../kubernetes/kubectl.ts";
import type { StackHome } from "../inventory/stack-home.ts";
import { UnchangedCache } from "../kubernetes/unchanged-cache.ts";
import type { ConfirmLosses } from "../inventory/confirm-losses.ts";
import { DirectMonitor, type Skip, type ResourceProviders } from "../runtime/monitor.ts";
import { type DesiredObject, type KubeObject, secretsOf } from "../runtime/objects.ts";
import { collectObjects } from "../runtime/collect-objects.ts";
import type { Registration } from "../runtime/registration.ts";
import { type ProgramRun, runProgram } from "../runtime/run-program.ts";
import { Ssh } from "../hosts/ssh.ts";
import { planWaves, type Wave } from "../runtime/waves.ts";
import type { OffNodes } from "../kubernetes/off-nodes.ts";
import { isRollback } from "../../config/rollback-run.ts";

/** Binaries on this machine, looked up on first use. */
export interface Tools {
  kubectl(): Promise<string>;
  docker(): Promise<DockerProgram>;
}

/** The strings of a live object that may be secrets, although the program no longer marks their fields. */
export type FormerSecrets = (live: KubeObject, urn: string) => string[];

export interface Session {
  readonly workspace: Workspace;
  readonly config: PulumiConfig;
  readonly program: ProgramRun["program"];
  /** The resources of Pulumi's preview, if `program` declares only those of the stack file. @default it declares all */
  readonly previewed?: readonly Registration[] | undefined;
  readonly tools: Tools;
  readonly timeoutSeconds: number;
  /** For the keys in a diagnosis. @default none */
  readonly services?: ServiceNamespaces;
  /** The claims of the databases of each migration, by its name. @default none */
  readonly migrations?: ReadonlyMap<string, readonly DatabaseClaim[]>;
  /** The requests that new pods must answer if the old ones did. @default none */
  readonly visitors?: readonly VisitorRequest[];
  /** Whether a preview has placeholders for the secrets that its account may not read. @default false */
  readonly hidesSecrets?: boolean | undefined;
  /** Reads which of the values that a plan replaces must not be shown. @default those in the program's secret fields */
  readonly formerSecrets?: ((kubectl: Kubectl) => Promise<FormerSecrets>) | undefined;
  /** Who owns existing objects that have the stack's name but no owner. @default the user is prompted */
  readonly existing?: ExistingChoice | undefined;
  /** Cluster that loads the stack's images from the local Docker. @default they are pushed to their registry */
  readonly loadsInto?: ToolCluster | undefined;
  /** The cluster's hosts are processes of this checkout. @default false */
  readonly ownHosts?: boolean;
  /** Whether the steps of the control plane are known to be unchanged, and its hosts are not asked. @default false */
  readonly skipsHosts?: boolean | undefined;
  /** Finds the nodes that are off, or fail during the run. @default the pods of all nodes are waited for */
  readonly offNodes?: OffNodes | undefined;
  /** For own servers: writes the user's kubeconfig, which takes the place of the step that prints one. @returns why there is none */
  readonly logIn?: (() => Promise<{ readonly reason: string } | undefined>) | undefined;
  /** Called at each `up` for each image that the stack builds, new or not. @default none */
  readonly pushed?: (image: PushedImage) => Promise<void>;
  /** Restricts an `up` or a preview to these targets. @default the whole stack */
  readonly targets?: readonly Target[];
  /** For `down`. @default no prompt */
  readonly confirm?: ConfirmLosses | undefined;
  /** Whether the user has set the timeout, which then also counts while a migration runs. @default false */
  readonly hasTimeout?: boolean | undefined;
  /** Whether the command has no `--timeout`, as is the case for Pulumi's own. @default false */
  readonly lacksTimeoutOption?: boolean | undefined;
  /** `--allow-empty-volumes`. @default false */
  readonly allowsEmpty?: boolean | undefined;
  /** `--secret-only`: whether a database may keep its password although its variable changes. @default false */
  readonly isSecretOnly?: boolean | undefined;
  /** Receives resources that only the Pulumi CLI can create, during a preview. @default such a program is rejected */
  readonly skip?: Skip | undefined;
  /** Whether the user is about to change the images' code repeatedly. @default false */
  readonly isDev?: boolean;
  /** Whether its comparisons are too weak for later commands to rely on. @default false */
  readonly isUncached?: boolean;
  readonly log: (line: string) => void;
}

export function claimOf({ config, existing, ownHosts = false }: Session): StackClaim {
  return { stack: config.stack, owner: config.values["quorum:owner"], existing, ownHosts };
}

/** The result of running a program. */
export interface Evaluation {
  readonly resources: readonly Registration[];
  readonly objects: readonly DesiredObject[];
  readonly waves: readonly Wave[];
  readonly outputs: Readonly<Record<string, unknown>>;
  readonly images: readonly ImageResult[];
  readonly madeImages: MadeImages;
  readonly steps: readonly HostStepResult[];
  /** Undefined while the kubeconfig is known only after `up`. */
  readonly cluster: KubectlTarget | undefined;
}

/** The host steps that an `up` has run, or that a preview has found to be due. */
export const changedSteps = ({ steps }: Evaluation): HostStepResult[] =>
  steps.filter(({ action }) => action !== "same");

/**
 * Runs the stack's program. `up` builds images and runs host steps; `preview` only compares; `down` needs no images, and fails if a host
 * is unreachable.
 *
 * @param made the images that are built already
 */
export async function evaluate(
  session: Session,
  purpose: "up" | "preview" | "down",
  made?: MadeImages,
): Promise<Evaluation> {
  const { workspace, log, config } = session;
  const preview = purpose !== "up";
  using ssh = new Ssh(workspace);
  const images = imageProvider(session, preview, { defersPush: true, made });
  const steps = new HostStepProvider({ workspace, ssh, purpose, log });
  const providers: ResourceProviders = {
    image: async (resource) => (purpose === "down" ? images.unresolved(resource) : images.make(resource)),
    hostStep: async (resource) => {
      if (!isControlPlaneStep(resource)) return steps.make(resource, isRollback(config.values));
      const file = kubeconfigFile(workspace, config.stack);
      if (session.skipsHosts === true) return steps.skip(resource, file);
      return session.logIn !== undefined && isKubeconfigStep(resource)
        ? steps.logIn(resource, file, session.logIn)
        : steps.make(resource);
    },
  };
  const { resources, outputs } = await evaluateWith(
    // A stack that is being deleted needs no advice.
    purpose === "down" ? { ...session, config: offline(config), log: () => undefined } : session,
    providers,
    preview,
  );
  steps.finishTasks();
  const all = objectsOf(session, resources);
  const objects = session.isDev === true ? withShortGracePeriod(all, images.results) : all;
  return {
    resources,
    objects,
    waves: planWaves(objects),
    outputs,
    images: images.results,
    madeImages: images.made,
    steps: steps.results,
    cluster: findCluster(ownResources(session, resources), workspace, config.stack),
  };
}

const ownResources = ({ skip }: Session, resources: readonly Registration[]): readonly Registration[] =>
  skip === undefined ? resources : withoutOtherClusters(resources, skip);

/** The objects among a program's resources. Their secrets are masked in all messages from now on. */
export function objectsOf(session: Session, resources: readonly Registration[]): DesiredObject[] {
  const objects = collectObjects(ownResources(session, resources), session.config.stack, session.skip);
  rememberSecrets(objects.flatMap(secretsOf));
  return objects;
}

export function imageProvider(
  { workspace, log, tools, pushed, loadsInto }: Session,
  preview: boolean,
  more: Pick<ImageBuildSettings, "defersPush" | "made"> = {},
): ImageProvider {
  return new ImageProvider({ workspace, preview, log, docker: () => tools.docker(), pushed, loadsInto, ...more });
}

/** Runs the stack's program with the caller's resource makers. */
export async function evaluateWith(
  session: Pick<Session, "config" | "program" | "log" | "skip">,
  providers: ResourceProviders,
  preview: boolean,
): Promise<{ resources: readonly Registration[]; outputs: Readonly<Record<string, unknown>> }> {
  const { config, program, log, skip } = session;
  const monitor = new DirectMonitor({ project: config.project, stack: config.stack, providers, skip });
  await runProgram({ program, config, monitor, preview, log });
  return { resources: [...monitor.resources.values()], outputs: monitor.outputs ?? {} };
}

/** Earlier commands' cache of the stack's unchanged objects. */
export const unchangedCache = (session: Session, home: StackHome): UnchangedCache =>
  new UnchangedCache(join(kubeCache(session.workspace), `same-${home.name}.json`));

export async function kubectlSettings({ tools, workspace }: Session, access: KubectlTarget): Promise<KubectlSettings> {
  return { path: await tools.kubectl(), access, cacheDir: kubeCache(workspace) };
}

export async function openCluster(session: Session, access: KubectlTarget): Promise<Kubectl> {
  return new Kubectl(await kubectlSettings(session, access));
}

/** Says so if a preview lacks the values of secrets. */
export function reportHiddenSecrets({ hidesSecrets, log }: Session): void {
  if (hidesSecrets === true) log("this account may not read Secrets, so the values of secrets are not compared");
}
