import { runtime } from "@pulumi/pulumi";
import resourceProto from "@pulumi/pulumi/proto/resource_pb.js";
import type { RegisterResourceOutputsRequest, RegisterResourceRequest } from "@pulumi/pulumi/proto/resource_pb.js";
import { type ClusterRecordFile, withRecord } from "../../src/config/record-file.ts";
import { type ValuePath, withEncrypted } from "../../src/config/encrypted.ts";
import { withRunner } from "../../src/config/runner.ts";
import { createUrn, type Registration } from "../../src/engine/runtime/registration.ts";
import { createResponse, decode, encode, readRegistration } from "../../src/engine/runtime/wire-format.ts";
import "./untraced-promises.ts";

export interface RecordOptions {
  /** In a preview the monitor returns neither IDs nor computed outputs. @default false */
  readonly preview?: boolean;
  readonly stack?: string;
  /** Sections of the configuration, as in `quorum:<section>`. */
  readonly config?: Readonly<Record<string, unknown>>;
  /** Sections that contain a secret. */
  readonly secretSections?: readonly string[];
  /** The paths of encrypted values in them. @default unknown, as under the Pulumi CLI */
  readonly encrypted?: readonly ValuePath[] | undefined;
  /** The cluster record and its file. @default the cluster is queried, and nothing is written */
  readonly cluster?: { readonly record?: ClusterRecordFile | undefined; readonly file: string };
  /** Computed outputs of a resource, when it is not a preview. */
  readonly computed?: (resource: Registration) => Readonly<Record<string, unknown>>;
}

/** Everything that a program registered, in order. */
export class Recording {
  readonly resources: readonly Registration[];
  readonly outputs: Readonly<Record<string, unknown>>;
  /** Outputs that are secret. */
  readonly secretOutputs: readonly string[];

  constructor(resources: readonly Registration[], outputs: Record<string, unknown>, secretOutputs: readonly string[]) {
    this.resources = resources;
    this.outputs = outputs;
    this.secretOutputs = secretOutputs;
  }

  /** The only resource with this name whose type ends with `typeEnd`. */
  get(name: string, typeEnd = ""): Registration {
    const found = this.resources.filter((resource) => resource.name === name && resource.type.endsWith(typeEnd));
    const [only] = found;
    if (only === undefined || found.length > 1) {
      throw new Error(`${found.length} resources are called ${name}; there are ${this.names().join(", ")}`);
    }
    return only;
  }

  ofType(typeEnd: string): Registration[] {
    return this.resources.filter((resource) => resource.type.endsWith(typeEnd));
  }

  names(): string[] {
    return this.resources.map((resource) => `${resource.type}::${resource.name}`);
  }
}

const features = resourceProto.ResourceMonitorFeature;

/** Runs a program with a resource monitor that records complete requests, rejects duplicate URNs, and creates nothing. */
export async function record(program: () => unknown, options: RecordOptions = {}): Promise<Recording> {
  const { preview = false, stack = "test" } = options;
  const project = "quorum";
  const resources = new Map<string, Registration>();
  const outputs: Record<string, unknown> = {};
  const secretPaths: string[][] = [];
  let failure: Error | undefined;

  const answer = (request: RegisterResourceRequest) => {
    const urn = createUrn(stack, project, request.getParent(), request.getType(), request.getName());
    if (resources.has(urn)) throw new Error(`two resources have the URN ${urn}`);
    const resource = readRegistration(request, urn);
    resources.set(urn, resource);
    const response = createResponse(urn);
    if (!preview && resource.custom) response.setId(`id-${resource.name}`);
    const computed = preview ? {} : (options.computed?.(resource) ?? computedOutputs(resource));
    // Encoding is a tenth of a run, and most outputs are the inputs.
    const isEcho = Object.keys(computed).length === 0 && resource.secretPaths.length === 0;
    response.setObject(isEcho ? request.getObject() : encode({ ...resource.inputs, ...computed }));
    return response;
  };
  const monitor = {
    registerResource(request: RegisterResourceRequest, callback: (error: Error | null, response?: unknown) => void) {
      try {
        callback(null, answer(request));
      } catch (error) {
        failure ??= error as Error;
        callback(error as Error);
      }
    },
    registerResourceOutputs(
      request: RegisterResourceOutputsRequest,
      callback: (error: null, response: object) => void,
    ) {
      if (resources.get(request.getUrn())?.type === "pulumi:pulumi:Stack") {
        const values = request.getOutputs()?.toJavaScript() ?? {};
        for (const [key, value] of Object.entries(values)) outputs[key] = decode(value, [key], secretPaths);
      }
      callback(null, {});
    },
    getDeploymentInfo(_request: unknown, callback: (error: null, response: unknown) => void) {
      const info = new resourceProto.DeploymentInfo();
      info.setSupportedfeaturesList([
        features.RESOURCE_MONITOR_FEATURE_SECRETS,
        features.RESOURCE_MONITOR_FEATURE_RESOURCE_REFERENCES,
        features.RESOURCE_MONITOR_FEATURE_ALIAS_SPECS,
      ]);
      callback(null, info);
    },
    signalAndWaitForShutdown(_request: unknown, callback: (error: null, response: object) => void) {
      callback(null, {});
    },
  };
  runtime.setMockOptions(monitor, project, stack, preview, "organization");
  const sections = Object.entries(options.config ?? {});
  const values = Object.fromEntries(sections.map(([name, value]) => [`${project}:${name}`, JSON.stringify(value)]));
  const encrypted = (options.encrypted ?? []).map(([section = "", ...path]) => [`${project}:${section}`, ...path]);
  const { cluster } = options;
  const all = withEncrypted(values, encrypted);
  runtime.setAllConfig(
    // The sections are used unchanged, regardless of what this machine has.
    withRunner("direct", cluster === undefined ? all : withRecord(all, cluster.file, cluster.record)),
    (options.secretSections ?? []).map((name) => `${project}:${name}`),
  );
  // The SDK reads the stack at each of thousands of resources and promises, and vitest would map every frame to its source.
  const { stackTraceLimit, prepareStackTrace } = Error as { stackTraceLimit: number; prepareStackTrace?: unknown };
  Object.assign(Error, { stackTraceLimit: 1, prepareStackTrace: String });
  // An error that escapes the program would surface again wherever the SDK waits for the stack.
  try {
    await runtime.runInPulumiStack(async () => {
      try {
        return await program();
      } catch (error) {
        failure ??= error as Error;
        return {};
      }
    });
    await runtime.disconnect();
  } finally {
    Object.assign(Error, { stackTraceLimit, prepareStackTrace });
  }
  if (failure !== undefined) throw failure;
  return new Recording([...resources.values()], outputs, [...new Set(secretPaths.map(([key]) => key ?? ""))]);
}

/** What the real providers would add. */
function computedOutputs(resource: Registration): Record<string, unknown> {
  if (resource.type === "docker:index/image:Image") {
    const repository = String(resource.inputs["imageName"]).replace(/:[^:/]*$/, "");
    return { repoDigest: `${repository}@sha256:${"a".repeat(64)}` };
  }
  if (resource.type === "command:remote:Command") return { stdout: `output of ${resource.name}`, stderr: "" };
  return {};
}
