import { isDeepStrictEqual } from "node:util";
import { runtime } from "@pulumi/pulumi";
import type { DiffResult, Provider } from "@pulumi/pulumi/provider/provider.js";
import server from "@pulumi/pulumi/provider/server.js";
import { binaryPath } from "../../../../src/local/toolchain/programs.ts";
import { isMapping, mapValues, valueAt } from "../../../../src/plan/util/index.ts";
import { runProcess } from "../../../../src/system/process.ts";
import { decode } from "../../../../src/engine/runtime/wire-format.ts";
import { managersOf, transferFields } from "../../../../src/engine/inventory/adopt.ts";
import type { KubeObject } from "../../../../src/engine/runtime/objects.ts";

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

async function apply(properties: Properties): Promise<{ id: string; outs: Properties }> {
  const object = plain(properties);
  const flags = ["--server-side", "--force-conflicts", `--field-manager=${manager}`, "--validate=false"];
  await kubectl(["apply", ...flags, "--filename", "-"], JSON.stringify(object));
  return { id: idOf(object), outs: properties };
}

/** The fields that replace an object, from the provider's `pkg/provider/diff.go`, for the kinds that quorum creates. */
const immutableFields: Readonly<Record<string, readonly string[]>> = {
  ClusterRoleBinding: ["roleRef"],
  DaemonSet: ["spec.selector"],
  Deployment: ["spec.selector"],
  Job: ["spec.completions", "spec.parallelism", "spec.selector", "spec.template"],
  PersistentVolumeClaim: ["spec.accessModes", "spec.selector", "spec.storageClassName", "spec.volumeName"],
  ResourceQuota: ["spec.scopes"],
  RoleBinding: ["roleRef"],
  Secret: ["type"],
  Service: ["spec.clusterIP"],
  StatefulSet: [
    "spec.podManagementPolicy",
    "spec.revisionHistoryLimit",
    "spec.selector",
    "spec.serviceName",
    "spec.volumeClaimTemplates",
  ],
  StorageClass: ["parameters", "provisioner"],
};

function diff(before: KubeObject, after: KubeObject): DiffResult {
  const differs = (field: string) =>
    !isDeepStrictEqual(valueAt(before, field.split(".")), valueAt(after, field.split(".")));
  const replaces = ["metadata.name", "metadata.namespace", ...(immutableFields[after.kind] ?? [])].filter(differs);
  return { changes: !isDeepStrictEqual(before, after), replaces, deleteBeforeReplace: idOf(before) === idOf(after) };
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

const provider: Provider = {
  version: "4.34.2",
  diff: (_id, _urn, olds: Properties, news: Properties) => Promise.resolve(diff(plain(olds), plain(news))),
  create: async (_urn, inputs: Properties) => {
    if (process.env["PULUMI_K8S_UPSERT_EXISTING_OBJECTS"] !== "true" && (await readLive(inputs)) !== undefined)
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
