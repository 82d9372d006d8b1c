import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { connect } from "node:tls";
import type { QueryResult } from "../../plan/control-plane/operations/index.ts";
import type { EtcdResponse, ExistingCluster } from "../../plan/control-plane/index.ts";
import { parseJson } from "../../plan/util/index.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { lastLines } from "../../system/process.ts";
import { statusOf, templateOf, trueCondition } from "../../engine/kubernetes/live-fields.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";

/** Timeout of each request: errors are reported, and nothing waits for them. */
const querySeconds = 5;
/** kubeadm's port for etcd's metrics; on loopback unless the cluster's operator has exposed it. */
const etcdMetricsPort = 2381;
/** Maximum number of nodes whose kubelet certificates are checked, with one request each. */
const maxNodes = 20;

interface Kubeconfig {
  readonly clusters?: readonly { readonly cluster: { readonly server: string } }[];
  readonly users?: readonly {
    readonly user: { readonly "client-certificate-data"?: string; readonly "client-certificate"?: string };
  }[];
}

/** Reads the state of a cluster, as far as the kubeconfig's permissions allow. Changes nothing. */
export async function queryExistingCluster(kubectl: Kubectl): Promise<ExistingCluster> {
  const query = (path: string) => kubectl.read(path, { timeoutSeconds: querySeconds });
  const list: List = async (path) =>
    (parseJson(await query(path), "the API server's response") as { items: KubeObject[] }).items;
  const version = await attemptQuery(async () => {
    const { gitVersion } = parseJson(await query("/version"), "the cluster's version") as {
      gitVersion: string;
    };
    return gitVersion.replace(/^v/, "");
  });
  if ("reason" in version) {
    const none = { reason: version.reason };
    return { version, nodes: none, etcd: none, failing: none, certificates: [], backups: none, images: none };
  }
  const listed = attemptQuery(async () => (await list("/api/v1/nodes")).map(nodeOf));
  const [nodes, kubelets, etcd, failing, backups, images, own] = await Promise.all([
    listed,
    listed.then((found) =>
      Promise.all(
        ("value" in found ? found.value.slice(0, maxNodes) : []).map(async ({ name }) => ({
          what: `kubelet of ${name}`,
          ends: await attemptQuery(() => kubeletExpiry(query, name)),
        })),
      ),
    ),
    attemptQuery(() => queryEtcd(query, list)),
    attemptQuery(() => failingChecks(query)),
    attemptQuery(async () => {
      const jobs = await list("/apis/batch/v1/cronjobs");
      return jobs.filter(savesEtcd).map((job) => {
        const dateOf = (time: unknown) => (typeof time === "string" ? new Date(time) : undefined);
        return {
          name: `${job.metadata.namespace}/${job.metadata.name}`,
          last: dateOf(statusOf(job).lastSuccessfulTime),
          created: dateOf(job.metadata["creationTimestamp"]),
        };
      });
    }),
    attemptQuery(async () => {
      const workloads = await kubectl.list(
        ["deployments", "daemonsets", "statefulsets"],
        {},
        {
          timeoutSeconds: querySeconds,
        },
      );
      return workloads.flatMap((workload) => {
        const { namespace = "" } = workload.metadata;
        return (templateOf(workload).spec?.containers ?? []).map(({ image = "" }) => ({ namespace, image }));
      });
    }),
    ownCertificates(kubectl),
  ]);
  return { version, nodes, etcd, failing, certificates: [...own, ...kubelets], backups, images };
}

/** The result, or the last line of the error. */
async function attemptQuery<T>(query: () => Promise<T>): Promise<QueryResult<T>> {
  try {
    return { value: await query() };
  } catch (error) {
    const [reason = "no answer"] = lastLines(error instanceof Error ? error.message : String(error), 1);
    return { reason: reason.replace(/^Error from server /, "").slice(0, 200) };
  }
}

type Query = (path: string) => Promise<string>;
type List = (path: string) => Promise<KubeObject[]>;

const isReady = (object: KubeObject) => trueCondition(object, "Ready") !== undefined;

const nodeOf = (node: KubeObject) => ({
  name: node.metadata.name,
  kubelet: (statusOf(node).nodeInfo?.kubeletVersion ?? "").replace(/^v/, ""),
  ready: isReady(node),
});

async function queryEtcd(query: Query, list: List): Promise<EtcdResponse[]> {
  const pods = await list("/api/v1/namespaces/kube-system/pods?labelSelector=component%3Detcd");
  if (pods.length === 0)
    throw new Error("no pod in kube-system has the label component=etcd: etcd runs outside the cluster");
  return Promise.all(
    pods.map(async (pod) => ({
      pod: pod.metadata.name,
      ready: isReady(pod),
      metrics: await attemptQuery(async () => {
        const path = `/api/v1/namespaces/kube-system/pods/${pod.metadata.name}:${etcdMetricsPort}/proxy/metrics`;
        const text = await query(path);
        return {
          leader: metric(text, "etcd_server_has_leader") === 1,
          bytes: metric(text, "etcd_mvcc_db_total_size_in_bytes"),
          quota: metric(text, "etcd_server_quota_backend_bytes"),
        };
      }),
    })),
  );
}

/** @throws when the metrics have no such series */
function metric(metrics: string, name: string): number {
  const value = new RegExp(`^${name}(?:\\{[^}]*\\})? (\\S+)$`, "m").exec(metrics)?.[1];
  if (value === undefined) throw new Error(`its metrics have no ${name}`);
  return Number(value);
}

async function failingChecks(query: Query): Promise<string[]> {
  // A failed check returns an error that quotes the same lines.
  const text = await query("/readyz?verbose").catch((error: unknown) =>
    error instanceof Error && /\[[-+]\]/.test(error.message) ? error.message : Promise.reject(error as Error),
  );
  return [...text.matchAll(/\[-\](\S+)/g)].map(([, name = ""]) => name);
}

/** quorum's own backup job, or another with such a name. */
const savesEtcd = ({ metadata: { name } }: KubeObject) => /etcd/.test(name) && /backup|snapshot/.test(name);

async function ownCertificates(kubectl: Kubectl): Promise<{ what: string; ends: QueryResult<Date> }[]> {
  const config = await attemptQuery(async () => {
    const text = await kubectl.program.call(["config", "view", "--minify", "--raw", "-o", "json"]);
    return parseJson(text, "kubectl's output") as Kubeconfig;
  });
  if ("reason" in config) return [{ what: "API server", ends: config }];
  const server = config.value.clusters?.[0]?.cluster.server;
  const user = config.value.users?.[0]?.user;
  const given = user?.["client-certificate-data"];
  const file = user?.["client-certificate"];
  const pem = given !== undefined ? Buffer.from(given, "base64") : file === undefined ? undefined : readFileSync(file);
  return [
    { what: "API server", ends: await attemptQuery(() => servedCertificateExpiry(server ?? "")) },
    ...(pem === undefined
      ? []
      : [{ what: "this kubeconfig's", ends: { value: new Date(new X509Certificate(pem).validTo) } }]),
  ];
}

/** Expiry date of the certificate that a server presents, regardless of its issuer. */
function servedCertificateExpiry(url: string): Promise<Date> {
  const { hostname, port } = new URL(url);
  return new Promise((resolve, reject) => {
    const socket = connect({
      host: hostname,
      port: Number(port === "" ? 443 : port),
      rejectUnauthorized: false,
      servername: /^[\d.:[\]]+$/.test(hostname) ? "" : hostname,
    });
    socket.setTimeout(querySeconds * 1000, () => socket.destroy(new Error(`${hostname} is unreachable`)));
    socket.once("secureConnect", () => {
      const { valid_to: end } = socket.getPeerCertificate();
      socket.destroy();
      resolve(new Date(end));
    });
    socket.once("error", reject);
  });
}

async function kubeletExpiry(query: Query, node: string): Promise<Date> {
  const metrics = await query(`/api/v1/nodes/${node}/proxy/metrics`);
  const remaining = metric(metrics, "kubelet_certificate_manager_client_ttl_seconds");
  if (!Number.isFinite(remaining)) throw new Error("it does not renew its certificate automatically");
  return new Date(Date.now() + remaining * 1000);
}
