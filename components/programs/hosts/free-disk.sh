# shellcheck shell=dash disable=SC2154,SC2050
## Gets a node out of disk pressure. It needs no API server, and writes nothing to the disk.
## These are often the largest files, but deleting one corrupts a database, etcd, an image or the system.
is_protected() {
  case $1 in
    */base/[0-9]*/[0-9]* | */pg_wal/* | *.ibd | */ibdata[0-9]* | */ib_logfile[0-9]* | */undo_[0-9]* | *.wt | */WiredTiger* | */member/snap/* | */member/wal/* | */blobs/sha256/*) ;;
    /var/lib/containerd/* | /var/lib/quorum/kubernetes/* | /etc/* | /usr/* | /boot/* | /swap*) ;;
    *) return 1 ;;
  esac
}
## The kubelet mounts each volume again below its pod. du would list a file at whichever path comes first, and that one ends with the pod.
largest_files() {
  pods=/var/lib/kubelet/pods
  find "$mount" -xdev \( -path /var/lib/containerd -o -path "$pods/*/volumes/kubernetes.io~local-volume" -o -path "$pods/*/volume-subpaths" \) -prune \
    -o -type f -size +50M ! -path @ballast@ -exec du -m {} + 2>/dev/null | sort -rn |
    while read -r used path; do is_protected "$path" || printf 'file %s %s\n' "$used" "$path"; done | sed -n 1,5p
}
end_with() {
  echo "disk $(describe_disk)"
  [ "$1" = unneeded ] || largest_files
  echo "result $1 $free"
  exit 0
}

ballast_size=@ballastMiB@ reserve=@reserveMiB@
measure_disk
[ @show@ = false ] || end_with shown
file=@file@
if [ -n "$file" ]; then
  refuse_file() { printf '%s\n' "--delete is \"$file\", but $1" >&2; exit 1; }
  if [ ! -f "$file" ] || [ -L "$file" ]; then refuse_file "@host@ has no regular file there; name one that --show lists"; fi
  ! is_protected "$(readlink -f "$file")" || refuse_file "a database or the system needs that file; name one that --show lists, or enlarge the disk"
  ## A deleted file keeps its space for as long as a process has it open.
  [ "$(stat -c %h "$file")" != 1 ] || : >"$file"
  rm -f "$file"
  measure_disk
fi
## A node reports its pressure some seconds late, and not at all while etcd cannot write.
if [ "$free" -gt "$ballast_size" ] && has_no_pressure; then end_with unneeded; fi

mkdir -p /run/quorum-watch
touch /run/quorum-watch/freed
rm -f @ballast@
journalctl --quiet --vacuum-size=100M >/dev/null 2>&1 || true
apt-get clean >/dev/null 2>&1 || true
## Some file systems free blocks in the background.
has_room() { measure_disk; [ "$free" -gt "$reserve" ]; }
wait_for 5 has_room || end_with full
## A running kubelet would keep its condition for five more minutes, and wait as long before it restarts a crashed etcd or database.
systemctl restart kubelet
## A new kubelet reports no pressure until it has measured the disk.
sleep 15
wait_for @waitSeconds@ has_no_pressure || end_with stuck
## A controller manager that has crashed would wait for its own Lease.
for unit in quorum-release-leases @unit@; do systemctl start $unit.service >/dev/null 2>&1 || true; done
measure_disk
end_with freed
