# shellcheck shell=dash
## Sets size and free in MiB, percent and mount, for the fuller of the two file systems that the kubelet watches. Writes no file.
measure_disk() {
  # shellcheck disable=SC2046
  set -- $(df -Pm /var/lib/kubelet /var/lib/containerd 2>/dev/null | awk 'NR > 1 { print $2, $4, $5 + 0, $6 }' | sort -rn -k 3)
  # shellcheck disable=SC2034
  size=$1 free=$2 percent=$3 mount=$4
}
## Prints that disk and its three largest volumes as JSON. The provisioner names a directory VOLUME_NAMESPACE_CLAIM.
describe_disk() {
  volumes=$(find "$mount" -xdev -maxdepth 7 -path /var/lib/containerd -prune -o -type d -name 'pvc-*_*_*' -prune -exec du -smx {} + 2>/dev/null |
    sed -n 's|^\([0-9][0-9]*\)[[:space:]].*/pvc-[0-9a-f-]*_\([a-z0-9-]*\)_\([a-z0-9.-]*\)$|\1 \2/\3|p' | sort -rn |
    awk 'NR <= 3 { printf "%s{\"claim\":\"%s\",\"usedMiB\":%s}", (NR > 1 ? "," : ""), $2, $1 }')
  echo "{\"mount\":\"$mount\",\"sizeMiB\":$size,\"percent\":$percent,\"volumes\":[$volumes]}"
}
## The cache is in memory, as the disk may be full.
kubectl_as() { account=$1; shift; kubectl --kubeconfig "/etc/kubernetes/$account.conf" --cache-dir /run/quorum-watch/cache --request-timeout 10s "$@"; }
has_no_pressure() { [ "$(kubectl_as kubelet get node @host@ -o 'jsonpath={.status.conditions[?(@.type=="DiskPressure")].status}' 2>/dev/null)" = False ]; }
