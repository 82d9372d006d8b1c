# shellcheck shell=dash
## Deletes the control plane's files, keys and data from a host that stays a node. Its kubelet and pods keep running.
systemctl disable --now quorum-renew >/dev/null 2>&1 || true
rm -f /etc/systemd/system/quorum-renew.service
for file in /etc/kubernetes/manifests/*etcd*.yaml; do [ ! -e "$file" ] || rm -f "$file"; done
wait_for @endSeconds@ closed 2379 || fail "etcd of @host@ does not stop; check that its kubelet runs (systemctl status kubelet on @address@)"
for data in /var/lib/etcd /var/lib/etcd[0-9]* /var/lib/events-etcd*; do rm -rf "$data/member"; done
find /etc/kubernetes -maxdepth 1 -name '*.conf' ! -name kubelet.conf -exec rm -f {} +
find /etc/kubernetes/pki -type f ! -path /etc/kubernetes/pki/ca.crt -exec rm -f {} +
## kubeadm keeps copies of etcd's data from upgrades in tmp.
rm -rf /etc/kubernetes/pki/etcd /etc/kubernetes/tmp
find @hostFolder@ -mindepth 1 -maxdepth 1 ! -name cluster ! -name lock ! -name patches ! -name network ! -name network.sh ! -name 'join.*' -exec rm -rf {} +
: > @hostFolder@/join.started
: > @hostFolder@/join.done
