import { runtime } from "@pulumi/pulumi";
import resourceProto, {
  type RegisterResourceRequest,
  type RegisterResourceResponse,
} from "@pulumi/pulumi/proto/resource_pb.js";
import structProto from "google-protobuf/google/protobuf/struct_pb.js";
import { type Registration, SecretValue, unknown } from "./registration.ts";

export function readRegistration(request: RegisterResourceRequest, urn: string): Registration {
  const secretPaths: string[][] = [];
  const object = request.getObject();
  const read = object?.toJavaScript() ?? {};
  // Most responses return the same message to the SDK, which decodes it again.
  if (object !== undefined) object.toJavaScript = () => read;
  const inputs = decode(read, [], secretPaths);
  return {
    urn,
    type: request.getType(),
    name: request.getName(),
    parent: request.getParent() === "" ? undefined : request.getParent(),
    custom: request.getCustom(),
    inputs: inputs as Record<string, unknown>,
    secretPaths,
    dependencies: request.getDependenciesList(),
    provider: request.getProvider(),
    protect: request.getProtect() ?? false,
    retainOnDelete: request.getRetainondelete() ?? false,
    ignoreChanges: request.getIgnorechangesList(),
    aliases: request
      .getAliasesList()
      .map((alias) => alias.getUrn() || alias.getSpec()?.getName() || alias.getSpec()?.getType() || ""),
    additionalSecretOutputs: request.getAdditionalsecretoutputsList(),
    version: request.getVersion(),
  };
}

export function createResponse(urn: string): RegisterResourceResponse {
  const response = new resourceProto.RegisterResourceResponse();
  response.setUrn(urn);
  // The SDK puts each response into a debug message that no one receives, and the default would write out all of its outputs.
  response.toString = () => urn;
  return response;
}

/** Decodes the wire format's envelopes into plain values, and records the paths of secrets. */
export function decode(value: unknown, path: string[], secretPaths: string[][]): unknown {
  if (value === runtime.unknownValue) return unknown;
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map((item, index) => decode(item, [...path, String(index)], secretPaths));
  const map = value as Record<string, unknown>;
  const signature = map[runtime.specialSigKey];
  if (signature === runtime.specialSecretSig) {
    secretPaths.push(path);
    return decode(map["value"], path, []);
  }
  if (signature === runtime.specialResourceSig) return decode(map["id"] ?? map["urn"], path, secretPaths);
  // An asset or an archive: only resources that the direct engine does not handle accept one.
  if (signature !== undefined) return unknown;
  const result: Record<string, unknown> = {};
  for (const key of Object.keys(map)) result[key] = decode(map[key], [...path, key], secretPaths);
  return result;
}

/** The reverse of decode, for outputs. */
export function encode(outputs: Readonly<Record<string, unknown>>): structProto.Struct {
  return structProto.Struct.fromJavaScript(encodeValue(outputs) as Record<string, structProto.JavaScriptValue>);
}

function encodeValue(value: unknown): unknown {
  if (value === unknown) return runtime.unknownValue;
  if (value === undefined) return null;
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof SecretValue) {
    return { [runtime.specialSigKey]: runtime.specialSecretSig, value: encodeValue(value.value) };
  }
  if (Array.isArray(value)) return value.map(encodeValue);
  const entries = Object.entries(value).filter(([, item]) => item !== undefined);
  return Object.fromEntries(entries.map(([key, item]) => [key, encodeValue(item)]));
}
