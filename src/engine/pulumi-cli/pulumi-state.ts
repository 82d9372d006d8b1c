import { runtime } from "@pulumi/pulumi";
import { mapValues, parseJson } from "../../plan/util/index.ts";
import { commandImage, imageInputs, imageType } from "../runtime/registration.ts";
import type { RegistryCredentials } from "../../oci/credentials.ts";
import { kubeconfigStep } from "../../plan/control-plane/steps/index.ts";

/** One resource of a stack's state, as `pulumi stack export` and the steps of `pulumi preview --json` show it. */
export interface StateResource {
  readonly urn: string;
  readonly type: string;
  readonly id?: string;
  readonly parent?: string;
  /** `<urn>::<id>` of its provider. */
  readonly provider?: string;
  /** False for a component. */
  readonly custom?: boolean;
  /** Whether the program only reads it. */
  readonly external?: boolean;
  readonly inputs?: Readonly<Record<string, unknown>>;
  readonly outputs?: Readonly<Record<string, unknown>>;
  /** When it came into the state. */
  readonly created?: string;
  readonly retainOnDelete?: boolean;
  readonly protect?: boolean;
  readonly dependencies?: readonly string[];
  readonly propertyDependencies?: Readonly<Record<string, readonly string[] | null>>;
}

interface ExportedState {
  readonly deployment?: {
    readonly resources?: readonly StateResource[] | null;
    readonly pending_operations?: readonly { readonly resource?: Partial<StateResource> }[] | null;
  };
}

/** Parses the output of `pulumi stack export`; `withResources` returns the same state with other resources. */
export function parseState(exported: string) {
  const state = parseJson(exported, "the Pulumi state") as ExportedState;
  return {
    resources: state.deployment?.resources ?? [],
    isInterrupted: (state.deployment?.pending_operations ?? []).length > 0,
    withResources: (resources: readonly object[]): object => ({
      ...state,
      deployment: { ...state.deployment, resources },
    }),
  };
}

/**
 * A state without the operations that a killed run has begun, about which Pulumi warns in every later run.
 *
 * @returns undefined without any, and if one concerns no Kubernetes object: only the user can find out what became of that
 */
export function withoutPendingObjects(exported: string): object | undefined {
  const state = parseJson(exported, "the Pulumi state") as ExportedState;
  const pending = state.deployment?.pending_operations ?? [];
  if (pending.length === 0 || !pending.every(({ resource }) => resource?.type?.startsWith("kubernetes:") === true))
    return undefined;
  return { ...state, deployment: { ...state.deployment, pending_operations: [] } };
}

const stepType = "command:remote:Command";

export const isHostStep = ({ type, parent = "" }: StateResource): boolean =>
  type === stepType && parent.includes("quorum:control-plane:ControlPlane::");

/**
 * Replaces the script of a reverted step in the state. The program's script differs from it, so the next run executes
 * the step, as an update: a replacement would start as on a new machine.
 */
const undone = "# undone by an operation on the hosts";
/**
 * The marker in a stale state: an import clears the pending operations of an interrupted run, which would otherwise show that it is stale.
 */
const undoneAndStale = `${undone}; the state must be refreshed`;

/** An image that a stack has built and pushed. */
export interface BuiltImage {
  /** With its tag. */
  readonly imageName: string;
  readonly digest: string;
  /** Build context, relative to the program's directory. */
  readonly context: string;
  /** The stack's credentials; undefined if Docker's own are used. */
  readonly credentials: RegistryCredentials | undefined;
}

/** The parts of the CLI's stack state that the engine needs. */
export interface PulumiState {
  readonly isEmpty: boolean;
  /**
   * Whether its records of objects may be wrong: the last run was interrupted before a change was completed, or the
   * cluster was restored to an earlier state.
   */
  readonly isStale: boolean;
  readonly kubeconfig: string | undefined;
  readonly context: string | undefined;
  readonly images: readonly BuiltImage[];
}

export function readPulumiState(exported: string): PulumiState {
  const { resources, isInterrupted } = parseState(exported);
  const provider = findProvider(resources);
  return {
    isEmpty: resources.every(({ type }) => type === "pulumi:pulumi:Stack"),
    isStale: isInterrupted || resources.some(({ inputs }) => inputs?.["update"] === undoneAndStale),
    kubeconfig: plainText(provider?.inputs?.["kubeconfig"]),
    context: plainText(provider?.inputs?.["context"]),
    images: resources.flatMap(readImage),
  };
}

/** The provider of the stack's own cluster: a program can have others. */
function findProvider(resources: readonly StateResource[]): StateResource | undefined {
  const providers = resources.filter(
    ({ type, urn }) => type === "pulumi:providers:kubernetes" && !urn.includes("::default"),
  );
  return providers.find(({ urn }) => nameOf(urn) === "cluster") ?? providers[0];
}

function readImage({ type, inputs: given, outputs }: StateResource): BuiltImage[] {
  const ofCommand = plainText(commandImage(type, plain(given?.["environment"])));
  if (type !== imageType && ofCommand === undefined) return [];
  const inputs = ofCommand === undefined ? given : imageInputs(ofCommand).inputs;
  const [build, registry] = [inputs?.["build"], inputs?.["registry"]].map(
    (value) => (plain(value) ?? {}) as Readonly<Record<string, unknown>>,
  );
  const imageName = plainText(inputs?.["imageName"]);
  const [, digest] =
    /@(sha256:[0-9a-f]{64})$/.exec(plainText(outputs?.["repoDigest"] ?? outputs?.["stdout"]) ?? "") ?? [];
  if (imageName === undefined || digest === undefined) return [];
  const [username, password] = [plainText(registry?.["username"]), plainText(registry?.["password"])];
  const credentials = username === undefined ? undefined : { username, password: password ?? "" };
  return [{ imageName, digest, context: plainText(build?.["context"]) ?? ".", credentials }];
}

/**
 * The state with steps on hosts marked as undone, so that the next run executes them, on any machine and at any time.
 *
 * @param steps names within the control plane, such as `cp-a-join`
 * @param stale whether the next run has to read the cluster's state again
 * @returns undefined if the state has none of them
 */
export function withUndoneSteps(exported: string, steps: readonly string[], stale = false): object | undefined {
  const { resources, withResources } = parseState(exported);
  const isIntended = ({ type, urn, parent = "" }: StateResource) =>
    type === stepType && steps.some((step) => nameOf(urn) === `${nameOf(parent)}-${step}`);
  if (!resources.some(isIntended)) return undefined;
  const update = stale || readPulumiState(exported).isStale ? undoneAndStale : undone;
  // Providers compare with the inputs, older ones with those among the outputs.
  const marked = (resource: StateResource) => ({
    ...resource,
    inputs: { ...resource.inputs, update },
    outputs: { ...resource.outputs, update },
  });
  return withResources(resources.map((resource) => (isIntended(resource) ? marked(resource) : resource)));
}

interface Connection {
  readonly privateKey?: unknown;
  readonly proxy?: Connection;
}

/**
 * The state with another SSH key in the steps of the control plane, so that the key alone runs none of them again.
 *
 * @param exported with its secrets shown
 * @returns undefined if no step has another key
 */
export function withSshKey(exported: string, privateKey: string): object | undefined {
  const { resources, withResources } = parseState(exported);
  const isIntended = (resource: StateResource) => {
    if (!isHostStep(resource)) return false;
    const stored = plainText((plain(resource.inputs?.["connection"]) as Connection | undefined)?.privateKey);
    return stored !== undefined && stored !== privateKey;
  };
  if (!resources.some(isIntended)) return undefined;
  const withKey = ({ proxy, ...login }: Connection): Connection => ({
    ...login,
    privateKey,
    ...(proxy && { proxy: withKey(proxy) }),
  });
  const changed = (values: StateResource["inputs"]) => {
    const plaintext = JSON.stringify(withKey(plain(values?.["connection"]) ?? {}));
    return { ...values, connection: { [runtime.specialSigKey]: runtime.specialSecretSig, plaintext } };
  };
  const all = resources.map((resource) =>
    isIntended(resource)
      ? { ...resource, inputs: changed(resource.inputs), outputs: changed(resource.outputs) }
      : resource,
  );
  return withResources(all);
}

/** The state with another kubeconfig of the stack's own servers, in its provider and as the output of the step that prints it. */
export function withKubeconfig(exported: string, kubeconfig: string): object {
  const { resources, withResources } = parseState(exported);
  const provider = findProvider(resources);
  const secret = { [runtime.specialSigKey]: runtime.specialSecretSig, plaintext: JSON.stringify(kubeconfig) };
  return withResources(
    resources.map((resource) => {
      const { urn, inputs, outputs } = resource;
      if (resource === provider)
        return { ...resource, inputs: { ...inputs, kubeconfig: secret }, outputs: { ...outputs, kubeconfig: secret } };
      return isHostStep(resource) && nameOf(urn) === `control-plane-${kubeconfigStep}`
        ? { ...resource, outputs: { ...outputs, stdout: secret } }
        : resource;
    }),
  );
}

/** The keys of `quorum:controlPlane` for an existing cluster, as they are written. */
interface ExistingAccess {
  readonly context: string;
  readonly kubeconfig?: string | undefined;
}

/**
 * The state with the stack file's access to an existing cluster. A refresh and a destroy use the state's, which may be a renamed context,
 * or the KUBECONFIG of another machine that an earlier release has stored.
 *
 * @returns undefined if the state has that access
 */
export function withClusterAccess(exported: string, { context, kubeconfig }: ExistingAccess): object | undefined {
  const { resources, withResources } = parseState(exported);
  const provider = findProvider(resources);
  if (provider === undefined || nameOf(provider.urn) !== "cluster") return undefined;
  const { inputs, outputs } = provider;
  if (plainText(inputs?.["context"]) === context && plainText(inputs?.["kubeconfig"]) === kubeconfig) return undefined;
  const changed = {
    ...provider,
    inputs: { ...inputs, context, kubeconfig },
    outputs: { ...outputs, context, kubeconfig },
  };
  return withResources(resources.map((resource) => (resource === provider ? changed : resource)));
}

/** The state without Kubernetes objects; undefined if it has none. Providers stay, as the next `up` needs them. */
export function withoutObjects(exported: string): object | undefined {
  const { resources, withResources } = parseState(exported);
  const isObject = ({ type }: StateResource) => type.startsWith("kubernetes:");
  const removed = new Set(resources.filter(isObject).map(({ urn }) => urn));
  if (removed.size === 0) return undefined;
  const remaining = (urns: readonly string[] | undefined) => urns?.filter((urn) => !removed.has(urn));
  const kept = resources
    .filter(({ urn }) => !removed.has(urn))
    .map((resource) => ({
      ...resource,
      ...(resource.dependencies && { dependencies: remaining(resource.dependencies) }),
      ...(resource.propertyDependencies && {
        propertyDependencies: mapValues(resource.propertyDependencies, (urns: readonly string[] | null) =>
          remaining(urns ?? []),
        ),
      }),
    }));
  return withResources(kept);
}

/** The URNs of all that some resources need, directly or not: their parents, providers and dependencies. */
export function neededBy(state: readonly StateResource[], isChosen: (resource: StateResource) => boolean): Set<string> {
  const needed = new Set<string>();
  // The state lists each resource after all that it needs.
  for (const resource of state.toReversed()) {
    const { urn, parent = [], provider, dependencies = [] } = resource;
    if (isChosen(resource) || needed.has(urn))
      for (const other of [parent, provider?.replace(/::[^:]*$/, "") ?? [], dependencies].flat()) needed.add(other);
  }
  return needed;
}

/** The last part of a URN. */
export const nameOf = (urn: string) => urn.slice(urn.lastIndexOf("::") + 2);

/** With --show-secrets, a secret is an envelope around its value as JSON. */
function plain(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  const envelope = value as Record<string, unknown>;
  const isSecret = envelope[runtime.specialSigKey] === runtime.specialSecretSig;
  return isSecret && typeof envelope["plaintext"] === "string"
    ? plain(parseJson(envelope["plaintext"], "a secret of the Pulumi state"))
    : value;
}

function plainText(value: unknown): string | undefined {
  const text = plain(value);
  return typeof text === "string" && text !== "" ? text : undefined;
}
