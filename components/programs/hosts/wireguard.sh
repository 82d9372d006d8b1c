#!/bin/sh
# Configures the tunnel to the pods of other hosts. With `watch`, it creates the interface, and restores it and its route.
set -eu
umask 077
exists() { ip link show @device@ >/dev/null 2>&1; }
# While the tunnel is down, packets for pods must not take the default route, unencrypted.
ip route replace blackhole @podSubnet@ metric 1000
if [ "${1:-}" = watch ]; then
  while :; do
    ## Some releases of the package call the program `wireguard`.
    exists || ip link add @device@ type wireguard || "$(command -v wireguard-go || echo wireguard)" @device@
    ip route show @podSubnet@ | grep -q @device@ || "$0"
    sleep 2
  done
fi
exists || exit 0
exec 7<@keyFile@
flock 7
{
  printf '[Interface]\nListenPort = @port@\nPrivateKey = '
  openssl pkey -in @keyFile@ -outform DER | tail -c 32 | base64
  [ ! -e @folder@/peers ] || awk '$1 != "@host@" && $4 != "-" {
    printf "[Peer]\nPublicKey = %s\nEndpoint = %s:@port@\nAllowedIPs = %s\nPersistentKeepalive = 25\n", $4, $2, $3
  }' @folder@/peers
} >/etc/wireguard/@device@.conf
ip link set @device@ mtu "$(cat @folder@/mtu)" up
wg syncconf @device@ /etc/wireguard/@device@.conf
ip address replace @source@/32 dev @device@
ip route replace @podSubnet@ dev @device@ src @source@
