import * as pulumi from "@pulumi/pulumi";
import {
  type CountedList,
  countOf,
  type DetectedCluster,
  type KubeletConfigz,
  isSelfSigned,
} from "../../plan/monitoring/scrape/index.ts";
import { planConnections } from "../../plan/connections/index.ts";
import { withLayout } from "../../plan/control-plane/balancer/index.ts";
import { list } from "../../plan/util/index.ts";
import { loadConfig, type StackConfig, writtenValue } from "../load-config.ts";
import { readPath, withCluster } from "./cluster-reads.ts";
import { compareRecord } from "./cluster-record.ts";
import type { StackContext } from "../context.ts";
import { readDetected } from "./detected-annotation.ts";
import { knownCluster } from "../known-value.ts";
import { findPrograms, findTargets, monitoredNamespaces, type ReadApiPath } from "./scrape-targets.ts";

/** Number of other nodes whose kubelet is tried if the first does not respond. */
const listedNodes = 10;

/**
 * Compares the cluster with its record. Without one, the stack gets detected properties: the size of the cluster, the CA of
 * its kubelets, and existing metrics components. If one cannot be read, the value from the last `up` is kept. A render sends
 * no requests, and without a record neither does a stack that does not monitor the cluster.
 */
export async function withDetectedCluster(context: StackContext): Promise<StackContext> {
  const { config, access } = context;
  if (config.offline || isKnown(config)) return context;
  if (config.cluster === undefined && (config.platform === "shared" || !config.monitoring.prometheus.enabled))
    return context;
  const cluster = await knownCluster(access);
  if (cluster === undefined) return context;
  const record = config.cluster;
  if (record !== undefined) {
    await withCluster(cluster, (kubectl) => compareRecord((at) => readPath(kubectl, at), record, context));
    return context;
  }
  const read: ReadApiPath = async (at) => withCluster(cluster, (kubectl) => readPath(kubectl, at));
  const detected = await findCluster(read, config);
  const { additions } = config;
  const all: StackConfig = { ...loadConfig(detected), ...(additions && { additions }), images: config.images };
  return { ...context, detected, config: all, connections: planConnections(withLayout(all)) };
}

/** Local hosts need no detection, unless the stack uses ServiceMonitors of other namespaces. */
function isKnown({ controlPlane, monitoring }: StackConfig): boolean {
  return (
    controlPlane.mode === "kubeadm" && controlPlane.local === true && monitoring.prometheus.serviceMonitors.length === 0
  );
}

/** A fact that could not be read. */
interface Failure {
  /** The stack file key that can set it instead. */
  readonly key: string;
  readonly reason: string;
  /** Whether the last `up` found it. */
  readonly kept: boolean;
}

/** The detected value, or the one from the last `up` if it cannot be read. */
type OrLast = <Fact extends keyof DetectedCluster>(
  fact: Fact,
  key: string,
  response: () => Promise<DetectedCluster[Fact]>,
) => Promise<DetectedCluster[Fact] | undefined>;

async function findCluster(read: ReadApiPath, config: StackConfig): Promise<DetectedCluster> {
  const { controlPlane, namespaces } = config;
  const last = readDetected(read, namespaces.monitoring).catch((): Partial<DetectedCluster> => ({}));
  const failures: Failure[] = [];
  const orLast: OrLast = async (fact, key, response) =>
    response().catch(async (error: unknown) => {
      const known = (await last)[fact];
      failures.push({ key, reason: (error as Error).message, kept: known !== undefined });
      return known;
    });
  const [size, scrape = []] = await Promise.all([
    controlPlane.mode === "existing" ? findSize(read, last, orLast) : {},
    orLast("scrape", "quorum:monitoring.prometheus.scrape", async () =>
      findTargets(read, await findPrograms(read), monitoredNamespaces(config), (text) => void pulumi.log.warn(text)),
    ),
  ]);
  warnOf(failures);
  return { ...size, scrape };
}

async function findSize(
  read: ReadApiPath,
  last: Promise<Partial<DetectedCluster>>,
  orLast: OrLast,
): Promise<Omit<DetectedCluster, "scrape">> {
  const nodes = read<CountedList>(`/api/v1/nodes?limit=${listedNodes}`);
  // Never awaited if the stack file sets all values.
  nodes.catch(() => undefined);
  const counted = (listed: CountedList | undefined) => listed && countOf(listed);
  const unlessWritten: OrLast = async (fact, key, response) =>
    writtenValue(key) !== undefined ? undefined : orLast(fact, key, response);
  const [nodeCount, podCount, kubeletsSignThemselves] = await Promise.all([
    unlessWritten("nodes", "quorum:controlPlane.nodes", () => nodes.then(counted)),
    unlessWritten("pods", "quorum:controlPlane.pods", () => read<CountedList>("/api/v1/pods?limit=1").then(counted)),
    unlessWritten("kubeletsSignThemselves", "quorum:monitoring.metricsServer.kubeletInsecureTls", () =>
      nodes.then((listed) => queryKubelets(read, listed, last)),
    ),
  ]);
  return { nodes: nodeCount, pods: podCount, kubeletsSignThemselves };
}

function warnOf(failures: readonly Failure[]): void {
  const lost = failures.filter(({ kept }) => !kept);
  const [first] = [...lost, ...failures];
  if (first === undefined) return;
  const effect =
    lost.length === 0
      ? "the monitoring uses the results of the last `up`"
      : `the monitoring uses defaults; if they do not fit, set ${list(lost.map(({ key }) => key))}`;
  void pulumi.log.warn(`part of the cluster's state is unknown: ${first.reason}; ${effect}`);
}

/**
 * The first kubelet's configuration is used. If it does not respond, the result of the last `up` takes precedence over
 * other nodes: they may be of another type.
 */
async function queryKubelets(
  read: ReadApiPath,
  nodes: CountedList | undefined,
  last: Promise<Partial<DetectedCluster>>,
): Promise<boolean | undefined> {
  const query = async ({ metadata: { name } }: CountedList["items"][number]) => {
    const response = await read<KubeletConfigz>(`/api/v1/nodes/${name}/proxy/configz`);
    if (response === undefined) throw new Error(`node ${name} has no kubelet that returns its configuration`);
    return isSelfSigned(response);
  };
  const [first, ...others] = nodes?.items ?? [];
  return (
    first &&
    query(first).catch(
      async (error: unknown) =>
        (await last).kubeletsSignThemselves ??
        Promise.any(others.map(query)).catch(() => Promise.reject(error as Error)),
    )
  );
}
