import { hostDirectory } from "../layout/index.ts";
import { etcdFunctions, etcdUtility } from "./operation.ts";
import { lines, prelude, shellText } from "../../util/index.ts";

/** Directory on a host with the records of one-time operations. */
export const recoveries = `${hostDirectory}/recoveries`;
/** Snapshots that recoveries restore from; next to etcd's data, so that a hard link is enough. */
export const recoveryCopies = "/var/lib/quorum/recovery";
export const manifests = "/etc/kubernetes/manifests";
export const etcdData = "/var/lib/etcd";
/** Directory with the binaries of a new release, for hosts that have no packages of it. */
export const releaseDirectory = (version: string) => `/var/lib/quorum/kubernetes/v${version}`;

/** Findings about a host before an operation starts, from read-only commands. */
export interface HostFindings {
  readonly host: string;
  /** Why the SSH login failed; undefined if it succeeded. */
  readonly unreachable?: string | undefined;
  /** Its clock, in seconds since 1970. */
  readonly clock?: number | undefined;
  /** Cluster that it belongs to; undefined for a machine without Kubernetes. */
  readonly cluster?: string | undefined;
  /** On the first host, the address that its certificates and etcd use. */
  readonly address?: string | undefined;
  /** The address that it had before an unfinished move. */
  readonly movingFrom?: string | undefined;
  /** Whether it has the cluster's CAs, so that other hosts can join through it. */
  readonly authorities: boolean;
  /** Whether it has the encryption keys. */
  readonly keys: boolean;
  /** Whether its etcd certificate has expired. */
  readonly expired: boolean;
  /**
   * `answers`: it has a quorum. `alone`: it runs, but there is no quorum. `anew`: it runs, but has lost its data and
   * bootstrapped an empty cluster of its own. `off`: it does not respond at all.
   */
  readonly etcd: "answers" | "alone" | "anew" | "off";
  /** Alarms of its cluster, such as `NOSPACE`: it accepts no writes while one is active. */
  readonly alarm?: string | undefined;
  /** State of etcd's files, which are checked if etcd is not running. */
  readonly data: "sound" | "broken" | "none";
  /** Last revision that its etcd has applied. */
  readonly revision?: number | undefined;
  /** The revision that an earlier recovery bumped to. */
  readonly raised?: number | undefined;
  /** Static pods by their manifests, including those that a recovery has moved away. */
  readonly pods: readonly string[];
  /** An unfinished recovery on this host: its name and its source. */
  readonly recovery?:
    | {
        readonly id: string;
        readonly source: string;
        readonly restored: boolean;
        /** The highest revision on any host when it started. */
        readonly seen?: number | undefined;
      }
    | undefined;
  /** Recoveries for which its data were copied. */
  readonly copies: readonly string[];
  /** Versions without a `v`: of kubeadm and the kubelet on its disk, of the API server and etcd in their manifests. */
  readonly versions: Readonly<Partial<Record<"kubeadm" | "kubelet" | "apiServer" | "etcd", string | undefined>>>;
  /** Releases whose binaries are staged, without a `v`, each with the etcd version that its kubeadm runs. */
  readonly releases: Readonly<Record<string, string>>;
  /** Whether a recent recovery has restored the data, but has not finished its `up`, in which the other hosts join. */
  readonly joining: boolean;
  /** Progress of its join by `up`; undefined if it has not started, and on the host that bootstrapped the cluster. */
  readonly joined?: "begun" | "whole" | undefined;
}

/** Prints the host's membership in a cluster, and defines `say KEY VALUE` for additional `key value` lines. */
export const membershipText = shellText("hosts/membership.sh", { hostFolder: hostDirectory });

/** A read-only script that prints `key value` lines. */
export function findingsScript(host: string): string {
  return lines(
    prelude,
    "set +e",
    etcdFunctions,
    etcdUtility,
    membershipText,
    shellText("hosts/findings.sh", {
      host,
      hostFolder: hostDirectory,
      copies: recoveryCopies,
      releases: releaseDirectory("*"),
    }),
  );
}

/** @throws if the output is incomplete */
export function parseFindings(host: string, response: string): HostFindings {
  const pairs = response.split("\n").flatMap((line): [string, string][] => {
    const space = line.indexOf(" ");
    return space > 0 ? [[line.slice(0, space), line.slice(space + 1).trim()]] : [];
  });
  const all = (key: string) => pairs.filter(([name]) => name === key).map(([, value]) => value);
  const item = (key: string) => all(key)[0];
  if (item("host") !== host) throw new Error(`the report of ${host} is incomplete; run the command again`);
  const number = (key: string) => (item(key) === undefined ? undefined : Number(item(key)));
  const version = (key: string) => item(key)?.replace(/^v/, "");
  const [id, ...source] = (item("recovery") ?? "").split(" ");
  const etcd = item("etcd");
  const joined = item("joined");
  const data = etcd === "anew" ? "none" : item("data");
  return {
    host,
    clock: number("clock"),
    cluster: item("cluster"),
    address: item("address"),
    movingFrom: item("moving"),
    authorities: item("authorities") === "yes",
    keys: item("keys") === "yes",
    expired: item("expired") === "yes",
    etcd: etcd === "answers" || etcd === "alone" || etcd === "anew" ? etcd : "off",
    alarm: item("alarm"),
    data: data === "sound" || data === "broken" ? data : "none",
    revision: etcd === "anew" ? undefined : number("revision"),
    raised: number("raised"),
    pods: [...new Set(all("pod"))],
    recovery:
      id === undefined || id === ""
        ? undefined
        : { id, source: source.join(" "), restored: item("restored") === "yes", seen: number("seen") },
    copies: all("copy"),
    versions: {
      kubeadm: version("kubeadm"),
      kubelet: version("kubelet"),
      apiServer: version("apiServer"),
      etcd: version("etcdImage"),
    },
    releases: Object.fromEntries(all("release").map((line) => line.replace(/^v/, "").split(" ") as [string, string])),
    joining: item("joining") === "yes",
    joined: joined === "begun" || joined === "whole" ? joined : undefined,
  };
}

/** Findings for a host whose SSH login failed, with the reason. */
export function unreachableHost(host: string, reason: string): HostFindings {
  return {
    host,
    unreachable: reason,
    authorities: false,
    keys: false,
    expired: false,
    etcd: "off",
    data: "none",
    pods: [],
    copies: [],
    versions: {},
    releases: {},
    joining: false,
  };
}

/** Maximum clock skew, in seconds, from the machine that runs the operation. */
const clockSeconds = 60;

/**
 * Hosts with a wrong clock, and the skew. It causes certificates that are not valid yet, and leases that expire too
 * soon.
 */
export function wrongClocks(findings: readonly HostFindings[], now: number): { host: string; seconds: number }[] {
  return findings.flatMap(({ host, clock }) => {
    const seconds = clock === undefined ? 0 : Math.round(clock - now);
    return Math.abs(seconds) > clockSeconds ? [{ host, seconds }] : [];
  });
}
