import { runtime } from "@pulumi/pulumi";
import type { Provider } from "@pulumi/pulumi/provider/provider.js";
import messages from "@pulumi/pulumi/proto/provider_pb.js";
import server from "@pulumi/pulumi/provider/server.js";
import { binaryPath } from "../../../../src/local/toolchain/programs.ts";
import { isMapping, mapValues, present, withoutKeys } from "../../../../src/plan/util/index.ts";
import { runProcess } from "../../../../src/system/process.ts";
import { decode } from "../../../../src/engine/runtime/wire-format.ts";
import { transferFields } from "../../../../src/engine/inventory/adopt.ts";
import { specOf } from "../../../../src/engine/kubernetes/live-fields.ts";
import { managersOf } from "../../../../src/engine/kubernetes/managed-fields.ts";
import type { KubeObject } from "../../../../src/engine/runtime/objects.ts";
import { diff } from "./kubernetes-diff.ts";

/**
 * Stands in for the releases of Pulumi's Kubernetes provider that are newer than its Go module. It applies objects with kubectl to the
 * current context of the run's `KUBECONFIG`, and waits for no rollout. As those releases do, it refuses to create an object that exists, and
 * replaces an object if an immutable field changes.
 */
type Properties = Record<string, unknown>;

const manager = "pulumi-kubernetes";

async function kubectl(args: readonly string[], input = ""): Promise<string> {
  // As a flag, a missing file is an error; as a variable, kubectl would ask its default address instead.
  const target = ["--kubeconfig", process.env["KUBECONFIG"] ?? ""];
  const ended = await runProcess(binaryPath("kubernetes", "kubectl"), [...target, ...args], { input });
  if (ended.code !== 0) throw new Error(ended.stderr.trim());
  return ended.stdout;
}

const plain = (properties: Properties) => decode(properties, [], []) as KubeObject;
const idOf = ({ metadata: { namespace, name } }: KubeObject) =>
  namespace === undefined ? name : `${namespace}/${name}`;

function which({ apiVersion, kind, metadata: { namespace, name } }: KubeObject): string[] {
  const [group = "", version = ""] = apiVersion.includes("/") ? apiVersion.split("/") : ["", apiVersion];
  const resource = group === "" ? kind : `${kind}.${version}.${group}`;
  return [resource, name, ...(namespace === undefined ? [] : ["--namespace", namespace])];
}

/** With `STAND_IN_WAITS`, it waits as the real provider does, which is when a killed run leaves objects that its state lacks. */
async function awaitReady(object: KubeObject): Promise<void> {
  if (process.env["STAND_IN_WAITS"] !== "1") return;
  const target = [...which(object), "--timeout=120s"];
  if (object.kind === "Deployment") await kubectl(["rollout", "status", ...target]);
  if (object.kind === "Job" && specOf(object).suspend !== true)
    await kubectl(["wait", ...target, "--for=condition=Complete"]);
}

async function apply(properties: Properties): Promise<{ id: string; outs: Properties }> {
  const object = plain(properties);
  const flags = ["--server-side", "--force-conflicts", `--field-manager=${manager}`, "--validate=false"];
  const applied = await kubectl(["apply", ...flags, "--filename", "-", "--output", "json"], JSON.stringify(object));
  await awaitReady(object);
  const { generation, resourceVersion } = (JSON.parse(applied) as KubeObject).metadata;
  const { metadata } = properties;
  const isPlain = isMapping(metadata) && !(runtime.specialSigKey in metadata);
  return {
    id: idOf(object),
    outs: { ...properties, ...(isPlain && { metadata: { ...metadata, ...present({ generation, resourceVersion }) } }) },
  };
}

async function readLive(properties: Properties): Promise<unknown> {
  const found = await kubectl([
    "get",
    ...which(plain(properties)),
    "--ignore-not-found",
    "--show-managed-fields",
    "--output",
    "json",
  ]);
  return found === "" ? undefined : JSON.parse(found);
}

/** Before an update, the provider takes the fields of its client-side apply, to which quorum gives those of the direct engine. */
async function takeOverFields(properties: Properties): Promise<void> {
  const live = (await readLive(properties)) as KubeObject | undefined;
  if (!live || !managersOf(live).some((entry) => entry.manager === manager && entry.operation === "Update")) return;
  const patch = { metadata: { managedFields: managersOf(transferFields(live, manager, [])) } };
  await kubectl(["patch", ...which(plain(properties)), "--type=merge", "--patch", JSON.stringify(patch)]);
}

/** The live values of the fields that were applied. Secrets, and fields that the API server omits, keep their applied values. */
function refreshed(applied: unknown, live: unknown): unknown {
  if (Array.isArray(applied) && Array.isArray(live)) return live.map((item, index) => refreshed(applied[index], item));
  if (!isMapping(applied)) return live ?? applied;
  if (runtime.specialSigKey in applied || !isMapping(live)) return applied;
  return mapValues(applied, (value, key) => refreshed(value, live[key]));
}

let upserts = process.env["PULUMI_K8S_UPSERT_EXISTING_OBJECTS"] === "true";
// The SDK's server gives a provider no configuration.
const { ConfigureRequest } = messages;
const deserialize = ConfigureRequest.deserializeBinary.bind(ConfigureRequest);
ConfigureRequest.deserializeBinary = (bytes) => {
  const request = deserialize(bytes);
  upserts ||= request.getVariablesMap().get("kubernetes:config:upsertExistingObjects") === "true";
  return request;
};

const asApplied = ({ metadata, ...object }: KubeObject): KubeObject =>
  ({ ...object, metadata: withoutKeys(metadata, "generation", "resourceVersion") }) as KubeObject;

const provider: Provider = {
  version: "4.34.2",
  diff: (_id, _urn, olds: Properties, news: Properties) => Promise.resolve(diff(asApplied(plain(olds)), plain(news))),
  create: async (_urn, inputs: Properties) => {
    if (!upserts && (await readLive(inputs)) !== undefined)
      throw new Error(`${plain(inputs).kind} "${idOf(plain(inputs))}" already exists`);
    return apply(inputs);
  },
  update: async (_id, _urn, _olds, news: Properties) => {
    await takeOverFields(news);
    return apply(news);
  },
  read: async (id, _urn, props: Properties) => {
    const live = await readLive(props);
    return live === undefined ? { id: "" } : { id, props: refreshed(props, live) };
  },
  delete: async (_id, _urn, props: Properties) => {
    await kubectl(["delete", ...which(plain(props)), "--ignore-not-found"]);
  },
};

await server.main(provider, process.argv.slice(2));
