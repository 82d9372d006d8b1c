#!/bin/sh
## Writes the size of each volume of local-path into a file for node-exporter. The kubelet only knows the usage of their whole disk.
set -u
file=$METRICS/local-volumes.prom

measure() {
  ## The device is how node-exporter names the disk.
  device=$(awk -v path="$VOLUMES" '$2 == path { device = $1 } END { print device }' /proc/mounts)
  echo "# HELP quorum_local_volume_used_bytes Disk space that a volume of local-path takes."
  echo "# TYPE quorum_local_volume_used_bytes gauge"
  ## The provisioner names a directory VOLUME_NAMESPACE_CLAIM. Files that vanish meanwhile make du complain, but not stop.
  (cd "$VOLUMES" && du -skx pvc-*_*_* 2>/dev/null) | awk -v device="$device" '
    $2 ~ /^[a-z0-9._-]+$/ && NF == 2 && split($2, name, "_") == 3 {
      printf "quorum_local_volume_used_bytes{claim=\"%s/%s\",device=\"%s\",volume=\"%s\"} %.0f\n", name[2], name[3], device, name[1], $1 * 1024
    }'
}

trap 'rm -f "$file"; exit 0' TERM
last=
while :; do
  ## Reading every directory is expensive, so it happens once an hour, and when the volumes or the disk's percentage change.
  now="$(date +%H) $(df -P "$VOLUMES" | awk 'END { print $5 }') $(ls "$VOLUMES")"
  if [ "$now" != "$last" ]; then
    measure >"$file.new" && mv "$file.new" "$file" && last=$now
  fi
  sleep 15 &
  wait $!
done
