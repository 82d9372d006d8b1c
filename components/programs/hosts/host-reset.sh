# shellcheck shell=dash
## Removes Kubernetes and the files of quorum's steps from a host. Volumes and snapshots are kept.
[ -e @hostFolder@/cluster ] || exit 0
[ "$(cat @hostFolder@/cluster)" = @cluster@ ] || fail "@host@ (@address@) belongs to cluster $(cat @hostFolder@/cluster), so it is not reset"
systemctl disable --now quorum-network >/dev/null 2>&1 || true
systemctl disable --now quorum-renew >/dev/null 2>&1 || true
rm -f /etc/systemd/system/quorum-renew.service
for unit in quorum-watch.timer quorum-watch.service quorum-release-leases.service; do
  [ ! -e /etc/systemd/system/$unit ] || systemctl disable --now $unit >/dev/null 2>&1 || true
  rm -f /etc/systemd/system/$unit
done
kubeadm reset --force --skip-phases remove-etcd-member >&2 || fail "kubeadm could not reset @host@; its output is above"
if [ -e @hostFolder@/network.sh ]; then sed -n 's/^route replace \([^ ]*\) .*/route del \1/p' @hostFolder@/network.sh | ip -force -batch - >/dev/null 2>&1 || true; fi
ip link delete flannel.1 2>/dev/null || true
if [ -e @hostFolder@/network/wireguard.sh ]; then
  systemctl disable --now quorum-wireguard >/dev/null 2>&1 || true
  ! grep -q ' @apiName@$' /etc/hosts || sed -i '/ @apiName@$/d' /etc/hosts || true
  ip link delete quorum-wg 2>/dev/null || true
  sed -n 's/^ip route replace blackhole/route del blackhole/p' @hostFolder@/network/wireguard.sh | ip -batch - 2>/dev/null || true
fi
@removeFirewall@
rm -rf /etc/kubernetes/tmp /etc/kubernetes/*.conf /etc/cni/net.d/10-quorum.conflist /etc/systemd/system/quorum-network.service \
  /etc/systemd/system/kubelet.service.d/20-quorum-etcd.conf /etc/modules-load.d/quorum.conf /etc/sysctl.d/90-quorum*.conf \
  /etc/systemd/system/quorum-wireguard.service /etc/wireguard/quorum-wg.* /etc/systemd/logind.conf.d/90-quorum.conf \
  /etc/needrestart/conf.d/50-quorum.conf /var/lib/quorum/steps /var/lib/quorum/ballast
for data in /var/lib/etcd /var/lib/etcd[0-9]* /var/lib/events-etcd*; do rm -rf "$data/member"; done
systemctl daemon-reload >/dev/null 2>&1 || true
## Last: without the marker, an interrupted run would take this host for a new one.
find @hostFolder@ -mindepth 1 -maxdepth 1 ! -name cluster ! -name lock -exec rm -rf {} +
rm -rf @hostFolder@
