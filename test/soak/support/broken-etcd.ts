import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { OwnHosts } from "../../e2e/support/own-hosts.ts";

/** Prints the ID of the running etcd container on a host, or nothing if there is none. */
export const etcdContainer = `$(ctr -n k8s.io containers ls -q 'labels."io.kubernetes.container.name"==etcd' | while read -r id; do ctr -n k8s.io tasks ls -q | grep -x "$id" || true; done)`;

/** A script for a host: corrupts etcd's write-ahead log, so that it no longer starts. */
export const breakLog = `wal=$(ls /var/lib/etcd/member/wal/*.wal | tail -1)
dd if=/dev/urandom of=$wal bs=4k seek=1 count=4 conv=notrunc 2>/dev/null
ctr -n k8s.io tasks kill -s SIGKILL ${etcdContainer}
sleep 5`;

/** A script for a host: deletes etcd's data, so that it bootstraps an empty cluster, as kubeadm's manifest of a first host does. */
export const emptyData = `mv /etc/kubernetes/manifests/etcd.yaml ~/
for i in $(seq 60); do [ -n "${etcdContainer}" ] || break; sleep 1; done
rm -rf /var/lib/etcd/member
mv ~/etcd.yaml /etc/kubernetes/manifests/
for i in $(seq 60); do [ -d /var/lib/etcd/member/snap ] && break; sleep 1; done
sleep 5`;

/** Takes a snapshot of etcd and copies it from the host to a directory. @returns the file */
export async function saveSnapshot(own: OwnHosts, host: string, directory: string, name: string): Promise<string> {
  await own.etcdctl(host, `snapshot save ~/${name} >&2`);
  const file = join(directory, name);
  writeFileSync(file, Buffer.from(await own.ssh(host, `base64 ~/${name}; rm ~/${name}`), "base64"));
  return file;
}

/** The state of a control-plane host, without time-dependent parts. */
export function stateOf(own: OwnHosts, host: string): Promise<string> {
  // Without backups: kubeadm keeps one of the kubelet's configuration in tmp whenever it writes that again.
  return own.ssh(
    host,
    `ls /etc/kubernetes /etc/kubernetes/manifests /etc/kubernetes/pki /etc/kubernetes/pki/etcd | grep -v -e '\\.old$' -e '^tmp$'
ls -d /var/lib/etcd/member
[ ! -e /etc/kubernetes/quorum/recoveries/under-way ] || echo under way
[ ! -e /etc/kubernetes/quorum/recoveries/joining ] || echo joining
[ ! -e /etc/kubernetes/quorum/recoveries/fixing ] || echo fixing
cat /etc/kubernetes/quorum/facts.applied`,
  );
}
