import { isDeepStrictEqual } from "node:util";
import type { Provider } from "@pulumi/pulumi/provider/provider.js";
import server from "@pulumi/pulumi/provider/server.js";
import { decode } from "../../../../src/engine/runtime/registration.ts";
import { runProcess } from "../../../../src/system/process.ts";

/**
 * Replaces Pulumi's Kubernetes provider if a machine has none: it applies objects with kubectl, with the real provider's field
 * manager, and waits for nothing. The test verifies the engine's part: what is created, changed, kept and deleted, and when.
 */
interface KubeObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
}

type Properties = Record<string, unknown>;

async function kubectl(args: readonly string[], input = ""): Promise<string> {
  // As a flag, a missing file is an error; as a variable, kubectl would ask its default address instead.
  const target = ["--kubeconfig", process.env["KUBECONFIG"] ?? ""];
  const ended = await runProcess(process.env["KUBECTL"] ?? "kubectl", [...target, ...args], { input });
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
  const flags = ["--server-side", "--force-conflicts", "--field-manager=pulumi-kubernetes", "--validate=false"];
  await kubectl(["apply", ...flags, "--filename", "-"], JSON.stringify(object));
  return { id: idOf(object), outs: properties };
}

const provider: Provider = {
  version: "4.34.2",
  diff: (_id, _urn, olds: Properties, news: Properties) =>
    Promise.resolve({ changes: !isDeepStrictEqual(plain(olds), plain(news)) }),
  create: (_urn, inputs: Properties) => apply(inputs),
  update: (_id, _urn, _olds, news: Properties) => apply(news),
  read: async (id, _urn, props: Properties) => {
    const found = await kubectl(["get", ...which(plain(props)), "--ignore-not-found", "--output", "name"]);
    return found === "" ? { id: "" } : { id, props };
  },
  delete: async (_id, _urn, props: Properties) => {
    await kubectl(["delete", ...which(plain(props)), "--ignore-not-found", "--wait=false"]);
  },
};

await server.main(provider, process.argv.slice(2));
