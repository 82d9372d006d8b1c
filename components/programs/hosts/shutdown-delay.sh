# shellcheck shell=dash disable=SC2170
## The kubelet delays a shutdown with a lock of logind, before any service stops. If logind allows less time than the kubelet needs when
## that starts, it may take no lock at all.
delays() {
  microseconds=$(busctl get-property org.freedesktop.login1 /org/freedesktop/login1 org.freedesktop.login1.Manager InhibitDelayMaxUSec 2>/dev/null) &&
    [ "${microseconds#t }" -ge @seconds@000000 ]
}
if ! delays; then
  (umask 022; printf '[Login]\nInhibitDelayMaxSec=@seconds@\n' | put /etc/systemd/logind.conf.d/90-quorum.conf 644)
  { systemctl start dbus systemd-logind && systemctl kill --signal=HUP systemd-logind && wait_for 10 delays; } >&2 ||
    echo "warning: @key@ has no systemd-logind that delays a shutdown by @seconds@ s, so a reboot does not wait for its pods; install dbus on @address@, set InhibitDelayMaxSec=@seconds@ for logind, and restart the kubelet" >&2
fi
