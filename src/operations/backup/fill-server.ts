import { sameNodeAffinity } from "../../../components/platform/backup-pods.ts";
import { sharedMemory, standalone } from "../../../components/platform/database-pods.ts";
import { type LiveContainer, type LivePodSpec, specOf, templateOf } from "../../engine/kubernetes/live-fields.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { type DatabaseDump, serverContainer } from "../../plan/platform/index.ts";
import { withoutKeys } from "../../plan/util/index.ts";
import { fillSeconds, podName, serverPodName, templateOfService } from "./fill-pod.ts";

/** The service whose server loads a dump. */
export interface FillServer {
  readonly workload: KubeObject;
  readonly claim: string;
  readonly database: DatabaseDump["database"];
  readonly port: number;
}

/** A directory for the files of the load. */
export const workPath = "/mnt/quorum-fill";

/**
 * A pod in which the service's own container runs on the copy that `fill` has made in the volume. It lacks the service's labels, so that no
 * client reaches it, and it cannot write to the service's other claims.
 */
export function serverPod({ workload, claim, database, port }: FillServer): object {
  const { name: service, namespace } = workload.metadata;
  const { spec = { containers: [] } } = templateOf(workload);
  const main = spec.containers.find(({ name }) => name === service) ?? spec.containers[0] ?? { name: service };
  const ofTemplates = (specOf(workload).volumeClaimTemplates ?? []).map(({ metadata: { name } }) => ({
    name,
    persistentVolumeClaim: { claimName: `${name}-${service}-0` },
  }));
  const volumes: NonNullable<LivePodSpec["volumes"]> = [...(spec.volumes ?? []), ...ofTemplates];
  const mountsOf = ({ volumeMounts = [] }: LiveContainer) =>
    volumeMounts.map((mount) => {
      const { persistentVolumeClaim, hostPath, nfs } = volumes.find(({ name }) => name === mount.name) ?? {};
      if (persistentVolumeClaim?.claimName === claim)
        return { ...mount, subPath: [".quorum-fill", mount.subPath].filter(Boolean).join("/") };
      return (persistentVolumeClaim ?? hostPath ?? nfs) === undefined ? mount : { ...mount, readOnly: true };
    });
  const own = [
    { name: "quorum-fill", mountPath: workPath, emptyDir: {} },
    { ...sharedMemory, name: "quorum-fill-memory", emptyDir: { medium: "Memory" } },
  ].filter(({ mountPath }) => mountsOf(main).every((mount) => mount.mountPath !== mountPath));
  const server = {
    ...withoutKeys<unknown>({ ...main }, "ports", "livenessProbe", "startupProbe", "lifecycle"),
    ...(database === "mongodb" && { command: standalone(main.command), args: standalone(main.args) }),
    name: serverContainer,
    volumeMounts: [...mountsOf(main), ...own.map(({ name, mountPath }) => ({ name, mountPath }))],
    // The server that an image starts to initialize a volume does not listen at the pod's address.
    readinessProbe: { tcpSocket: { port }, periodSeconds: 1 },
  };
  const name = serverPodName(claim);
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace, labels: { app: name } },
    spec: {
      ...templateOfService(workload).pod,
      serviceAccountName: spec.serviceAccountName,
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      restartPolicy: "Never",
      activeDeadlineSeconds: fillSeconds,
      // After a load, a server has much to write. One that is killed recovers at its next start.
      terminationGracePeriodSeconds: Math.max(120, spec.terminationGracePeriodSeconds ?? 0),
      affinity: sameNodeAffinity({ beside: { app: podName(claim) } }),
      // Sidecars, such as agents that ship the log of changes, must not see the copy.
      initContainers: (spec.initContainers ?? [])
        .filter(({ restartPolicy }) => restartPolicy === undefined)
        .map((container) => ({ ...container, volumeMounts: mountsOf(container) })),
      containers: [server],
      volumes: [...volumes, ...own.map(({ name: volume, emptyDir }) => ({ name: volume, emptyDir }))],
    },
  };
}
