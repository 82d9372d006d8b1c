import * as command from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { planControlPlane } from "../../src/plan/control-plane/index.ts";
import { hostScripts, kubeconfigStep, pipedStep } from "../../src/plan/control-plane/steps/index.ts";
import {
  type EtcdSettings,
  type ExtraFlags,
  type IssuerSettings,
  kubeadmDefaults,
  type KubeadmSettings,
  type StepContext,
} from "../../src/plan/control-plane/layout/index.ts";
import { asRoot, mapValues } from "../../src/plan/util/index.ts";

/** SSH access to the hosts. */
export interface SshArgs {
  /** Login name. Users other than root need sudo without a password. @default root */
  readonly user?: string;
  /** TCP port of sshd, the same on every host. @default 22 */
  readonly port?: number;
  /** Private key, without a passphrase. @default the keys of the SSH agent */
  readonly privateKey?: pulumi.Output<string> | undefined;
  /** Whether the key is a placeholder, as in a preview without credentials: it does not count as a change. @default false */
  readonly keyIsMissing?: boolean | undefined;
  /**
   * Whether each user has their own key: a different key does not count as a change, and steps that do change use the key in the state.
   *
   * @default false
   */
  readonly keyIsPersonal?: boolean | undefined;
  /** Jump host for all others, with the same key. @default none */
  readonly bastion?: BastionArgs | undefined;
}

/** A jump host (bastion). */
export interface BastionArgs {
  /** Address or DNS name. */
  readonly host: string;
  /** TCP port of its sshd. */
  readonly port: number;
  /** Login name on the jump host. @default the one on the hosts */
  readonly user?: string | undefined;
  /** Its SSH host key, as type and key. @default the Pulumi CLI does not check it; the direct engine trusts the first key that it sees */
  readonly hostKey?: string | undefined;
}

/** An existing cluster, whose control plane is not changed. */
export interface ExistingControlPlaneArgs {
  /** Selects an existing cluster. */
  readonly mode: "existing";
  /** Context of the kubeconfig. */
  readonly context: string;
  /** Kubeconfig file. @default kubectl's own default */
  readonly kubeconfig?: string | undefined;
}

/** An OIDC identity provider whose tokens the API server accepts. */
export interface IssuerArgs extends Omit<IssuerSettings, "usernameClaim" | "groupsPrefix" | "requiredClaims"> {
  /** Claim with the user's name. @default sub */
  readonly usernameClaim?: string | undefined;
  /** Prefix of every group name. @default none */
  readonly groupsPrefix?: string | undefined;
  /** Claims that a token must have, with these values. @default none */
  readonly requiredClaims?: Readonly<Record<string, string>> | undefined;
}

type RequiredSetting = "kubernetesVersion" | "clusterName" | "hosts";

/** A cluster that kubeadm creates on the given hosts. Omitted settings have the defaults of a stack file. */
export interface KubeadmControlPlaneArgs
  extends
    Pick<KubeadmSettings, RequiredSetting>,
    Partial<Omit<KubeadmSettings, RequiredSetting | "etcd" | "ssh" | "flags" | "issuers">> {
  /** Selects a cluster created with kubeadm. */
  readonly mode: "kubeadm";
  /** SSH login, the same for all hosts. @default root at port 22, with the keys of the SSH agent */
  readonly ssh?: SshArgs | undefined;
  /** Additional flags of each control-plane component, by name without dashes, which override quorum's. @default none */
  readonly flags?: Partial<Record<"apiServer" | "controllerManager" | "scheduler" | "etcd", ExtraFlags>> | undefined;
  /** Identity providers whose tokens the API server accepts, by name. @default none */
  readonly issuers?: Readonly<Record<string, IssuerArgs>> | undefined;
  /** The stack's name and `quorum:owner`. Hosts that run another stack are rejected. @default only `clusterName` is compared */
  readonly stack?: { readonly name: string; readonly owner?: string | undefined } | undefined;
  /** Whether steps that have run keep their old scripts for now, so that a changed script needs no SSH. @default false */
  readonly defersChanges?: boolean | undefined;
  /** Whether scripts are sent to Bash on standard input, so that Pulumi's errors do not quote them. A change runs each step again. @default false */
  readonly pipesScripts?: boolean | undefined;
  /** Content of the cluster's kubeconfig, if the steps are run outside Pulumi. None is declared then. @default the steps are declared */
  readonly existingKubeconfig?: string | undefined;
  /** Mirror of registry.k8s.io. @default none */
  readonly mirror?: string | undefined;
  /** Size and layout of etcd. `backup`, `maintenance` and `drill` are ignored: only `deploy()` creates those jobs. */
  readonly etcd?: Partial<EtcdSettings> & {
    readonly backup?: unknown;
    readonly maintenance?: unknown;
    readonly drill?: unknown;
  };
  /** References of the images for static pods that kubeadm does not create, by their names in data/images.yaml. */
  readonly images?: Readonly<Record<string, string>> | undefined;
}

/** The cluster, whose kind is selected by `mode`. */
export type ControlPlaneArgs = ExistingControlPlaneArgs | KubeadmControlPlaneArgs;

/** Summary of the control plane, for a stack's outputs. */
export interface ControlPlaneSummary {
  /** Whether the cluster existed before or was created with kubeadm, which decides which of the fields below are set. */
  readonly mode: "existing" | "kubeadm";
  /** host:port of the API, with kubeadm. */
  readonly endpoint?: string;
  /** Context of the kubeconfig, with an existing cluster. */
  readonly context?: string;
  /** Names of the hosts with a voting member of etcd, with kubeadm. */
  readonly members?: readonly string[];
  /** Members of etcd that must acknowledge a write, with kubeadm. */
  readonly quorum?: number;
  /** Members of etcd that can fail without losing the quorum, with kubeadm. */
  readonly tolerance?: number;
  /** Settings that are allowed but not recommended, one sentence each, with kubeadm. */
  readonly warnings?: readonly string[];
}

/** Access to the cluster: arguments of a Kubernetes provider. */
export interface ClusterAccess {
  /** Content of a kubeconfig (secret), or the path of a file. */
  readonly kubeconfig?: pulumi.Input<string>;
  /** Context of the kubeconfig. @default its current context */
  readonly context?: string;
  /**
   * Name of the cluster, with kubeadm: the kubeconfig is unknown in a preview that runs host steps again, and the provider would
   * replace every object. An existing cluster has none, so a context can be renamed.
   */
  readonly clusterIdentifier?: string;
}

/**
 * The stack's cluster: an existing one, or one that kubeadm creates on hosts over SSH.
 *
 * Steps only add what is missing. None removes or replaces a member, whatever changes.
 *
 * @throws one error with every problem of the settings
 */
export class ControlPlane extends pulumi.ComponentResource {
  /** Arguments for a `k8s.Provider`, with which all objects in the cluster are created. */
  readonly access: ClusterAccess;
  /** Plain values without secrets, for an output of the stack. */
  readonly summary: ControlPlaneSummary;

  constructor(name: string, args: ControlPlaneArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:control-plane:ControlPlane", name, {}, opts);
    if (args.mode === "existing") {
      const { context, kubeconfig } = args;
      this.access = { context, ...(kubeconfig === undefined ? {} : { kubeconfig }) };
      this.summary = { mode: "existing", context };
    } else {
      const settings = settingsOf(args);
      const plan = planControlPlane(settings);
      const { stack, mirror, images } = args;
      const kubeconfig = this.provision(name, args, { settings, plan, stack, mirror, images });
      const { endpoint, members, quorum, tolerance, warnings } = plan;
      this.access = { kubeconfig, clusterIdentifier: plan.clusterName };
      this.summary = { mode: "kubeadm", endpoint, members, quorum, tolerance, warnings };
    }
    this.registerOutputs({ summary: this.summary });
  }

  /** Runs the plan's steps one at a time, so that only one host changes at once. */
  private provision(name: string, args: KubeadmControlPlaneArgs, context: StepContext): pulumi.Output<string> {
    if (args.existingKubeconfig !== undefined) return pulumi.secret(args.existingKubeconfig);
    const { ssh = {} } = args;
    const created = new Map<string, command.remote.Command>();
    const asUser = (script: string) => ((ssh.user ?? "root") === "root" ? script : asRoot(script));
    const reached = new Set<string>();
    let last: command.remote.Command | undefined;
    for (const { name: role, host, script, update = script, input } of hostScripts(context)) {
      const stdin = input === undefined ? undefined : outputOf(created, input);
      const scripts = { create: asUser(script), update: asUser(update), ...(stdin && { stdin }) };
      const mayBoot = !reached.has(host.name);
      reached.add(host.name);
      last = new command.remote.Command(
        `${name}-${role}`,
        {
          connection: connectionOf(ssh, host.sshAddress ?? host.address, args.hosts[host.name]?.hostKey, mayBoot),
          ...(args.pipesScripts === true ? onStandardInput(scripts) : scripts),
          // Standard output contains secrets: certificates, join tokens, the kubeconfig. Progress goes to standard error.
          logging: "stderr",
          // A stock sshd refuses these variables, and the provider would warn.
          addPreviousOutputInEnv: false,
        },
        {
          parent: this,
          dependsOn: last ? [last] : [],
          additionalSecretOutputs: ["stdout", "stderr"],
          ignoreChanges: [...ignoredChanges(ssh, role), ...(args.defersChanges === true ? versionedInputs(ssh) : [])],
        },
      );
      created.set(role, last);
    }
    return outputOf(created, kubeconfigStep);
  }
}

function settingsOf(args: KubeadmControlPlaneArgs): KubeadmSettings {
  const issuers = mapValues(args.issuers ?? {}, (issuer): IssuerSettings => {
    const { usernameClaim = "sub", groupsPrefix = "", requiredClaims = {} } = issuer;
    return { ...issuer, usernameClaim, groupsPrefix, requiredClaims };
  });
  return {
    ...kubeadmDefaults,
    ...args,
    ssh: args.ssh ?? {},
    etcd: { ...kubeadmDefaults.etcd, ...args.etcd },
    flags: { ...kubeadmDefaults.flags, ...args.flags },
    issuers,
  };
}

interface Scripts {
  readonly create: string;
  readonly update: string;
  readonly stdin?: pulumi.Output<string>;
}

function onStandardInput({ create, update, stdin }: Scripts): Scripts {
  const piped = pipedStep(create, update);
  return { ...piped, stdin: pulumi.concat(piped.stdin, stdin ?? "") };
}

/**
 * The provider repeats a failed login after up to 5 s, also if the key is denied because cloud-init has yet to write it. These attempts take
 * 5 minutes, or 11 if nothing answers.
 */
const whileBooting = { dialErrorLimit: 67, perDialTimeout: 5 };

/** Paths of a step's inputs that can differ between versions of quorum. */
function versionedInputs({ bastion }: SshArgs): string[] {
  const logins = ["connection", ...(bastion ? ["connection.proxy"] : [])];
  const limits = logins.flatMap((login) => Object.keys(whileBooting).map((key) => `${login}.${key}`));
  return ["create", "update", "stdin", "addPreviousOutputInEnv", ...limits];
}

function connectionOf(
  { user = "root", port = 22, privateKey, bastion }: SshArgs,
  host: string,
  hostKey: string | undefined,
  mayBoot: boolean,
) {
  const login = (at: BastionArgs) => ({
    host: at.host,
    port: at.port,
    user: at.user ?? user,
    ...(privateKey && { privateKey }),
    ...(at.hostKey !== undefined && { hostKey: at.hostKey }),
    ...(mayBoot && whileBooting),
  });
  return { ...login({ host, port, hostKey }), ...(bastion && { proxy: login(bastion) }) };
}

const connectionKeys = ["host", "port", "user", "privateKey", "hostKey", "proxy"];

/**
 * Paths of a step's inputs whose changes are ignored. On any other change the provider runs the step again, and its
 * output is unknown in a preview. If the step that reads the kubeconfig did not ignore a new route to the same host, or a new
 * script, every object of the cluster would show as changed.
 */
function ignoredChanges({ keyIsMissing, keyIsPersonal, bastion }: SshArgs, step: string): string[] {
  if (step === kubeconfigStep && pulumi.runtime.isDryRun())
    return [...connectionKeys.map((key) => `connection.${key}`), "addPreviousOutputInEnv", "create", "update", "stdin"];
  if (keyIsMissing !== true && keyIsPersonal !== true) return [];
  return ["connection.privateKey", ...(bastion ? ["connection.proxy.privateKey"] : [])];
}

function outputOf(created: ReadonlyMap<string, command.remote.Command>, step: string): pulumi.Output<string> {
  const found = created.get(step);
  if (found === undefined) throw new Error(`no step ${step} comes before the one that reads its output`);
  return pulumi.secret(found.stdout);
}
