#!/bin/bash
# Boots systemd from a disk image. Called as: boot.sh IMAGE DIRECTORY, as the first process of new namespaces.
set -euo pipefail
# The mount and its loop device end with the namespace. With barriers, each write of etcd would wait until the whole image is flushed.
mount -o loop,nobarrier "$1" "$2"
cd "$2"
mount -t proc proc proc
# Only the settings of its own network are the server's to change; those of the kubelet are files.
mount --bind proc/sys/net proc/sys/net
mount --rbind proc/sys proc/sys
mount -o remount,bind,ro proc/sys
for setting in etc/kernel-settings/*; do mount --bind "$setting" "proc/sys/$(basename "$setting" | tr . /)"; done
head -n 1 /proc/swaps >etc/no-swaps
mount --bind etc/no-swaps proc/swaps
if [ -e etc/meminfo ]; then mount --bind etc/meminfo proc/meminfo; fi
mount -t sysfs -o ro sysfs sys
if [ -e /sys/fs/cgroup/cgroup.controllers ]; then
  mount -t cgroup2 cgroup2 sys/fs/cgroup
else
  mount -t tmpfs -o mode=755 tmpfs sys/fs/cgroup
  awk '$3 == "cgroup" && $2 ~ "^/sys/" { print $2, $4 }' /proc/mounts | while read -r path options; do
    mkdir ".$path"
    mount -t cgroup -o "$options" cgroup ".$path"
  done
  # systemd would mount the kernel's other controllers, for the whole machine.
  awk 'NR == 1 || $2 != 0' /proc/cgroups >etc/mounted-cgroups
  mount --bind etc/mounted-cgroups proc/cgroups
  mount -o remount,ro sys/fs/cgroup
fi
mount -t tmpfs -o mode=755 tmpfs dev
cp -a /dev/{null,zero,full,random,urandom,tty,kmsg} dev/
mkdir dev/pts dev/shm dev/net
cp -a /dev/net/tun dev/net/
mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
ln -s pts/ptmx dev/ptmx
pivot_root . mnt
umount --lazy /mnt
mount --make-rshared /
exec env -i container=quorum /lib/systemd/systemd --log-target=journal
