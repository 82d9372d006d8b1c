# shellcheck shell=dash
known_peers() { cat @folder@/peers 2>/dev/null || true; }
## set_peers LINES stores and applies the list. Of lines with the same name, address, pod range or key, the first one counts.
set_peers() {
  ## The lines come from other hosts, and become part of rules.
  ! printf '%s\n' "$1" | grep -Evx '([a-z0-9.-]+ [0-9.]+ [0-9./-]+ (-|[A-Za-z0-9+/]{43}=) [0-9.,]+)?' >&2 || fail "the line above does not describe a host, so the list of peers is unchanged; remove it from @folder@/peers, or from the output of the login shell"
  printf '%s\n' "$1" | awk 'NF {
    for (i = 1; i <= 4; i++) if ($i != "-" && (i, $i) in taken) next
    for (i = 1; i <= 4; i++) taken[i, $i] = 1
    print
  }' | put @folder@/peers 600
  sync @folder@/peers
  for script in @folder@/firewall.sh @folder@/wireguard.sh; do [ ! -e "$script" ] || "$script" >&2; done
}
