import { existsSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { isPreview } from "./known-value.ts";
import type { ManifestSources } from "../plan/calls/index.ts";
import type { HostLogin } from "../plan/ingress/index.ts";
import type {
  ExistingControlPlaneArgs,
  KubeadmControlPlaneArgs,
  SshArgs,
} from "../../components/control-plane/control-plane.ts";
import type { EtcdJobSettings } from "../plan/control-plane/etcd-jobs/index.ts";
import type { KubeadmSettings } from "../plan/control-plane/layout/index.ts";
import { hostStepReferences } from "../plan/control-plane/index.ts";
import type { DetectedCluster } from "../plan/monitoring/scrape/index.ts";
import { receiverPorts } from "../plan/connections/index.ts";
import { zeroDigest } from "../plan/images/index.ts";
import { decodeText, isMapping, mapValues } from "../plan/util/index.ts";
import { acmeKey } from "../config/acme.ts";
import { recordOf } from "../config/record-file.ts";
import {
  encryptedOf,
  encryptedStrings,
  keepsSecretsInPlace,
  type StoredConfig,
  type ValuePath,
} from "../config/encrypted.ts";
import { secretStrings } from "../config/secret-strings.ts";
import { fromHome } from "../config/home-path.ts";
import { isOffline } from "../config/offline.ts";
import { type Config, parseConfig, parseValue } from "../config/parse.ts";
import { openSshKey } from "../config/private-key.ts";
import { hostStepArgs } from "./host-step-args.ts";
import { runnerOf } from "../config/runner.ts";
import type { WithSecrets } from "../config/secret-keys.ts";
import { withSecrets } from "../config/mark-secrets.ts";
import { withLineNumbers } from "../config/stack-lines.ts";
import type { ControlPlaneConfig } from "../config/by-cluster.ts";
import { linkKubeconfig } from "../local/kubeconfig-link.ts";
import { onLocalRelease } from "../local/local-kubernetes.ts";
import { withLoginFile } from "../config/tenant.ts";

export { type Config, imageCatalog, parseConfig } from "../config/parse.ts";

const project = "quorum";
/** Not in the SDK's published types; the only way to find out that a value was encrypted in the stack file. */
const { isConfigSecret } = pulumi.runtime as unknown as { readonly isConfigSecret: (key: string) => boolean };

type ExistingCluster = Extract<ControlPlaneConfig, { mode: "existing" }>;

/** For an existing cluster, NetworkPolicies need more settings than the ControlPlane component does. */
type StackControlPlane = (
  | ExistingControlPlaneArgs
  | (KubeadmControlPlaneArgs &
      KubeadmSettings & {
        readonly ssh: Required<Pick<SshArgs, "user" | "port">>;
        readonly etcd: EtcdJobSettings<pulumi.Input<string>>;
      })
) &
  Partial<Pick<ExistingCluster, "dnsCaches" | "dnsPods" | "dnsOnNode" | "apiPorts" | "policyEnforcer">> & {
    readonly login?: HostLogin;
  };

/** A configuration whose secrets are secret outputs, as components expect them. */
export interface StackConfig extends Omit<WithSecrets<Config>, "controlPlane"> {
  readonly controlPlane: StackControlPlane;
  /** Whether the program must not send requests to the cluster. */
  readonly offline: boolean;
  /** The objects of manifests and charts, once they are read. */
  readonly additions?: ManifestSources;
  /** Paths of encrypted values in the sections; undefined if it is only known which sections have any. */
  readonly encrypted: readonly ValuePath[] | undefined;
}

/**
 * Reads the configuration of the running stack; no other code does.
 *
 * @param found detected properties of the cluster, for settings that the configuration omits
 * @throws InputError with all problems at once
 */
export function loadConfig(found?: DetectedCluster): StackConfig {
  const stored = storedConfig();
  const { raw, secretSections, encrypted } = stored;
  const offline = isOffline(pulumi.runtime.allConfig());
  const cluster = recordOf(pulumi.runtime.allConfig());
  const options = { secretSections, encrypted, complete: !isPreview() && !isMocked(), cluster, found };
  // Pulumi's own commands print the error unchanged.
  const parsed = withLineNumbers(() => parseConfig(raw, options));
  // A render must be the same on every machine.
  const config = offline ? parsed : onLocalRelease(parsed);
  if (config.controlPlane.mode === "existing" && !isMocked()) linkKubeconfig(config.controlPlane.kubeconfig);
  const secret = withSecrets(
    withReceiverPorts(isMocked() ? forMocks(config) : config),
    stored,
    (other) => parseConfig(other, { ...options, complete: false }),
    keepsSecretsInPlace(pulumi.runtime.allConfig()),
  );
  return {
    ...secret,
    controlPlane: controlPlaneArgs(secret),
    offline,
    encrypted,
  };
}

/** Whether a user's unit test runs the program, after `pulumi.runtime.setMocks`. */
export const isMocked = (): boolean =>
  pulumi.runtime.getEngine() === undefined && "mocks" in (pulumi.runtime.getMonitor() ?? {});

/** A unit test builds no image, and does not download cert-manager's chart. */
function forMocks(config: Config): Config {
  const builds = mapValues(config.images.builds, (build) => ({ ...build, digest: build.digest ?? zeroDigest }));
  const charts = Object.fromEntries(Object.entries(config.charts).filter(([, { key }]) => key !== acmeKey));
  return { ...config, images: { ...config.images, builds }, charts };
}

/** Encrypted values of the running stack that `loadConfig` does not return as secrets. */
export function untrackedSecrets(): string[] {
  return secretStrings(storedConfig());
}

/** All values of the running stack that are known to be encrypted. */
export function encryptedValues(): string[] {
  const stored = storedConfig();
  return stored.secretSections.flatMap((section) => encryptedStrings(stored, section) ?? []).map(({ text }) => text);
}

/** The keys of the running stack whose values contain a secret. */
export const secretKeys = (): string[] => Object.keys(pulumi.runtime.allConfig()).filter(isConfigSecret);

/** Replaces the values of the running stack; those that were secret stay so. */
export function overwriteConfig(values: Record<string, string>): void {
  pulumi.runtime.setAllConfig(values, Object.keys(values).filter(isConfigSecret));
}

function storedConfig(): StoredConfig {
  const values = pulumi.runtime.allConfig();
  const raw: Record<string, unknown> = {};
  const secretSections: string[] = [];
  for (const [key, value] of Object.entries(values)) {
    if (!key.startsWith(`${project}:`)) continue;
    const section = key.slice(project.length + 1);
    raw[section] = parseValue(value);
    if (isConfigSecret(key)) secretSections.push(section);
  }
  return { raw, secretSections, encrypted: encryptedOf(values) };
}

/** The ports of receivers are determined here, as their URLs are secret outputs afterwards. */
function withReceiverPorts(config: Config): Config {
  const { monitoring } = config;
  const { alertmanager } = monitoring;
  const outbound = alertmanager.outbound ?? receiverPorts(alertmanager);
  return { ...config, monitoring: { ...monitoring, alertmanager: { ...alertmanager, outbound } } };
}

/** The value that the stack file sets for a key, such as `quorum:controlPlane.nodes`; defaults do not count. */
export function writtenValue(key: string): unknown {
  const [section = "", ...path] = key.split(".");
  const written: unknown = parseValue(pulumi.runtime.allConfig()[section] ?? "null");
  return path.reduce((at, name) => (isMapping(at) ? at[name] : undefined), written) ?? undefined;
}

function controlPlaneArgs({ controlPlane, images, owner }: WithSecrets<Config>): StackControlPlane {
  if (controlPlane.mode === "existing") return withLoginFile(controlPlane, pulumi.getStack());
  const { user, port, bastion } = controlPlane.ssh;
  const references = hostStepReferences(controlPlane, images);
  return {
    ...controlPlane,
    stack: { name: pulumi.getStack(), owner },
    ...(runnerOf(pulumi.runtime.allConfig()) !== "direct" && hostStepArgs(controlPlane.ssh)),
    mirror: images.mirror,
    images: references,
    ssh: { user, port, bastion, ...sshKey(controlPlane) },
  };
}

function sshKey({
  ssh,
  local,
}: Extract<WithSecrets<Config>["controlPlane"], { mode: "kubeadm" }>): Omit<SshArgs, "user" | "port"> {
  if (isMocked()) return {};
  if (ssh.agent === true) return {};
  if (ssh.privateKey !== undefined)
    return { privateKey: pulumi.secret(openSshKey(ssh.privateKey, "quorum:controlPlane.ssh.privateKey")) };
  const key = "quorum:controlPlane.ssh.privateKeyFile";
  const file = resolve(fromHome(ssh.privateKeyFile ?? ""));
  if (existsSync(file)) {
    const privateKey = pulumi.secret(openSshKey(decodeText(readFileSync(file), file), key));
    // `npx quorum up` has stored this key in the state, and a step that had no key or no bastion must get it.
    const isInState = runnerOf(pulumi.runtime.allConfig()) === "cli" && !pulumi.runtime.isDryRun();
    return { privateKey, keyIsPersonal: !isInState };
  }
  // A preview or a render uses no key, and the key of local hosts does not exist before they do.
  if (isPreview()) return { privateKey: pulumi.secret(`unset:${key}`), keyIsMissing: true };
  const fix = local ? "run `npx quorum local start`" : "set it to a private key that the hosts accept";
  throw new Error(`${key} is "${ssh.privateKeyFile ?? ""}", but there is no such file; ${fix}`);
}
