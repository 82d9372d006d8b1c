import { contentHash, shellText } from "../../util/index.ts";
import { diskReserveLines, kubeletDocument, oldFileLines, reservedLines } from "../hardening/index.ts";
import {
  hostDirectory,
  type KubeadmSettings,
  nodeSeconds,
  patchesDirectory,
  pki,
  type PlannedHost,
} from "../layout/index.ts";
import { keepProxy } from "./kept-proxy.ts";
import { membersDirectory } from "./member-functions.ts";
import { etcdClientPort, etcdFunctions, spareLine } from "./operation.ts";

/** Directory with the previous manifests, until a change is verified. */
const before = `${hostDirectory}/before`;

/**
 * Lines that apply changed settings to the API server, controller manager, scheduler and etcd of a member, and wait for them.
 *
 * If a component does not become ready, its previous manifest is restored, so that a wrong setting costs the member a restart
 * and not the cluster its control plane; the component's output is shown, and the step fails. A run that was interrupted
 * while waiting first restores the previous manifests.
 */
export function memberLines(settings: KubeadmSettings, host: PlannedHost, config: string): string[] {
  return [
    ...servingCertificateLines(config),
    shellText("hosts/part-changes.sh", { host: host.name, address: host.address, before, nodeSeconds }),
    keepProxy,
    `mkdir -p ${before}`,
    `for part in kube-apiserver kube-controller-manager kube-scheduler; do begin $part; done`,
    `keep_proxy kubeadm init phase control-plane all --config ${config} >&2`,
    `for part in kube-apiserver kube-controller-manager kube-scheduler; do finish $part; done`,
    ...etcdLines(host, config),
    ...oldFileLines(settings),
  ];
}

/** Lines that create the API server's certificate with the names in a kubeadm configuration. A running API server reads it by itself. */
export function servingCertificateLines(config: string): string[] {
  return [
    `for file in crt key; do [ ! -e ${pki}/apiserver.$file ] || mv -f ${pki}/apiserver.$file ${pki}/apiserver.$file.old; done`,
    `kubeadm init phase certs apiserver --config ${config} >&2`,
  ];
}

/**
 * Lines that apply changed settings to etcd. On a host that joined, etcd's manifest lists the members that existed then; a new manifest by kubeadm
 * would only list the host itself, which would bootstrap another cluster should the data ever be lost.
 *
 * On a cluster with one host this takes minutes: the API server is down with etcd, and a kubelet that waits for its responses
 * about volume claims unmounts the old pod's volumes only after two minutes (137 s measured). Other pods keep running.
 */
function etcdLines(host: PlannedHost, config: string): string[] {
  const { name, address } = host;
  return [
    etcdFunctions,
    shellText("hosts/etcd-change.sh", {
      host: name,
      address,
      config,
      before,
      nodeSeconds,
      members: membersDirectory,
      made: `${hostDirectory}/etcd`,
      waitForOthers: spareLine(`etcd of ${name}`, `https://127.0.0.1:${etcdClientPort}`, " with its changed settings"),
    }),
  ];
}

/** Script that applies changed settings to a running kubelet. */
export function kubeletScript(settings: KubeadmSettings, host: PlannedHost): string {
  const reserved = [...reservedLines(settings, host, patchesDirectory), ...diskReserveLines(settings, host)].join("\n");
  return shellText("hosts/kubelet-change.sh", {
    host: host.name,
    address: host.address,
    settings: contentHash({ settings: JSON.stringify(kubeletDocument(settings, host)), reserved }),
    kept: `${hostDirectory}/kubelet-before.yaml`,
    patches: patchesDirectory,
  });
}
