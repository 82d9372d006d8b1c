# shellcheck shell=dash
## Prints a host's cluster membership as lines with a key and a value.
say() { [ -z "$2" ] || echo "$1 $2"; }
say cluster "$(cat @hostFolder@/cluster 2>/dev/null)"
[ ! -e /etc/kubernetes/pki/ca.key ] || [ ! -e /etc/kubernetes/pki/etcd/ca.key ] || [ ! -e /etc/kubernetes/pki/sa.key ] || say authorities yes
if [ -e @hostFolder@/join.done ]; then say joined whole; elif [ -e @hostFolder@/join.started ]; then say joined begun; fi
say address "$(sed -n 's/^ *advertiseAddress: //p' @hostFolder@/init.applied 2>/dev/null)"
say moving "$(head -n 1 @hostFolder@/moving 2>/dev/null)"
