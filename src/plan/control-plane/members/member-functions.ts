import { hostDirectory, nodeSeconds, type PlannedHost } from "../layout/index.ts";
import { etcdFunctions, spareLine } from "./operation.ts";
import { staticPodFunctions } from "./static-pods.ts";
import { shellText } from "../../util/index.ts";

/** Directory with manifest templates, and the recorded state of each member. */
export const membersDirectory = `${hostDirectory}/members`;
/** Configuration for kubeadm's certificate phases, which only generate etcd's certificates if kubeadm manages etcd. */
export const certificatesConfig = `${hostDirectory}/certificates-etcd.yaml`;

/** Shell functions for etcd members that kubeadm does not create: `etcd_member` and `etcd_change`. */
export function memberFunctions(host: PlannedHost): string[] {
  return [
    etcdFunctions,
    staticPodFunctions(host),
    shellText("hosts/etcd-members.sh", {
      host: host.name,
      address: host.address,
      folder: membersDirectory,
      certificates: certificatesConfig,
      nodeSeconds,
      waitForOthers: spareLine(`$1 of ${host.name}`, "https://127.0.0.1:$2", " with its changed settings"),
    }),
  ];
}
