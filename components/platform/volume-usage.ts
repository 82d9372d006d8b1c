import type * as pulumi from "@pulumi/pulumi";
import { textfileDirectory } from "../../src/plan/monitoring/index.ts";
import { shellText, withoutExpansion } from "../../src/plan/util/index.ts";
import { containerResources } from "./container-resources.ts";
import type { PartPod } from "./part-pods.ts";
import { restrictedContainer } from "./restricted.ts";

/**
 * The pod that measures the volumes of local-path on its node. It is root and can read every directory, as volumes belong to any user.
 *
 * @param path directory of the volumes on the node
 */
export function volumeUsagePod(image: pulumi.Input<string>, path: string): PartPod {
  const ofHost = (name: string, directory: string, readOnly: boolean) => ({
    name,
    mountPath: `/${name}`,
    readOnly,
    source: { hostPath: { path: directory, type: "DirectoryOrCreate" } },
  });
  return {
    // The kubelet does not evict a pod of this class when the disk fills, which is when its metrics are needed.
    priorityClassName: "system-node-critical",
    pod: {
      securityContext: { runAsUser: 0, runAsGroup: 0, seccompProfile: { type: "RuntimeDefault" } },
      terminationGracePeriodSeconds: 5,
    },
    volumes: [ofHost("volumes", path, true), ofHost("metrics", textfileDirectory, false)],
    container: {
      name: "volume-usage",
      image,
      command: ["sh", "-c", withoutExpansion(shellText("volume-usage.sh"))],
      env: [
        { name: "VOLUMES", value: "/volumes" },
        { name: "METRICS", value: "/metrics" },
      ],
      securityContext: { ...restrictedContainer, capabilities: { drop: ["ALL"], add: ["DAC_READ_SEARCH"] } },
      resources: containerResources({ cpuMillis: 5, memoryMiB: 64, ephemeralMiB: 16 }),
    },
  };
}
