import { stringify } from "yaml";
import type { Mapping } from "../../objects/index.ts";
import type { Volume } from "../hardening/index.ts";
import { balancerHealthPort } from "./balancer.ts";
import type { BalancerPlan } from "../layout/index.ts";
import { kubeconfigPlaceholder } from "./balancer-files.ts";

/** Any user but root, as HAProxy's port is above 1023. */
const unprivilegedUser = 65534;

type Mount = Pick<Volume, "name" | "hostPath" | "mountPath">;

function staticPod(
  name: string,
  image: string,
  container: Mapping,
  mounts: readonly Mount[],
  more: Mapping = {},
): string {
  const pod = {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace: "kube-system", labels: { "app.kubernetes.io/name": name, tier: "control-plane" } },
    spec: {
      hostNetwork: true,
      priorityClassName: "system-node-critical",
      // For a static pod, the kubelet only applies the priority class together with its value.
      priority: 2_000_001_000,
      automountServiceAccountToken: false,
      securityContext: { seccompProfile: { type: "RuntimeDefault" } },
      containers: [
        {
          name,
          image,
          imagePullPolicy: "IfNotPresent",
          ...container,
          volumeMounts: [
            ...mounts.map(({ name: volume, mountPath }) => ({ name: volume, mountPath, readOnly: true })),
            { name: "run", mountPath: "/run" },
          ],
        },
      ],
      volumes: [
        ...mounts.map(({ name: volume, hostPath }) => ({ name: volume, hostPath: { path: hostPath } })),
        { name: "run", emptyDir: { medium: "Memory", sizeLimit: "1Mi" } },
      ],
      ...more,
    },
  };
  return stringify(pod, { lineWidth: 0 });
}

/** @param directory of haproxy.cfg and ca.crt on the host */
export function haproxyManifest(image: string, directory: string): string {
  const probe = { httpGet: { host: "127.0.0.1", port: balancerHealthPort, path: "/healthz" }, timeoutSeconds: 5 };
  return staticPod(
    "haproxy",
    image,
    {
      command: ["haproxy", "-W", "-db", "-f", "/etc/haproxy/haproxy.cfg"],
      livenessProbe: { ...probe, periodSeconds: 10, failureThreshold: 3 },
      startupProbe: { ...probe, periodSeconds: 2, failureThreshold: 30 },
      resources: { requests: { cpu: "25m", memory: "64Mi" }, limits: { memory: "512Mi" } },
      securityContext: {
        runAsUser: unprivilegedUser,
        runAsGroup: unprivilegedUser,
        runAsNonRoot: true,
        allowPrivilegeEscalation: false,
        readOnlyRootFilesystem: true,
        capabilities: { drop: ["ALL"] },
      },
    },
    [{ name: "config", hostPath: directory, mountPath: "/etc/haproxy" }],
    // SIGTERM stops it immediately; some images default to a soft stop, which would wait for watches that last hours.
    { terminationGracePeriodSeconds: 5 },
  );
}

/** @param directory of keepalived.conf and check.sh on the host */
export function keepalivedManifest(image: string, directory: string): string {
  return staticPod(
    "keepalived",
    image,
    {
      command: [
        ...["keepalived", "--dont-fork", "--log-console", "--log-detail", "--vrrp"],
        ...["--use-file", "/etc/keepalived/keepalived.conf"],
        ...["--pid", "/run/keepalived.pid", "--vrrp_pid", "/run/vrrp.pid"],
      ],
      livenessProbe: {
        exec: { command: ["/bin/sh", "-c", "kill -0 $(cat /run/keepalived.pid) && kill -0 $(cat /run/vrrp.pid)"] },
        periodSeconds: 10,
        timeoutSeconds: 5,
        failureThreshold: 3,
      },
      // It uses far less. The request is its share of a busy host: if it cannot advertise for a second, another host claims the address too.
      resources: { requests: { cpu: "100m", memory: "16Mi" }, limits: { memory: "64Mi" } },
      // It sets addresses on the host's interface and sends VRRP's raw packets. It also sets the groups of each check, even as root: if it
      // may not, the check does not run, and counts as passed.
      securityContext: {
        allowPrivilegeEscalation: false,
        readOnlyRootFilesystem: true,
        capabilities: { drop: ["ALL"], add: ["NET_ADMIN", "NET_BROADCAST", "NET_RAW", "SETGID"] },
      },
    },
    [{ name: "config", hostPath: directory, mountPath: "/etc/keepalived" }],
  );
}

/** Seconds of kube-vip's Lease. @see https://kube-vip.io/docs/installation/flags/ */
const kubeVipLease = { duration: 5, renewDeadline: 3, retryPeriod: 1 };

/**
 * kube-vip: the API servers themselves listen on the address, on the host that has it.
 *
 * @param host name of the node, which is kube-vip's identity in the Lease: cloned machines may share a host name
 */
export function kubeVipManifest(balancer: BalancerPlan, image: string, device: string, host: string): string {
  const env = {
    vip_nodename: host,
    // Its metrics have no other access control.
    prometheus_server: "127.0.0.1:2112",
    vip_arp: "true",
    address: balancer.address,
    port: String(balancer.port),
    vip_interface: device,
    vip_subnet: "32",
    cp_enable: "true",
    cp_namespace: "kube-system",
    svc_enable: "false",
    vip_leaderelection: "true",
    vip_leasename: "plndr-cp-lock",
    vip_leaseduration: String(kubeVipLease.duration),
    vip_renewdeadline: String(kubeVipLease.renewDeadline),
    vip_retryperiod: String(kubeVipLease.retryPeriod),
  };
  return staticPod(
    "kube-vip",
    image,
    {
      args: ["manager"],
      env: Object.entries(env).map(([name, value]) => ({ name, value })),
      resources: { requests: { cpu: "10m", memory: "32Mi" }, limits: { memory: "128Mi" } },
      securityContext: {
        allowPrivilegeEscalation: false,
        readOnlyRootFilesystem: true,
        capabilities: { drop: ["ALL"], add: ["NET_ADMIN", "NET_RAW"] },
      },
    },
    [{ name: "kubeconfig", hostPath: kubeconfigPlaceholder, mountPath: "/etc/kubernetes/admin.conf" }],
    // It connects to the API server on its own host: it cannot depend on the address that it has yet to set.
    { hostAliases: [{ hostnames: ["kubernetes"], ip: "127.0.0.1" }] },
  );
}
