import { existsSync } from "node:fs";
import { asPartial } from "../../config/runner.ts";
import { defaultsOf } from "../../config/schema/editions.ts";
import { Ssh } from "../../engine/hosts/ssh.ts";
import { kubeconfigFile } from "../../engine/kubernetes/cluster-access.ts";
import type { DesiredObject, KubeObject } from "../../engine/runtime/objects.ts";
import { type Stack, workspace } from "../../engine/stack-file/load-stack.ts";
import {
  besideOthers,
  type Capacity,
  compareCapacity,
  type HostRoom,
  hostRooms,
  type Machine,
  nodeRooms,
  stackRequests,
} from "../../plan/capacity/index.ts";
import { planControlPlane } from "../../plan/control-plane/index.ts";
import { parseQuantity } from "../../plan/objects/index.ts";
import { formatProblem, refuse } from "../../plan/util/index.ts";
import { Interrupted } from "../../system/errors.ts";
import type { Run } from "../stack/run.ts";
import { describeHost } from "../hosts/describe-host.ts";
import { addressOf } from "../hosts/run-operation.ts";
import { asAdvice } from "../../system/advice.ts";
import { openStackCluster, readForGuard } from "../stack/open-cluster.ts";
import type { PlannedRun } from "./deployment.ts";
import { tenantLogin } from "../../config/tenant.ts";
import { tenantLabel } from "../../plan/platform/index.ts";
import { stackNamespaces } from "../records/plan-outline.ts";

/** Where the sizes of the hosts come from. Each source includes those before it. */
type SizeSource = "file" | "nodes" | "ssh";

interface LiveNode {
  readonly metadata: { readonly name: string };
  readonly spec?: { readonly taints?: readonly { readonly key: string }[] };
  readonly status?: { readonly capacity?: Readonly<Record<string, string>> };
}

const optionalParts = ["zipkin", "loki", "victoriaLogs", "grafana"] as const;

/** @throws if the stack can never run on its hosts */
export async function checkCapacity(run: PlannedRun): Promise<void> {
  // Targets may be the way to repair such a stack.
  if (run.options.targets !== undefined) return;
  const compare = await comparerOf(run.stack, run.hosts === undefined ? "nodes" : "ssh");
  reportCapacity(run, compare?.(run.plan.objects));
}

/** For objects that are rendered already. The hosts are only asked for their sizes if those in the stack file are too small. */
export async function refuseOversized(run: Run, objects: readonly DesiredObject[]): Promise<void> {
  const compare = async (source: SizeSource) => (await comparerOf(run.stack, source))?.(objects);
  if (((await compare("file"))?.problems ?? []).length > 0) reportCapacity(run, await compare("ssh"));
}

/** Prints the warnings, without the outlook. @throws with the problems, from edition 4 on */
export function reportCapacity({ stack, log }: Pick<Run, "stack" | "log">, capacity: Capacity | undefined): void {
  const { problems = [], warnings = [], diskWarnings = [], outlook = [] } = capacity ?? {};
  for (const warning of warnings.filter((text) => !outlook.includes(text))) {
    const line = `warning: ${warning}`;
    log(diskWarnings.includes(warning) ? line : asAdvice(line));
  }
  if (defaultsOf(stack.config().edition).fitsHosts) refuse(`the size of stack ${stack.name}`, problems);
  for (const problem of problems) log(`warning: ${formatProblem(problem)}`);
}

/** Compares the objects of the stack file with its hosts; undefined if their sizes are unknown, or they share this machine. */
export async function capacityOf(run: Pick<Run, "stack" | "log">, source: SizeSource): Promise<Capacity | undefined> {
  const compare = await comparerOf(run.stack, source);
  return compare && compareRender(run, compare);
}

type Comparer = (objects: readonly DesiredObject[]) => Capacity;

async function comparerOf(stack: Stack, source: SizeSource): Promise<Comparer | undefined> {
  const config = stack.config();
  const { controlPlane, monitoring, mesh } = config;
  const isOwner = tenantLogin(controlPlane) === undefined;
  const rooms = await readRooms(stack, source);
  if (rooms === undefined) return undefined;
  const optional = optionalParts.filter((part) => monitoring[part].enabled).map((part) => `quorum:monitoring.${part}`);
  return (desired) => {
    const objects = desired.map(({ object }) => object);
    return compareCapacity(stackRequests(objects, mesh, isOwner), rooms, optional);
  };
}

/** The room that each host has for the stack; undefined if that is unknown. */
export async function readRooms(stack: Stack, source: SizeSource): Promise<HostRoom[] | undefined> {
  return tenantLogin(stack.config().controlPlane) === undefined ? ownRooms(stack, source) : tenantRooms(stack);
}

async function ownRooms(stack: Stack, source: SizeSource): Promise<HostRoom[] | undefined> {
  const { controlPlane } = stack.config();
  if (controlPlane.mode !== "kubeadm" || controlPlane.local) return undefined;
  const plan = planControlPlane(controlPlane);
  const nodes = source === "file" ? [] : await readNodes(stack).catch(ignoreFailure);
  const others = plan.hosts.map(({ name }) => name).filter((name) => !nodes.some(([node]) => node === name));
  const measured = source === "ssh" && others.length > 0 ? await measure(stack, others) : [];
  const rooms = hostRooms(controlPlane, plan, new Map([...nodes, ...measured]));
  if (rooms === undefined || nodes.length === 0) return rooms;
  return besideOthers(rooms, await readTenantPods(stack).catch(ignoreFailure));
}

async function readTenantPods(stack: Stack): Promise<KubeObject[]> {
  const { kubectl } = await openStackCluster(stack);
  const names = (await kubectl.list("namespaces", { labels: tenantLabel })).map(({ metadata }) => metadata.name);
  const pods = names.length === 0 ? [] : await kubectl.list("pods");
  return pods.filter(({ metadata }) => names.includes(metadata.namespace ?? ""));
}

/** Undefined for an account that cannot list all pods, such as that of CI. */
function tenantRooms(stack: Stack): Promise<HostRoom[] | undefined> {
  return readForGuard(stack, async (kubectl, config) => {
    const [nodes, pods] = await Promise.all([kubectl.list("nodes"), kubectl.list("pods")]);
    const own = stackNamespaces(config).map(({ name }) => name);
    return besideOthers(
      nodeRooms(nodes),
      pods.filter(({ metadata }) => !own.includes(metadata.namespace ?? "")),
    );
  });
}

async function compareRender(
  { stack, log }: Pick<Run, "stack" | "log">,
  compare: Comparer,
): Promise<Capacity | undefined> {
  const { renderObjects } = await import("../../engine/session/render-program.ts");
  const { deploy } = await import("../../program/deploy.ts");
  // The user's own program is not run, as it may be the caller.
  const session = { config: asPartial(stack.values()), program: () => deploy(), log: () => undefined };
  const rendered = await renderObjects(session).catch((error: unknown) => {
    if (error instanceof Interrupted) throw error;
    log(`warning: the stack is not compared with its hosts, as it cannot be rendered: ${(error as Error).message}`);
  });
  return rendered === undefined ? undefined : compare(rendered);
}

/** A cluster or a host that does not answer is reported by the steps that need it. */
function ignoreFailure(error: unknown): never[] {
  if (error instanceof Interrupted) throw error;
  return [];
}

async function readNodes(stack: Stack): Promise<[string, Machine][]> {
  if (!existsSync(kubeconfigFile(workspace, stack.name))) return [];
  const { kubectl } = await openStackCluster(stack);
  const nodes = await kubectl.list<LiveNode>("nodes", {}, { timeoutSeconds: 10 });
  return nodes.flatMap(({ metadata, spec, status }): [string, Machine][] => {
    const [cpus, memory, disk] = ["cpu", "memory", "ephemeral-storage"].map((name) =>
      parseQuantity(status?.capacity?.[name]),
    );
    if (cpus === undefined || memory === undefined) return [];
    const isUntainted = !(spec?.taints ?? []).some(({ key }) => key === "node-role.kubernetes.io/control-plane");
    return [
      [metadata.name, { cpus, memoryMiB: Math.floor(memory / 2 ** 20), diskGiB: disk && disk / 2 ** 30, isUntainted }],
    ];
  });
}

async function measure(stack: Stack, hosts: readonly string[]): Promise<[string, Machine][]> {
  const { controlPlane } = stack.config({ secrets: "available" });
  if (controlPlane.mode !== "kubeadm") return [];
  using ssh = new Ssh(workspace);
  const sizeOf = async (host: string): Promise<[string, Machine][]> => {
    const { size } = await describeHost(ssh, addressOf(controlPlane, host));
    return size === undefined ? [] : [[host, size]];
  };
  return (await Promise.all(hosts.map((host) => sizeOf(host).catch(ignoreFailure)))).flat();
}
