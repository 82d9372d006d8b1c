import { randomBytes } from "node:crypto";
import { readProjectFile } from "../../program/project/entry-point.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { probeCluster } from "../../local/tool-clusters.ts";
import { existingPrometheus, type LivePrometheus } from "../../plan/monitoring/existing/index.ts";
import { attempt } from "../../plan/util/index.ts";
import { machinePlatform } from "../../roots/platform.ts";
import { labelOf } from "../project/label-names.ts";
import type { ClusterChoice } from "./cluster-choice.ts";
import { offerPath, parseOffer } from "../../program/cluster/read-offer.ts";
import type { ResourceType } from "../../system/kube-api/resources.ts";

/** Properties of a cluster that determine the settings of services. */
interface ClusterCapabilities {
  /** Platforms of the nodes, such as linux/amd64; empty if unknown. */
  readonly platforms: readonly string[];
  /** Whether it has a Prometheus that can monitor the stack. */
  readonly hasPrometheus: boolean;
}

interface Node {
  readonly status?: {
    readonly nodeInfo?: {
      readonly operatingSystem?: string;
      readonly architecture?: string;
    };
  };
}

/** What a new stack has to know of its cluster. One that the stack creates has this machine as its only node, unless it has servers. */
export async function clusterFacts(
  stack: string,
  cluster: ClusterChoice,
  say: (line: string) => void,
): Promise<ClusterCapabilities & Pick<ClusterChoice, "apart" | "offer">> {
  if (cluster.controlPlane !== undefined)
    return { platforms: cluster.platforms ?? [machinePlatform], hasPrometheus: false };
  const apart = (): string => namespacePrefix(stack, String(readProjectFile(workspace).name), cluster, say);
  if (cluster.login !== undefined) return { platforms: cluster.platforms ?? [], hasPrometheus: false, apart: apart() };
  const [isShared, capabilities, offer] = await Promise.all([
    hasNamespaces(cluster),
    clusterCapabilities(cluster),
    findOffer(cluster),
  ]);
  const needsPrefix =
    isShared || offer !== undefined || ["apps", "monitoring"].some((name) => cluster.taken?.has(name));
  return needsPrefix ? { ...capabilities, offer, apart: apart() } : capabilities;
}

/** The name of the apps' namespace, with which the others begin. Each project has a stack dev, and two projects can have one name. */
export function namespacePrefix(
  stack: string,
  project: string,
  { taken }: ClusterChoice,
  say: (line: string) => void,
): string {
  const wanted = labelOf(project === "quorum" ? stack : `${project}-${stack}`, 52);
  const used = ["", "-monitoring", "-ui", "-registry"].map((role) => wanted + role).find((name) => taken?.has(name));
  if (used === undefined) return wanted;
  const free = `${labelOf(wanted, 45)}-${randomBytes(3).toString("hex")}`;
  say(`the namespace ${used} is taken, so stack ${stack} gets ${free}; to change that, edit quorum:namespaces`);
  return free;
}

/** What the owner of a context's cluster runs for tenants; undefined also if it does not respond. */
export async function findOffer(cluster: ClusterChoice): Promise<ClusterChoice["offer"]> {
  const output = await probeCluster(cluster, (kubectl) => kubectl.read(offerPath));
  return attempt(() => parseOffer(output ?? ""));
}

/** Reads the cluster's nodes. If it does not respond, or does not allow it, nothing is assumed. */
async function clusterCapabilities(cluster: ClusterChoice): Promise<ClusterCapabilities> {
  const [nodes, prometheuses] = await Promise.all([
    itemsOf<Node>(cluster, "nodes"),
    itemsOf<LivePrometheus>(cluster, "prometheuses.monitoring.coreos.com"),
  ]);
  const platforms = nodes.flatMap(({ status }) => {
    const { operatingSystem: os, architecture } = status?.nodeInfo ?? {};
    return os === undefined || architecture === undefined ? [] : [`${os}/${architecture}`];
  });
  return {
    platforms: [...new Set(platforms)],
    // `inspect` reports any problems of an existing Prometheus.
    hasPrometheus: attempt(() => existingPrometheus(prometheuses, () => undefined)) !== undefined,
  };
}

/** Whether the cluster already has namespaces with the stack's default names. If it does not respond, `preview` reports it. */
async function hasNamespaces(cluster: ClusterChoice): Promise<boolean> {
  const found = await probeCluster(cluster, (kubectl) =>
    Promise.all(["apps", "monitoring"].map((name) => kubectl.find("namespaces", { name }))),
  );
  return found?.some((namespace) => namespace !== undefined) === true;
}

/** All objects of a type; none if they cannot be read. */
export async function itemsOf<Item>(cluster: ClusterChoice, type: ResourceType): Promise<readonly Item[]> {
  return (await probeCluster(cluster, (kubectl) => kubectl.list<Item>(type))) ?? [];
}
