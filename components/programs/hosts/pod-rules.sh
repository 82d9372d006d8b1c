# shellcheck shell=dash
## Lets pods connect. The rules stand before one that rejects everything, but after the administrator's other rules, which still apply.
iptables -w -t nat -C POSTROUTING -s @podSubnet@ ! -d @podSubnet@ -j MASQUERADE 2>/dev/null ||
  iptables -w -t nat -A POSTROUTING -s @podSubnet@ ! -d @podSubnet@ -j MASQUERADE
## catch_all CHAIN prints the number of such a rule.
catch_all() { iptables -w -S "$1" | grep '^-A' | grep -nE '@catchAllRule@' | sed -n '1s/:.*//p'; }
## accept CHAIN MATCH..., with the matches in the order in which iptables prints them.
accept() {
  chain=$1
  shift
  last=$(catch_all "$chain")
  if [ -z "$last" ]; then
    iptables -w -t filter -C "$chain" "$@" -j ACCEPT 2>/dev/null || iptables -w -t filter -A "$chain" "$@" -j ACCEPT
  elif ! iptables -w -S "$chain" | head -n "$last" | grep -qxF -e "-A $chain $* -j ACCEPT"; then
    iptables -w -D "$chain" "$@" -j ACCEPT 2>/dev/null || true
    iptables -w -I "$chain" "$(catch_all "$chain")" "$@" -j ACCEPT
  fi
}
accept FORWARD -s @podSubnet@
accept FORWARD -d @podSubnet@
## Pods reach the API server and the kubelet of their own host through their links.
[ -z "$(catch_all INPUT)" ] || accept INPUT -s @podSubnet@ -i veth+
