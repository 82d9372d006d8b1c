import * as pulumi from "@pulumi/pulumi";
import { goMemoryLimit } from "../monitoring/go-memory-limit.ts";
import { policyEnforcer } from "../../src/plan/platform/index.ts";
import { containerResources } from "./container-resources.ts";
import { partAccount, partDaemonSet, partMetadata, type PartPod } from "./part-pods.ts";
import { restrictedContainer } from "./restricted.ts";
import { accountSubjects, grantClusterRole } from "./rbac.ts";

export interface PolicyEnforcerArgs {
  /** Official image of kube-network-policies (registry.k8s.io/networking/kube-network-policies), or a copy of it. */
  readonly image: pulumi.Input<string>;
  /** CPU request in millicores. If it gets too little CPU on a busy node, its queue fills, and further connections are allowed. @default 50 */
  readonly cpuMillis?: number;
  /** Memory request; usage grows with the number of pods in the cluster. The limit is 256 MiB higher. @default 48 */
  readonly memoryMiB?: number;
}

const namespace = "kube-system";
/** Only on loopback, for the kubelet's probes. */
const metricsPort = 10_246;
/**
 * After each change, the enforcer reads the node's whole table of tracked connections. That takes about 0.55 KiB for
 * each, and an enforcer that is killed for it allows every connection.
 */
const conntrackMiB = 256;

/**
 * Enforces NetworkPolicies if the network plugin does not.
 *
 * The kernel passes it the first packet of each new connection from or to a pod that a policy selects, and it accepts
 * or drops the packet.
 *
 * @see https://github.com/kubernetes-sigs/kube-network-policies
 */
export class PolicyEnforcer extends pulumi.ComponentResource {
  constructor(name: string, args: PolicyEnforcerArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:PolicyEnforcer", name, {}, opts);
    const parent = { parent: this };
    const metadata = partMetadata({ app: policyEnforcer }, namespace);
    const account = partAccount(name, metadata, parent);
    const clusterWide = { name: policyEnforcer, labels: metadata.labels };
    const rules = [
      { apiGroups: [""], resources: ["pods", "namespaces"], verbs: ["list", "watch"] },
      { apiGroups: ["networking.k8s.io"], resources: ["networkpolicies"], verbs: ["list", "watch"] },
    ];
    const subjects = accountSubjects(account, namespace);
    const binding = grantClusterRole(name, { metadata: clusterWide, rules, subjects }, parent);
    partDaemonSet(name, { ...podOf(args), metadata, account }, { ...parent, dependsOn: [binding] });
    this.registerOutputs({});
  }
}

function podOf({ image, cpuMillis = 50, memoryMiB = 48 }: PolicyEnforcerArgs): PartPod {
  const probe = { tcpSocket: { host: "127.0.0.1", port: metricsPort }, timeoutSeconds: 3 };
  const memoryLimitMiB = memoryMiB + conntrackMiB;
  return {
    token: true,
    priorityClassName: "system-node-critical",
    pod: {
      hostNetwork: true,
      // Only root gets the container's capabilities.
      securityContext: { runAsUser: 0, runAsGroup: 0, seccompProfile: { type: "RuntimeDefault" } },
    },
    container: {
      name: policyEnforcer,
      image,
      command: ["/bin/netpol"],
      args: [
        "--hostname-override=$(NODE_NAME)",
        `--metrics-bind-address=127.0.0.1:${metricsPort}`,
        // Otherwise no client could connect to a pod with policies while the enforcer is being replaced, or after it has been removed.
        "--fail-open",
      ],
      env: [
        { name: "NODE_NAME", valueFrom: { fieldRef: { fieldPath: "spec.nodeName" } } },
        goMemoryLimit(memoryLimitMiB),
      ],
      readinessProbe: { ...probe, periodSeconds: 5 },
      livenessProbe: { ...probe, periodSeconds: 10, failureThreshold: 6 },
      resources: containerResources({ cpuMillis, memoryMiB, memoryLimitMiB, ephemeralMiB: 16 }),
      securityContext: { ...restrictedContainer, capabilities: { drop: ["ALL"], add: ["NET_ADMIN"] } },
    },
  };
}
