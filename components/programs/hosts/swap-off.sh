# shellcheck shell=dash
if [ -n "$(sed 1d /proc/swaps)" ]; then
  ## Covers /etc/fstab, partitions that systemd discovers, and zram.
  systemctl mask --quiet swap.target
  sed -i 's/^[^#].*[[:space:]]swap[[:space:]]/# &/' /etc/fstab
  swapoff -a
fi
