# shellcheck shell=dash disable=SC2043,SC2050
## No rule of another table can accept what ufw drops. Hosts may also be allowed by their subnet, so a missing one is only a warning.
if rules=$(LC_ALL=C ufw status 2>/dev/null) && echo "$rules" | grep -q '^Status: active'; then
  allows() { echo "$rules" | grep ALLOW | grep -qwF "$1"; }
  commands=
  for source in @sources@; do allows "$source" || commands="${commands}ufw allow from $source; "; done
  message="@key@ has ufw active, which by default drops connections between hosts and from pods; run '${commands}@others@' on @address@, or 'ufw disable'"
  [ @refuses@ = false ] || [ -e @hostFolder@/init.done ] || [ -e @hostFolder@/join.done ] || allows @podSubnet@ || fail "$message"
  [ -z "$commands" ] || echo "warning: $message" >&2
fi
