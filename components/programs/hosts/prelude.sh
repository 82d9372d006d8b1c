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
## Whether containerd or apt has received data in the last two minutes, which also leaves a container the time to start.
is_downloading() {
  runtime_root=$(containerd config dump 2>/dev/null | sed -n "s/^root = [\"']\(.*\).$/\1/p")
  [ -n "$runtime_root" ] || runtime_root=/var/lib/containerd
  [ -n "$(find "$runtime_root/io.containerd.content.v1.content" /var/cache/apt/archives/partial /var/lib/apt/lists/partial -type f -mmin -2 ! -newermt '1 minute' 2>/dev/null)" ]
}
## wait_for SECONDS COMMAND... A wait of three minutes or more is for a pod or a lock, so it goes on while a download on this host does.
wait_for() {
  tries=$1 is_long=$(($1 >= 180))
  shift
  until "$@"; do
    tries=$((tries - 1))
    if [ "$tries" -le 0 ]; then
      [ "$is_long" = 1 ] && is_downloading || return 1
      echo "waiting for a download on this host" >&2
      tries=30
    fi
    sleep 1
  done
}
