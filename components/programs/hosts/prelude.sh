# shellcheck shell=dash
## The start of every host step. POSIX shell, as the host's login shell runs it.
set -eu
umask 077
## ctr would repeat these at each call, and push the cause of a failure out of the last lines.
export CONTAINERD_SUPPRESS_DEPRECATION_WARNINGS=1
## Not exported: kubeadm copies them into the control plane's pods, and kubectl sends its requests there.
proxies=$(export -p | grep -i '^[^=]*_proxy=' || true)
for variable in $(echo "$proxies" | sed -n 's/=.*//; s/.* //p'); do unset "$variable"; done
fail() { echo "$1" >&2; exit 1; }
## put FILE MODE writes a file atomically, so that a killed step leaves no truncated file.
put() { mkdir -p "$(dirname "$1")"; cat > "$1.new"; chmod "$2" "$1.new"; mv -f "$1.new" "$1"; }
## wait_for SECONDS COMMAND...
wait_for() { tries=$1; shift; until "$@"; do tries=$((tries - 1)); [ "$tries" -gt 0 ] || return 1; sleep 1; done; }
