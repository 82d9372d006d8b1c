# shellcheck shell=dash
if [ -e @folder@/firewall.sh ]; then
  systemctl disable --now quorum-firewall >/dev/null 2>&1 || true
  nft 'add table inet quorum; delete table inet quorum' || true
  ## Without its record, the step runs again when the firewall is turned back on.
  for file in /var/lib/quorum/steps/*-firewall.sha256 /etc/systemd/system/quorum-firewall.service @folder@/firewall.sh; do
    rm -f "$file"
  done
fi
