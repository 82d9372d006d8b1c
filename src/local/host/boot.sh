#!/bin/bash
# The init process of a local host: sets up mounts and the hostname, then starts sshd, containerd and the kubelet's supervisor.
# Called as: boot.sh NAME STATE_DIR, already inside the host's cgroups and its network, mount and UTS namespaces.
set -euo pipefail
name=$1 state=$2
# Removes the environment of the calling shell, such as proxy variables: the host cannot connect to that proxy.
# shellcheck disable=SC2046
unset $(compgen -e)
export PATH=/usr/local/bin:/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin
# Several hosts share one machine's CPUs, so Go programs trade memory for fewer garbage collections.
export GOGC=400

hostname "$name"
# Mounts are invisible outside this namespace; inside, volumes propagate from the kubelet to containers.
mount --make-rprivate /
# The checkout may be in a directory that will be covered by a mount, such as /root.
mount --bind "$state" /mnt
state=/mnt
for folder in etc-upper etc-work var-lib var-log bin home cni; do mkdir -p "$state/$folder"; done
mount -t overlay overlay -o "lowerdir=/etc,upperdir=$state/etc-upper,workdir=$state/etc-work" /etc
# Disables passwords. Without PAM, sshd rejects locked or expired accounts even with the right key, and the machine's root account may be
# one.
echo 'root:*:::::::' >/etc/shadow
mount --bind "$state/var-lib" /var/lib
mount --bind "$state/var-log" /var/log
mount --bind "$state/bin" /usr/local/bin
mount --bind "$state/home" /root
# The host has the machine's CNI plugins; those that the cluster installs stay on the host.
cp --update --preserve=mode,timestamps /usr/lib/cni/* "$state/cni/"
mount --bind "$state/cni" /usr/lib/cni
# These sysctls apply to the whole machine, which must not reboot after an oops because a kubelet requires that of its node.
for setting in "$state"/sysctl/*; do
  mount --bind "$setting" "/proc/sys/$(basename "$setting" | tr . /)"
done
umount /mnt
mount -t tmpfs -o mode=755 tmpfs /run
mount --make-rshared /
mkdir -p /run/sshd /run/quorum /run/netns /run/lock /var/lib/quorum /var/lib/etcd /etc/cni/net.d /etc/kubernetes
chmod 700 /var/lib/etcd
sysctl -q -w net.ipv4.ip_forward=1

/usr/sbin/sshd -f /etc/quorum/sshd_config -E /var/log/sshd.log
keep() { # keep UNIT CONDITION COMMAND...: runs the command again whenever it ends, unless systemctl stopped it
  local unit=$1 condition=$2
  shift 2
  while :; do
    if [ ! -e "/run/quorum/$unit.stopped" ] && eval "$condition"; then
      "$@" >>"/var/log/$unit.log" 2>&1 &
      echo $! >"/run/quorum/$unit.pid"
      wait $! || true
      rm -f "/run/quorum/$unit.pid"
    fi
    sleep 0.5
  done
}
etcd_alone=/etc/systemd/system/kubelet.service.d/20-quorum-etcd.conf
run_kubelet() {
  local KUBELET_KUBEADM_ARGS=""
  [ ! -e /var/lib/kubelet/kubeadm-flags.env ] || . /var/lib/kubelet/kubeadm-flags.env
  # ExecStart of a drop-in overrides the default, as in systemd.
  local own=""
  [ ! -e "$etcd_alone" ] || own=$(sed -n 's/^ExecStart=//p' "$etcd_alone" | tail -n 1)
  # shellcheck disable=SC2086
  [ -z "$own" ] || exec $own
  # shellcheck disable=SC2086
  exec kubelet --bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf \
    --config=/var/lib/kubelet/config.yaml $KUBELET_KUBEADM_ARGS
}
# Restores routes and addresses of the network step, as a systemd unit does at boot.
[ ! -x /etc/kubernetes/quorum/network.sh ] || /etc/kubernetes/quorum/network.sh
[ ! -x /etc/kubernetes/quorum/release-leases.sh ] || /etc/kubernetes/quorum/release-leases.sh >/dev/null 2>&1 &
keep containerd true containerd --config /etc/containerd/config.toml &
keep kubelet "[ -e /var/lib/kubelet/config.yaml ] || [ -e $etcd_alone ]" run_kubelet &
wait
