import providerProto from "@pulumi/pulumi/proto/provider_pb.js";
import resourceProto from "@pulumi/pulumi/proto/resource_pb.js";
import type {
  ReadResourceRequest,
  RegisterResourceOutputsRequest,
  RegisterResourceRequest,
} from "@pulumi/pulumi/proto/resource_pb.js";
import { mapValues } from "../../plan/util/index.ts";
import { computeFix, type CliOnlyRequest, refuseOptions, unsupported } from "./cli-only.ts";
import {
  asImage,
  hostStepType,
  imageType,
  createUrn,
  type Registration,
  SecretValue,
  unknown,
} from "./registration.ts";
import { createResponse, decode, encode, readRegistration } from "./wire-format.ts";

/** The result of creating a resource. Missing outputs default to the inputs in `up`, and are unknown in a preview. */
export interface Outcome {
  readonly id: string;
  readonly outputs: Readonly<Record<string, unknown>>;
}

/** Functions that create resources while the program runs. Kubernetes objects are created afterwards. */
export interface ResourceProviders {
  image(resource: Registration): Promise<Outcome>;
  hostStep(resource: Registration): Promise<Outcome>;
}

export interface MonitorSettings {
  readonly project: string;
  readonly stack: string;
  readonly providers: ResourceProviders;
  /**
   * Receives each resource and call that only the Pulumi CLI supports. The program then continues with unknown values;
   * so it is for previews only. @default the program fails there
   */
  readonly skip?: Skip | undefined;
}

/** Receives the name of a skipped resource or call, such as `"network" (aws:ec2/vpc:Vpc)`, and whether it only reads. */
export type Skip = (what: string, isLookup?: boolean) => void;

type Callback<T> = (error: Error | null, response?: T) => void;

/** gRPC's code for a cancelled call; the SDK then skips everything that depends on it. */
const cancelled = 1;
const features = resourceProto.ResourceMonitorFeature;

/**
 * The gRPC server that the Pulumi SDK connects to when the direct engine runs a program: the part of Pulumi's resource monitor
 * that a stack with images, host steps and Kubernetes objects needs. Everything else is rejected with its name, or skipped.
 *
 * The first failure is stored and rejects `failure`; nothing new is started afterwards.
 */
export class DirectMonitor {
  /** Never resolves; rejects with the first failure. */
  readonly failure: Promise<never>;
  readonly resources = new Map<string, Registration>();
  /** Stack outputs, with `unknown` and SecretValue inside; undefined until the program has ended. */
  outputs: Readonly<Record<string, unknown>> | undefined;

  readonly #settings: MonitorSettings;
  readonly #running = new Set<Promise<unknown>>();
  #fail!: (error: Error) => void;
  #failed: Error | undefined;

  constructor(settings: MonitorSettings) {
    this.#settings = settings;
    this.failure = new Promise<never>((_, reject) => {
      this.#fail = reject;
    });
    this.failure.catch(() => undefined);
  }

  /** Waits for images and host steps that are still in progress. */
  async settle(): Promise<void> {
    while (this.#running.size > 0) await Promise.allSettled(this.#running);
  }

  registerResource(request: RegisterResourceRequest, callback: Callback<unknown>): void {
    const work = this.#respond(() => this.#register(request), callback);
    this.#running.add(work);
    void work.finally(() => this.#running.delete(work));
  }

  registerResourceOutputs(request: RegisterResourceOutputsRequest, callback: Callback<object>): void {
    void this.#respond(async () => {
      const resource = this.resources.get(request.getUrn());
      if (resource?.type === "pulumi:pulumi:Stack") this.outputs = readOutputs(request);
      return Promise.resolve({});
    }, callback);
  }

  getDeploymentInfo(_request: unknown, callback: Callback<unknown>): void {
    const info = new resourceProto.DeploymentInfo();
    info.setSupportedfeaturesList([
      features.RESOURCE_MONITOR_FEATURE_SECRETS,
      features.RESOURCE_MONITOR_FEATURE_RESOURCE_REFERENCES,
      features.RESOURCE_MONITOR_FEATURE_DELETED_WITH,
      features.RESOURCE_MONITOR_FEATURE_ALIAS_SPECS,
    ]);
    callback(null, info);
  }

  signalAndWaitForShutdown(_request: unknown, callback: Callback<object>): void {
    callback(null, {});
  }

  invoke(request: { getTok(): string }, callback: Callback<unknown>): void {
    const what = `the program calls the provider function ${request.getTok()}`;
    const response = new resourceProto.ResourceInvokeResponse();
    response.setUnknown(true);
    void this.#skip({ what, fix: computeFix, name: request.getTok(), response }, callback);
  }

  call(request: { getTok(): string }, callback: Callback<unknown>): void {
    const what = `the program calls the method ${request.getTok()}`;
    const response = new providerProto.CallResponse();
    response.setReturn(encode({ value: unknown }));
    void this.#skip({ what, fix: computeFix, name: request.getTok(), response }, callback);
  }

  readResource(request: ReadResourceRequest, callback: Callback<unknown>): void {
    const { stack, project } = this.#settings;
    const name = `"${request.getName()}" (${request.getType()})`;
    const fix = "pass the required values as configuration";
    const response = new resourceProto.ReadResourceResponse();
    response.setUrn(createUrn(stack, project, request.getParent(), request.getType(), request.getName()));
    void this.#skip({ what: `the program reads the existing resource ${name}`, fix, name, response }, callback);
  }

  registerPackage(request: { getName(): string }, callback: Callback<unknown>): void {
    const name = request.getName();
    const what = `the program uses the parameterized package ${name}`;
    const response = new resourceProto.RegisterPackageResponse();
    response.setRef(name);
    void this.#skip({ what, fix: "use a regular package", name: `package ${name}`, response }, callback, false);
  }

  async #respond<T>(work: () => Promise<T>, callback: Callback<T>): Promise<void> {
    try {
      if (this.#failed !== undefined) throw this.#failed;
      callback(null, await work());
    } catch (error) {
      const first = this.#failed === undefined;
      this.#failed ??= error instanceof Error ? error : new Error(String(error));
      if (first) this.#fail(this.#failed);
      callback(Object.assign(new Error(this.#failed.message), { code: cancelled }));
    }
  }

  #skip({ what, fix, name, response }: CliOnlyRequest, callback: Callback<unknown>, isLookup = true): Promise<void> {
    const { skip } = this.#settings;
    return this.#respond(() => {
      if (skip === undefined)
        throw new Error(
          `${what}, which the direct engine does not support; ${fix}, or use the Pulumi CLI (--engine cli)`,
        );
      skip(name, isLookup);
      return Promise.resolve(response);
    }, callback);
  }

  async #register(request: RegisterResourceRequest): Promise<unknown> {
    const { stack, project } = this.#settings;
    const urn = createUrn(stack, project, request.getParent(), request.getType(), request.getName());
    const resource = asImage(readRegistration(request, urn));
    const twin = this.resources.get(urn);
    if (twin !== undefined) {
      throw new Error(
        `two resources have the name "${resource.name}" (${resource.type}), and so the same URN; rename one of them`,
      );
    }
    this.resources.set(urn, resource);
    const response = createResponse(urn);
    const { providers, skip } = this.#settings;
    if (skip === undefined) this.#refuseWhatNeedsCli(request, resource);
    if (resource.type === imageType) {
      setOutcome(response, resource, await providers.image(resource));
    } else if (resource.type === hostStepType) {
      setOutcome(response, resource, await providers.hostStep(resource));
    } else if (isKubernetesObject(resource)) {
      response.setId(objectId(resource));
      echo(response, resource, request);
    } else if (resource.type.startsWith("pulumi:providers:")) {
      response.setId("direct");
      echo(response, resource, request);
    } else if (resource.custom || request.getRemote()) {
      if (skip === undefined) throw new Error(unsupported(resource));
      skip(`"${resource.name}" (${resource.type})`);
    } else {
      echo(response, resource, request);
    }
    return response;
  }

  /** Rejects options and dependency orders that the direct engine does not support. */
  #refuseWhatNeedsCli(request: RegisterResourceRequest, resource: Registration): void {
    // The SDK of host steps always sets replaceOnChanges; a step has nothing to replace, and can only be rerun.
    if (resource.type === "command:remote:Command") return this.#refuseObjectsBefore(resource, "host step");
    const isImage = resource.type === imageType;
    if (request.getType() === imageType || isKubernetesObject(resource)) refuseOptions(request);
    // An image for the cluster's registry is pushed later, between the objects.
    if (isImage && resource.inputs["registryNamespace"] === undefined) this.#refuseObjectsBefore(resource, "image");
  }

  #refuseObjectsBefore(resource: Registration, what: string): void {
    const object = resource.dependencies
      .map((urn) => this.resources.get(urn))
      .find((other) => other !== undefined && isKubernetesObject(other));
    if (object === undefined) return;
    throw new Error(
      `${what} "${resource.name}" depends on the Kubernetes object "${object.name}", but the direct engine creates objects last; remove the dependency, or use the Pulumi CLI (--engine cli)`,
    );
  }
}

/** Whether a resource is one object of the Kubernetes API. */
export function isKubernetesObject(resource: Registration): boolean {
  if (!resource.type.startsWith("kubernetes:") || !resource.custom) return false;
  if (/:(Release|ChartV?\d*|Directory|ConfigGroup|ConfigFile)$/.test(resource.type)) return false;
  const { apiVersion, kind } = resource.inputs;
  return (
    typeof apiVersion === "string" &&
    typeof kind === "string" &&
    resource.type.endsWith(`:${kind}`) &&
    !kind.endsWith("List")
  );
}

function objectId(resource: Registration): string {
  const metadata = (resource.inputs["metadata"] ?? {}) as Record<string, unknown>;
  const { name, namespace } = metadata;
  return typeof namespace === "string" && namespace !== "" ? `${namespace}/${String(name)}` : String(name);
}

/** Returns the inputs as outputs, reusing the request's encoding, as most resources need no change to it. */
function echo(
  response: InstanceType<typeof resourceProto.RegisterResourceResponse>,
  resource: Registration,
  request: RegisterResourceRequest,
): void {
  const secret = resource.additionalSecretOutputs.filter((key) => resource.inputs[key] !== undefined);
  if (secret.length === 0) {
    response.setObject(request.getObject());
    return;
  }
  response.setObject(encode(withSecrets(resource, resource.inputs)));
}

function setOutcome(
  response: InstanceType<typeof resourceProto.RegisterResourceResponse>,
  resource: Registration,
  outcome: Outcome,
): void {
  response.setId(outcome.id);
  response.setObject(encode(withSecrets(resource, { ...resource.inputs, ...outcome.outputs })));
}

/** Marks outputs as secret if the input was, or if the resource's options list them as secret. */
function withSecrets(resource: Registration, outputs: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const secret = new Set([...resource.additionalSecretOutputs, ...resource.secretPaths.map(([key]) => key)]);
  return mapValues(outputs, (value, key) => (secret.has(key) ? new SecretValue(value) : value));
}

function readOutputs(request: RegisterResourceOutputsRequest): Record<string, unknown> {
  const result: Record<string, unknown> = {};
  for (const [key, value] of Object.entries(request.getOutputs()?.toJavaScript() ?? {})) {
    const secretPaths: string[][] = [];
    const plain = decode(value, [], secretPaths);
    result[key] = secretPaths.length > 0 ? new SecretValue(plain) : plain;
  }
  return result;
}

/** What stands for a secret output, as in the Pulumi CLI. */
export const hiddenOutput = "[secret]";

/** A stack output that is safe to show to users. */
export function showOutput(value: unknown): unknown {
  if (value instanceof SecretValue) return hiddenOutput;
  if (value === unknown) return "(known after up)";
  if (Array.isArray(value)) return value.map(showOutput);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, showOutput(item)]));
}
