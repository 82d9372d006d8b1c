#!/bin/sh
# Closes the cluster's ports to all machines but its peers. With `watch`, it restores the table whenever that is deleted.
set -eu
if [ "${1:-}" = watch ]; then
  while sleep 2; do
    ! nft list chain inet quorum input >/dev/null 2>&1 || continue
    "$0"
    # `flush ruleset`, as by nftables.service, also deletes the NAT of pods.
    [ ! -e @hostFolder@/network.sh ] || @hostFolder@/network.sh
  done
  exit 1
fi
peers=$(awk '{ printf ",%s,%s", $2, $5 }' @folder@/peers 2>/dev/null || true)
nft -f - <<RULES
table inet quorum
delete table inet quorum
table inet quorum {
  set hosts { type ipv4_addr; elements = { @address@$peers } }
@chains@
}
RULES
