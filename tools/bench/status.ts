import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { Kubectl } from "../../src/engine/kubernetes/kubectl.ts";
import { podSpecOf, statusOf } from "../../src/engine/kubernetes/live-fields.ts";
import { getMany } from "../../src/engine/kubernetes/read-objects.ts";
import { loadStack } from "../../src/engine/stack-file/load-stack.ts";
import { toolPath } from "../../src/local/tools.ts";
import { repeatDuring } from "../../src/system/concurrency.ts";
import { benchDir } from "./bench-paths.ts";
import { benchStack, clusterNamespaces, generateServices } from "./generated-services.ts";
import { refuseWithoutCluster } from "./local-cluster-times.ts";
import { type BenchOptions, type MeasuredCommand, measureInTurn, quorum, runCommand } from "./measure.ts";
import { kubeconfig } from "./monitoring-cluster.ts";
import type { Row } from "./table.ts";

const [namespace] = clusterNamespaces;
const directory = join(benchDir, "status");
const peer = "kubectl get deploy,pods";
/** No scheduler takes these pods, so that a hundred of them need no room on the host. */
const deployment = { replicas: 1, pod: { schedulerName: "nobody" } };

/** The head of the table of `status`, which is printed together with its rows. */
export const statusTable = /^ +name +ready +restarts +age +state$/m;

/** `status` of 1, 10 and 100 healthy services on the local cluster, until its table and until its end, next to `kubectl get deploy,pods`. */
export async function benchStatus({ rounds = 9, log }: BenchOptions): Promise<Row[]> {
  refuseWithoutCluster();
  // An earlier run's cluster record may be of another cluster.
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  const { contexts } = parse(readFileSync(kubeconfig, "utf8")) as { contexts: { name: string }[] };
  const cluster = { kubeconfig, context: contexts[0]?.name ?? "" };
  const path = await toolPath("kubectl");
  const kubectl = new Kubectl({ path, access: cluster });
  const file = join(directory, "Pulumi.bench.yaml");
  const stack = ["--stack", "bench", "--config-file", file];
  const rows: Row[] = [];
  try {
    for (const size of [1, 10, 100]) {
      const services = size === 1 ? "1 service" : `${size} services`;
      log(`${services}: deploying`);
      // The local cluster only admits pods with images of its own registry.
      const text = benchStack(generateServices(size), cluster, deployment);
      writeFileSync(file, text.replace("registry.example.com", loadStack("dev").images.registry));
      const deploy = () => runCommand(quorum("up", ...stack, "--engine", "direct", "--timeout", "600"));
      await repeatDuring(deploy, () => markReady(kubectl), 2000);
      const commands = new Map<string, MeasuredCommand>([
        ["quorum, until its table", { ...quorum("status", ...stack), until: statusTable }],
        ["quorum", quorum("status", ...stack)],
        [peer, { file: path, args: ["--kubeconfig", kubeconfig, "get", "deploy,pods", "-n", namespace] }],
      ]);
      await measureInTurn(commands, 1);
      const results = await measureInTurn(commands, rounds);
      for (const [name, taken] of results) {
        const multiple = taken.seconds / (results.get(peer)?.seconds ?? NaN);
        const remark = name === peer ? "" : `${multiple.toFixed(1)} × kubectl`;
        rows.push({ measurement: `status of ${services}: ${name}`, ...taken, remark });
      }
    }
  } finally {
    await runCommand(quorum("down", ...stack, "--engine", "direct", "--yes"));
  }
  return rows;
}

/** Gives new pods the status that a kubelet would. */
async function markReady(kubectl: Kubectl): Promise<void> {
  const pending = (await getMany(kubectl, "pods", namespace)).filter((pod) => statusOf(pod).phase === "Pending");
  const now = new Date().toISOString();
  const items = pending.map((pod) => ({
    ...pod,
    status: {
      ...statusOf(pod),
      phase: "Running",
      startTime: now,
      conditions: ["PodReadyToStartContainers", "Initialized", "ContainersReady", "Ready"].map((type) => ({
        type,
        status: "True",
        lastTransitionTime: now,
      })),
      containerStatuses: podSpecOf(pod).containers.map(({ name, image }) => ({
        ...{ name, image, imageID: image, ready: true, started: true, restartCount: 0 },
        state: { running: { startedAt: now } },
      })),
    },
  }));
  await Promise.all(
    items.map(({ metadata, status }) => kubectl.patch("pods", metadata, { status }, { subresource: "status" })),
  );
}
