import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { parts } from "../../src/plan/catalog/index.ts";
import { contentHash } from "../../src/plan/util/index.ts";
import { agentConfig, agentSince, agentState, hostLogs } from "../../src/plan/monitoring/logs/index.ts";
import { type Mounted, partConfig, partDaemonSet, partMetadata } from "../platform/part-pods.ts";
import { restrictedContainer } from "../platform/restricted.ts";
import { collectorPod, collectorSettings, type LogCollectorArgs, collectorAccount } from "./log-collector.ts";

const name = parts.logAgent.pods.app;
/** Directory on the node that persists between the agent's pods: read offsets, and logs that have not been delivered yet. */
const hostState = "/var/lib/quorum/otel-agent";
/** Log directory of containers that Docker runs: the pods' log files are links to it. */
const dockerLogs = "/var/lib/docker/containers";

export interface LogAgentArgs extends LogCollectorArgs {
  /** Whether Docker runs the containers. @default false */
  readonly dockerLogs?: boolean | undefined;
  /**
   * Whether pods may only read the node's logs, as on GKE Autopilot: a new pod then reads the files from their start. @default false
   */
  readonly readsOnly?: boolean | undefined;
}

function directoriesOf({ dockerLogs: ofDocker = false, readsOnly = false }: LogAgentArgs): Mounted[] {
  const read = (name: string, path: string): Mounted => {
    return { name, mountPath: path, readOnly: true, source: { hostPath: { path, type: "Directory" } } };
  };
  const state = readsOnly ? { emptyDir: {} } : { hostPath: { path: hostState, type: "DirectoryOrCreate" } };
  return [
    read("logs", hostLogs),
    ...(ofDocker ? [read("docker", dockerLogs)] : []),
    { name: "state", mountPath: agentState, source: state },
  ];
}

/**
 * The log agent: an OpenTelemetry Collector on each node that reads the logs of pods and of the node's own processes.
 *
 * It needs a namespace with the Pod Security level `privileged`, as it mounts host directories: the logs, read-only, and
 * one of its own. It runs as root on the host, since only root can read the logs, with no capability except for reading
 * other users' files. No line is lost while the agent or the log storage restarts: it continues at the saved offset.
 *
 * Nodes whose processes log only to the journal are read as far as they forward it to files (`/var/log/syslog`,
 * `/var/log/messages`): reading the journal needs journalctl, which the official image does not have, and which would
 * have to be the host's, run in the host's root file system.
 */
export class LogAgent extends pulumi.ComponentResource {
  /** One pod on every Linux node, regardless of taints, except for virtual nodes such as Fargate's. */
  readonly daemonSet: k8s.apps.v1.DaemonSet;

  constructor(resourceName: string, args: LogAgentArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:monitoring:LogAgent", resourceName, {}, opts);
    const { namespace } = args;
    const metadata = partMetadata(parts.logAgent.pods, namespace);
    const { account, binding } = collectorAccount(resourceName, parts.logAgent.pods, namespace, "pods", {
      parent: this,
    });
    const text = agentConfig(collectorSettings(args));
    const config = partConfig(resourceName, metadata, text, { parent: this });
    const capabilities = { drop: ["ALL"], ...(args.readsOnly !== true && { add: ["DAC_READ_SEARCH"] }) };
    const pod = collectorPod(name, args, config, directoriesOf(args), {
      [agentSince]: "metadata.annotations['kubernetes.io/config.seen']",
    });
    this.daemonSet = partDaemonSet(
      resourceName,
      {
        ...pod,
        metadata,
        account,
        // It reads its configuration only at startup: a change restarts the pod.
        annotations: { "quorum.dev/config-hash": contentHash({ text }) },
        pod: {
          securityContext: { runAsUser: 0, runAsGroup: 0, seccompProfile: { type: "RuntimeDefault" } },
          terminationGracePeriodSeconds: 30,
        },
        // Some of the host's logs belong to other users, such as syslog.
        container: {
          ...pod.container,
          securityContext: { ...restrictedContainer, capabilities },
        },
      },
      { parent: this, dependsOn: [binding] },
    );
    this.registerOutputs({});
  }
}
