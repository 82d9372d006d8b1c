#!/bin/bash
# Removes everything from a containerd directory except the unpacked images that stdin lists, one per line.
# Called as: keep-images.sh DIRECTORY STATE_DIR, while no containerd uses the directory.
set -euo pipefail
folder=$1 state=$2
cat >"$state/wanted"
cat >"$state/config.toml" <<TOML
version = 2
root = "$folder"
state = "$state/run"
disabled_plugins = ["io.containerd.grpc.v1.cri"]
[grpc]
  address = "$state/containerd.sock"
TOML
containerd --config "$state/config.toml" --log-level error &
daemon=$!
trap 'kill $daemon; wait $daemon || true' EXIT
export CONTAINERD_ADDRESS=$state/containerd.sock CONTAINERD_NAMESPACE=k8s.io
for _ in $(seq 50); do ! ctr version >/dev/null 2>&1 || break; sleep 0.1; done
ctr containers ls -q | xargs -r ctr containers rm
ctr leases ls -q | xargs -r ctr leases rm
ctr images ls -q | { grep -vxFf "$state/wanted" || true; } | xargs -r ctr images rm --sync >/dev/null
kill $daemon
wait $daemon || true
trap - EXIT
# The container runtime's state of pods.
cd "$folder"
shopt -s extglob
rm -rf !(io.containerd.content.v1.content|io.containerd.metadata.v1.bolt|io.containerd.snapshotter.v1.overlayfs)
