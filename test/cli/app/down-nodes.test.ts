import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readStatus } from "../../../src/cli/app/app-status.ts";
import { PodLogs } from "../../../src/operations/pods/pod-logs.ts";
import type { Outline, OutlinedMember } from "../../../src/operations/records/outline.ts";
import { Kubectl } from "../../../src/engine/kubernetes/kubectl.ts";
import { type ApiHandler, forbidden, ok, readFrom, refuse } from "../../support/fake-api/requests.ts";
import { listenApi } from "../../support/fake-api/server.ts";
import { object } from "../../support/engine-objects.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

const web = { name: "web", kind: "service", namespace: "apps" } as OutlinedMember;
const labels = { app: "web" };
const since = new Date(Date.now() - 3 * 3_600_000).toISOString();

async function client(handler: ApiHandler): Promise<Kubectl> {
  const kubeconfig = join(temporaryDirectory(), "kubeconfig");
  const clusters = [{ name: "test", cluster: { server: await listenApi(handler) } }];
  writeFileSync(kubeconfig, JSON.stringify({ clusters, contexts: [{ name: "test", context: { cluster: "test" } }] }));
  return new Kubectl({ path: "kubectl", access: { kubeconfig, context: "test" } });
}

const podOn = (nodeName: string, isReady: boolean) =>
  object("Pod", `web-${nodeName}`, {
    namespace: "apps",
    metadata: { labels },
    spec: { nodeName, containers: [{ name: "web" }] },
    status: {
      phase: "Running",
      conditions: [
        { type: "ContainersReady", status: "True" },
        { type: "Ready", status: isReady ? "True" : "False" },
      ],
      containerStatuses: [
        { name: "web", containerID: nodeName, ready: true, state: { running: { startedAt: since } } },
      ],
    },
  });

/** The status of a service whose only pod is on a node that never answers. */
async function statusWith({ isMarked = true, readsNodes = true }) {
  const ready = isMarked ? 0 : 1;
  const deployment = object("Deployment", "web", {
    apiVersion: "apps/v1",
    namespace: "apps",
    metadata: { labels, generation: 1 },
    spec: { replicas: 1, selector: { matchLabels: labels }, template: { metadata: { labels } } },
    status: { observedGeneration: 1, replicas: 1, updatedReplicas: 1, readyReplicas: ready, availableReplicas: ready },
  });
  const conditions = [{ type: "Ready", status: isMarked ? "Unknown" : "True", lastTransitionTime: since }];
  const objects = [object("Node", "b", { status: { conditions } }), deployment, podOn("b", !isMarked)];
  let hasAsked = false;
  const kubectl = await client((request) => {
    if (request.resource === "nodes" && !readsNodes) return forbidden(request);
    if (request.name !== "web-b" || request.subresource === undefined) return readFrom(objects, request);
    hasAsked = true;
    return new Promise(() => undefined);
  });
  const outline = { members: [web], hasOwnHosts: true } as unknown as Outline;
  const settings = { kubectl, stack: "dev", outline, isNamed: false, checksAll: true, nodeSeconds: 1 };
  const { checkPods } = await readStatus([web], settings);
  return { ...(await checkPods()), hasAsked };
}

test("right after a host has failed, status stops waiting for it, and names it", async () => {
  expect(await statusWith({ isMarked: false })).toMatchObject({
    workloads: [{ state: "ready" }],
    nodeWarnings: ["node b does not answer, so its pods may be down; check that host and its kubelet"],
  });
});

test.each([
  [true, "stopped reporting 3 h ago"],
  [false, "is not ready"],
])("once Kubernetes has noticed, status does not ask that node (may read nodes: %s)", async (readsNodes, state) => {
  expect(await statusWith({ readsNodes })).toMatchObject({
    workloads: [{ state: "node down", problems: [`web has a pod on node b, which ${state}`] }],
    hasAsked: false,
  });
});

test("logs prints the lines of the other nodes", async () => {
  const noRoute = 'Get "https://192.0.2.12:10250/containerLogs": dial tcp 192.0.2.12:10250: connect: no route to host';
  const kubectl = await client(({ name }) => (name === "web-a" ? ok(`${since} listening\n`) : refuse("", noRoute)));
  const lines: string[] = [];
  const warn = (line: string) => void lines.push(line);
  using logs = new PodLogs({ kubectl, print: ({ text }) => warn(text), warn, showsUnmasked: true });
  await logs.printPresent([{ ...web, workloads: [], pods: [podOn("a", true), podOn("b", false)] }], 10);
  expect(lines).toEqual(["the log of web-b is missing, as no answer came from node b", "listening"]);
});
