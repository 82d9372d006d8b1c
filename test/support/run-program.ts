import type { KubeObject } from "../../src/engine/runtime/objects.ts";
import { collectObjects } from "../../src/engine/runtime/collect-objects.ts";
import { vi } from "vitest";
import { record, type Recording, type RecordOptions } from "./recorder.ts";
import type { Sections } from "./stack-sections.ts";

let runs = 0;
const meshKinds = [
  ...["DestinationRule", "ServiceEntry", "Sidecar", "VirtualService"],
  ...["AuthorizationPolicy", "PeerAuthentication", "HTTPRoute"],
];
const node = { metadata: { name: "a" }, status: { runtimeHandlers: [{ features: { userNamespaces: true } }] } };
const forNamespacesWith = (key: string) => ({ namespaceSelector: { matchExpressions: [{ key, operator: "Exists" }] } });
// Modules cached by an earlier test file would query a cluster.
vi.resetModules();
// There is no cluster to query about a canary: as in a first `up`, there are no routes yet.
vi.doMock("../../src/program/cluster/cluster-reads.ts", () => ({
  withCluster: (_cluster: unknown, use: (kubectl: object) => unknown) => use({ path: "kubectl", args: [] }),
  readObject: () => Promise.resolve(undefined),
  // Any mesh that a stack uses exists, in any revision.
  readKinds: () => Promise.resolve([...meshKinds]),
  readAll: (_kubectl: object, kinds: string) =>
    Promise.resolve([
      kinds === "nodes" ? node : { webhooks: ["istio-injection", "istio.io/rev"].map(forNamespacesWith) },
    ]),
}));

/** Runs the program with these sections, by default as stack dev. Only index.ts is reloaded each time. */
export async function runProgram(sections: Sections, options: Omit<RecordOptions, "config"> = {}): Promise<Recording> {
  const program = `../../index.ts?run=${++runs}`;
  return record(() => import(/* @vite-ignore */ program), { stack: "dev", ...options, config: sections });
}

/** The same without index.ts, for thousands of runs: each loaded copy of that module keeps its resources in memory. */
export async function runDeploy(sections: Sections, stack = "dev"): Promise<Recording> {
  const { deploy } = await import("../../src/program/deploy.ts");
  return record(() => deploy(), { stack, config: sections });
}

/** The objects that it creates, as kubectl would get them. */
export function objectsOf({ resources }: Recording, stack = "dev"): KubeObject[] {
  return collectObjects(resources, stack).map(({ object }) => object);
}
