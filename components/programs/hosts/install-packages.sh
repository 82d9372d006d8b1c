# shellcheck shell=dash
## First, so that the next run continues an interrupted one.
: | put @marker@ 644
packages="@packages@"
## containerd starts no container if the kernel has AppArmor and its parser is missing.
[ "$(cat /sys/module/apparmor/parameters/enabled 2>/dev/null)" != Y ] || packages="$packages apparmor"
missing=
for package in $packages; do
  [ "$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null)" = installed ] || missing="$missing $package"
done
apt_get() { (umask 022; use_proxy; DEBIAN_FRONTEND=noninteractive apt-get -qq -o DPkg::Lock::Timeout=300 "$@" </dev/null >&2); }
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
