# shellcheck shell=dash disable=SC2050
## Changes nothing. Rejects the new address of a cluster's only host if it is a mistake, or if the cluster would not work there.
key=quorum:controlPlane.hosts.@host@
ip -o -4 address show to @address@ | grep -q . || fail "$key.address is @address@, but no interface of that machine has it; set address to one that 'ip -4 address' shows there, and sshAddress to @address@"
name=$(sed -n '/^nodeRegistration:/{n;s/^ *name: //;s/"//g;p;q;}' @hostFolder@/init.applied)
[ "$name" = @host@ ] || fail "$key is the host $name of the cluster, whose volumes are tied to that name; name it $name"
if [ -n "$(awk 'NF && $1 != "@host@"' @networkFolder@/peers 2>/dev/null)" ] || grep -qs '^route replace ' @hostFolder@/network.sh; then
  fail "quorum:controlPlane.hosts has only @host@, but its cluster has further hosts; restore them, and see docs/clusters/control-plane-operations.md#a-changed-address"
fi
grep -qxF "network.podSubnet @allPods@" @hostFolder@/facts.applied || fail "quorum:controlPlane.network.podSubnet is @allPods@, but the cluster was created with another range, which cannot be changed; restore the value"
## flannel reads the range from the node, where it cannot be changed.
if [ @plugin@ = flannel ]; then
  range=$(sed -n 's/.*"subnet": "\(.*\)".*/\1/p' @cniFile@)
  [ "$range" = "@podSubnet@" ] || fail "$key.podSubnet would become @podSubnet@, but with flannel a node keeps its range; set it to $range"
fi
if [ @hasOwnName@ = true ] && getent ahostsv4 @endpointHost@ | cut -d" " -f1 | grep -qxF @previous@; then
  fail "quorum:controlPlane.endpoint is @endpointHost@, which still leads to @previous@ on @host@; point it to @address@ first"
fi
