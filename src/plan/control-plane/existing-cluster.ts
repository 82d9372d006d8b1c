import type { QueryResult } from "./operations/index.ts";
import { compareVersions, minorOf, parseVersion } from "./layout/index.ts";
import { list } from "../util/index.ts";

/** Findings about an existing cluster, from read-only requests. */
export interface ExistingCluster {
  /** Version of the API server, without a `v`. */
  readonly version: QueryResult<string>;
  readonly nodes: QueryResult<readonly { readonly name: string; readonly kubelet: string; readonly ready: boolean }[]>;
  /** etcd pods, with their metrics if these can be read. */
  readonly etcd: QueryResult<readonly EtcdResponse[]>;
  /** Checks of `/readyz` that fail. */
  readonly failing: QueryResult<readonly string[]>;
  /** Certificates by purpose. Those of kubelets are read from each node. */
  readonly certificates: readonly { readonly what: string; readonly ends: QueryResult<Date> }[];
  readonly backups: QueryResult<readonly EtcdBackupJob[]>;
  /** Images of all workloads in the cluster, regardless of their owner. */
  readonly images: QueryResult<readonly { readonly namespace: string; readonly image: string }[]>;
}

export interface EtcdResponse {
  readonly pod: string;
  readonly ready: boolean;
  readonly metrics: QueryResult<{ readonly leader: boolean; readonly bytes: number; readonly quota: number }>;
}

interface EtcdBackupJob {
  readonly name: string;
  /** Its last success. */
  readonly last: Date | undefined;
  readonly created?: Date | undefined;
}

/** One row of the report. */
export interface ExistingRow {
  readonly what: string;
  readonly found: string;
  /** What is wrong with it. */
  readonly warning?: string | undefined;
}

/**
 * Number of minor versions by which a kubelet can be older than its API server.
 *
 * @see https://kubernetes.io/releases/version-skew-policy/
 */
const oldestKubelet = 3;
const quotaWarning = 0.8;
const daysWarning = 30;
const backupHoursWarning = 48;
const millisPerDay = 86_400_000;

/**
 * A report of an existing cluster, with the reason for everything that could not be read.
 *
 * @param refuses whether the stack's admission policies reject an image in another namespace. @default the stack has none
 */
export function existingReport(
  cluster: ExistingCluster,
  now: Date,
  refuses?: (namespace: string, image: string) => boolean,
): ExistingRow[] {
  // If the API server does not respond, there are no other findings.
  if ("reason" in cluster.version) return [row("API server", cluster.version, () => ({ found: "" }))];
  return [
    row("API server", cluster.version, (version) => ({ found: version })),
    ...nodeRows(cluster),
    row("readiness", cluster.failing, (failing) =>
      failing.length === 0
        ? { found: "every check of /readyz passes" }
        : { found: `${list(failing)} fail`, warning: "see /readyz?verbose" },
    ),
    ...etcdRows(cluster.etcd),
    ...cluster.certificates.map(({ what, ends }) => row(`certificate: ${what}`, ends, (date) => validityOf(date, now))),
    row("backups of etcd", cluster.backups, (backups) => backupFound(backups, now)),
    ...(refuses === undefined
      ? []
      : [
          row("images of others", cluster.images, (images) =>
            imagesFound(images.filter(({ namespace, image }) => refuses(namespace, image))),
          ),
        ]),
  ];
}

function imagesFound(refused: readonly { readonly namespace: string }[]): Omit<ExistingRow, "what"> {
  const namespaces = [...new Set(refused.map(({ namespace }) => namespace))].sort();
  if (namespaces.length === 0) return { found: "the admission policies accept all of them" };
  return {
    found: `the admission policies will reject those of ${list(namespaces)} when their pods restart`,
    warning: "add the namespaces to quorum:security.exemptNamespaces, or the registries to quorum:images.trusted",
  };
}

function row<T>(what: string, response: QueryResult<T>, shown: (value: T) => Omit<ExistingRow, "what">): ExistingRow {
  return "reason" in response ? { what, found: `not known: ${response.reason}` } : { what, ...shown(response.value) };
}

function nodeRows({ nodes, version }: ExistingCluster): ExistingRow[] {
  const server = "value" in version ? parseVersion(plain(version.value)) : undefined;
  return [
    row("nodes", nodes, (all) => {
      const away = all.filter(({ ready }) => !ready).map(({ name }) => name);
      return {
        found: `${all.length}, ${all.length - away.length} Ready`,
        ...(away.length === 0 ? {} : { warning: `not Ready: ${list(away)}` }),
      };
    }),
    row("kubelets", nodes, (all) => {
      const versions = [...new Set(all.map(({ kubelet }) => kubelet))];
      const wrong = all.filter(({ kubelet }) => {
        const own = parseVersion(plain(kubelet));
        return own && server && (compareVersions(own, server) > 0 || server.minor - own.minor > oldestKubelet);
      });
      return {
        found: list(versions),
        ...(wrong.length === 0 || server === undefined
          ? {}
          : {
              warning: `${list(wrong.map(({ name }) => name))}: kubelets must not be newer than the API server, and at most ${oldestKubelet} minor versions older than ${minorOf(server)}`,
            }),
      };
    }),
  ];
}

/** A distribution adds a suffix, such as 1.37.2+k3s1 or 1.37.2-gke.100. */
const plain = (version: string) => version.replace(/[-+].*$/, "");

function etcdRows(etcd: ExistingCluster["etcd"]): ExistingRow[] {
  const members = row("etcd members", etcd, (all) => {
    const away = all.filter(({ ready }) => !ready).map(({ pod }) => pod);
    const warning = [
      ...(away.length === 0 ? [] : [`not ready: ${list(away)}`]),
      ...(all.length % 2 === 0 ? [`${all.length} members tolerate no more failures than ${all.length - 1}`] : []),
    ].join("; ");
    return {
      found: `${all.length}, ${all.length - away.length} ready, ${Math.max(0, Math.ceil(all.length / 2) - 1 - away.length)} can fail`,
      ...(warning === "" ? {} : { warning }),
    };
  });
  if ("reason" in etcd) return [members];
  return [
    members,
    ...etcd.value.map(({ pod, metrics }) =>
      row(`etcd quota: ${pod}`, metrics, ({ leader, bytes, quota }) => {
        const share = bytes / quota;
        const warning = [
          ...(share > quotaWarning
            ? ["at 100 % etcd rejects writes: compact and defragment, or increase the quota"]
            : []),
          ...(leader ? [] : ["it has no leader"]),
        ].join("; ");
        const found = `${Math.round(share * 100)} % of ${Math.round(quota / 1024 ** 2)} MiB used`;
        return warning === "" ? { found } : { found, warning };
      }),
    ),
  ];
}

function validityOf(ends: Date, now: Date): Omit<ExistingRow, "what"> {
  const days = Math.floor((ends.getTime() - now.getTime()) / millisPerDay);
  const found = days < 0 ? `ended ${-days} days ago` : `${days} days left`;
  return days < daysWarning
    ? { found, warning: "renew it (kubeadm certs renew, or the distribution's command)" }
    : { found };
}

function backupFound(backups: readonly EtcdBackupJob[], now: Date): Omit<ExistingRow, "what"> {
  if (backups.length === 0)
    return { found: "none seen", warning: "no CronJob backs up etcd; backups by external tools are not detected" };
  const hoursSince = (time: Date) => Math.floor((now.getTime() - time.getTime()) / 3_600_000);
  // A new CronJob has not had its first turn yet.
  const old = backups
    .filter(({ last, created = new Date(0) }) => hoursSince(last ?? created) > backupHoursWarning)
    .map(({ name }) => name);
  return {
    found: backups
      .map(({ name, last }) => `${name}: ${last === undefined ? "never" : `${hoursSince(last)} h ago`}`)
      .join(", "),
    ...(old.length === 0 ? {} : { warning: `older than ${backupHoursWarning} h: ${list(old)}` }),
  };
}
