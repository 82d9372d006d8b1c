# shellcheck shell=dash
## Changes nothing. Prints what a stack file says about a machine.
echo "size $(nproc) $(awk '/^MemTotal:/ { print $2 }' /proc/meminfo) $(df -Pk /var/lib | awk 'END { print $2 }')"
echo "machine $(uname -m)"
## This only asks the routing table, for an address that is reserved for documentation.
ip -4 route get 198.51.100.1 2>/dev/null | sed -n 's/.* src \([0-9.]*\).*/address \1/p'
ip -4 -o address show scope global | sed -n 's/.* inet \([0-9.]*\).*/address \1/p'
cat /etc/ssh/ssh_host_ed25519_key.pub /etc/ssh/ssh_host_ecdsa_key.pub 2>/dev/null | awk '{ print "key", $1, $2 }'
