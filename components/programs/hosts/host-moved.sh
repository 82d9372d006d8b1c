# shellcheck shell=dash
## Rejects a new address of a host if it is a mistake. A machine without the marker is new, or was reset by an interrupted run.
key=quorum:controlPlane.hosts.@host@.address
has() { ip -o -4 address show to "$1" | grep -q .; }
has @address@ || fail "$key is @address@, but no interface of that machine has it; set it back to @previous@"
! has @previous@ || fail "$key is @address@, but that machine still has @previous@; set it back, or remove that address from the machine"
joined=$(cat @hostFolder@/join.yaml @hostFolder@/init.yaml 2>/dev/null | sed -n '/^nodeRegistration:/{n;s/^ *name: //;s/"//g;p;q;}')
[ "${joined:-@host@}" = @host@ ] || fail "$key is @address@, but that machine is the host $joined; correct the address"
if [ ! -e @hostFolder@/cluster ] && @hasKubelet@; then
  fail "$key is @address@, which is a new machine, but a kubelet still runs at @previous@; turn that machine off, or set the address back"
fi
