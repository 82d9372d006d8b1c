import { auditPolicyFile, authenticationFile, encryptionConfig } from "./api-server-files.ts";
import { auditDirectory } from "./audit.ts";
import type { ExtraFlags, KubeadmSettings } from "../layout/index.ts";

export interface Flag {
  readonly name: string;
  readonly value: string;
}

/**
 * TLS 1.2 cipher suites with forward secrecy and authenticated encryption; the suites of 1.3 are all strong and not
 * configurable.
 *
 * @see CIS Kubernetes Benchmark 1.12, items 1.2.29 and 4.2.12
 */
export const cipherSuites = ["AES_128_GCM_SHA256", "AES_256_GCM_SHA384", "CHACHA20_POLY1305_SHA256"].flatMap((cipher) =>
  ["ECDSA", "RSA"].map((key) => `TLS_ECDHE_${key}_WITH_${cipher}`),
);

const tlsFlags: Flag[] = [
  { name: "tls-min-version", value: "VersionTLS12" },
  { name: "tls-cipher-suites", value: cipherSuites.join(",") },
];
const noProfiling: Flag = { name: "profiling", value: "false" };
/** Terminated pods beyond this number are deleted, oldest first; the default of 12500 is too large for a small etcd. */
const endedPods = 1000;
/** Binds to all addresses of a host. The settings are shared by all hosts, so they cannot contain the address of one. */
export const everyAddress = "0.0.0.0";

/**
 * API server flags in addition to kubeadm's own. docs/security/cis-benchmark.md maps each to its item of the benchmark.
 *
 * @param auditLog file of the audit log; each of several API servers on a host needs its own
 */
export function apiServerFlags(settings: KubeadmSettings, auditLog = `${auditDirectory}/audit.log`): Flag[] {
  const { audit, apiServer, flags } = settings;
  const reads = apiServer.maxRequestsInFlight ?? requestsInFlight(settings);
  const writes = apiServer.maxMutatingRequestsInFlight ?? (reads && Math.ceil(reads / 2));
  const limit = (name: string, value: number | undefined) =>
    value === undefined ? [] : [{ name, value: String(value) }];
  return overlaid(
    [
      // Anonymous access is in the file, so there is no anonymous-auth.
      { name: "authentication-config", value: authenticationFile(settings).path },
      // Hosts join with their own certificate, so bootstrap tokens need not be accepted.
      { name: "enable-bootstrap-token-auth", value: "false" },
      { name: "enable-admission-plugins", value: "NodeRestriction,DenyServiceExternalIPs" },
      { name: "encryption-provider-config", value: encryptionConfig },
      { name: "encryption-provider-config-automatic-reload", value: "true" },
      // Self-signed certificates of kubelets cannot be verified.
      ...(signsKubelets(settings)
        ? [{ name: "kubelet-certificate-authority", value: "/etc/kubernetes/pki/ca.crt" }]
        : []),
      { name: "service-account-lookup", value: "true" },
      { name: "service-account-extend-token-expiration", value: "false" },
      noProfiling,
      ...tlsFlags,
      ...limit("max-requests-inflight", reads),
      ...limit("max-mutating-requests-inflight", writes),
      ...(audit.enabled
        ? [
            { name: "audit-policy-file", value: auditPolicyFile().path },
            { name: "audit-log-path", value: auditLog },
            { name: "audit-log-maxage", value: String(audit.maxAgeDays) },
            { name: "audit-log-maxbackup", value: String(audit.maxBackups) },
            { name: "audit-log-maxsize", value: String(audit.maxSizeMiB) },
            // Events are written before the response is sent. If a write fails, as on a full disk, the failure is counted and the
            // request continues; only blocking-strict would reject it. The batch mode would lose its buffer if the process is killed.
            { name: "audit-log-mode", value: "blocking" },
          ]
        : []),
    ],
    flags.apiServer,
  );
}

/**
 * On a new cluster the controllers start one after the other, throttled by the client's default rate limit and after a wait
 * for an uncontested leader election: 5 of the first 20 seconds. The API server of a single machine can handle the burst.
 */
const fastStartFlags: readonly Flag[] = [
  { name: "kube-api-burst", value: "400" },
  { name: "kube-api-qps", value: "200" },
  { name: "leader-elect-retry-period", value: "500ms" },
];

export function controllerManagerFlags(settings: KubeadmSettings): Flag[] {
  return overlaid(
    [
      // The plan assigns the pod ranges: a controller that also did would publish different ones in the Node objects.
      ...(settings.network.plugin !== "none" ? [{ name: "allocate-node-cidrs", value: "false" }] : []),
      ...metricsAddress(settings),
      ...(settings.local ? fastStartFlags : []),
      { name: "cluster-signing-duration", value: hours(settings.certificates.days) },
      { name: "terminated-pod-gc-threshold", value: String(endedPods) },
      noProfiling,
      ...tlsFlags,
    ],
    settings.flags.controllerManager,
  );
}

export function schedulerFlags(settings: KubeadmSettings): Flag[] {
  return overlaid([...metricsAddress(settings), noProfiling, ...tlsFlags], settings.flags.scheduler);
}

/** etcd's own defaults. @see https://etcd.io/docs/v3.6/tuning/ and https://etcd.io/docs/v3.6/dev-guide/limit/ */
const etcdDefaults = { quotaMiB: 2048, heartbeatMillis: 100 };
const bytesPerMebibyte = 1024 * 1024;

/**
 * Flags of every etcd member, except addresses and files: data integrity checks, TLS, the quota, a heartbeat interval
 * of the longest round trip, and an election timeout of ten heartbeats. Auto-compaction is off: the API server compacts
 * every five minutes.
 *
 * `CompactHashCheck`: each minute the leader compares the hashes that members computed during compaction, at no extra
 * cost. A full check of all data (corrupt-check-time) reads the whole database of every member, and finds nothing more.
 */
export function etcdFlags({ etcd: { quotaMiB, roundTripMillis }, flags }: KubeadmSettings): Flag[] {
  const heartbeat = Math.max(etcdDefaults.heartbeatMillis, roundTripMillis);
  return overlaid(
    [
      { name: "feature-gates", value: "InitialCorruptCheck=true,CompactHashCheck=true" },
      // Its only clients are control-plane components, all of them recent.
      { name: "tls-min-version", value: "TLS1.3" },
      ...(quotaMiB === etcdDefaults.quotaMiB
        ? []
        : [{ name: "quota-backend-bytes", value: String(quotaMiB * bytesPerMebibyte) }]),
      ...(heartbeat === etcdDefaults.heartbeatMillis
        ? []
        : [
            { name: "heartbeat-interval", value: String(heartbeat) },
            { name: "election-timeout", value: String(10 * heartbeat) },
          ]),
    ],
    flags.etcd,
  );
}

/** Whether every kubelet requests its serving certificate from the cluster. */
export function signsKubelets({ kubelet, hosts }: KubeadmSettings): boolean {
  return [kubelet, ...Object.values(hosts).map((host) => host.kubelet ?? {})].every(
    (settings) => settings["serverTLSBootstrap"] !== false,
  );
}

/** Concurrent requests of an API server on a host of typical size; Kubernetes' own default. */
const defaults = { requests: 400, memoryMiB: 8192 };
const minRequests = 100;
/** The value of kube-up's largest clusters. @see kubernetes/cluster/gce/gci/configure-helper.sh */
const maxRequests = 3000;

/**
 * Scales with memory, which each request uses. All API servers have the same flags, so the smallest host determines it.
 */
function requestsInFlight({ hosts, local }: KubeadmSettings): number | undefined {
  const sizes = Object.values(hosts)
    .filter(({ role }) => role === "control-plane")
    .map(({ memoryMiB }) => memoryMiB);
  const known = sizes.filter((size) => size !== undefined);
  if (local || known.length < sizes.length) return undefined;
  const scaled = Math.round((defaults.requests * Math.min(...known)) / defaults.memoryMiB);
  return Math.min(maxRequests, Math.max(minRequests, scaled));
}

/** If this address is set, kubeadm's probes use the pod's address, which is the host's. */
function metricsAddress({ metrics }: KubeadmSettings): Flag[] {
  return metrics ? [{ name: "bind-address", value: everyAddress }] : [];
}

/** A duration in Go's format. */
export function hours(days: number): string {
  return `${days * 24}h0m0s`;
}

function overlaid(ours: readonly Flag[], theirs: ExtraFlags): Flag[] {
  const others = Object.entries(theirs).map(([name, value]) => ({ name, value }));
  return [...ours.filter(({ name }) => !(name in theirs)), ...others];
}
