# shellcheck shell=dash
## First, so that the next run continues an interrupted one.
: | put @marker@ 644
## containerd starts no container if the kernel has AppArmor and its parser is missing.
[ "$(cat /sys/module/apparmor/parameters/enabled 2>/dev/null)" != Y ] || packages="$packages apparmor"
missing=
for package in $packages; do
  [ "$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null)" = installed ] || missing="$missing $package"
done
## apt itself can wait only for the lock of dpkg, not for those of its lists and downloads.
apt_unlocked() {
  output=$(umask 022; use_proxy; LC_ALL=C DEBIAN_FRONTEND=noninteractive apt-get -qq "$@" </dev/null 2>&1) && code=0 || code=$?
  [ "$code" = 0 ] || ! echo "$output" | grep -q 'Could not get lock'
}
apt_get() {
  wait_for 300 apt_unlocked "$@" || fail "another program has held a lock of apt on @host@ for 5 minutes; repeat the command when that has ended: $output"
  echo "$output" >&2
  return "$code"
}
if [ -n "$missing" ]; then
  ## A new server may still run its first updates, which hold the locks.
  timeout 300 cloud-init status --wait >/dev/null 2>&1 || true
  DEBIAN_FRONTEND=noninteractive dpkg --configure -a </dev/null >&2 || true
  # shellcheck disable=SC2086
  { wait_for 5 apt_get update && apt_get install --no-install-recommends $missing; } || fail "apt could not install$missing on @host@; its output is above; check the package sources of @address@"
fi
## Istio and other plugins expect this directory.
(umask 022; mkdir -p /opt/cni/bin)
for plugin in "$(dirname "$(dpkg -L containernetworking-plugins | grep -m 1 '/ptp$')")"/*; do
  [ -e "/opt/cni/bin/${plugin##*/}" ] || ln -sf "$plugin" /opt/cni/bin/
done
