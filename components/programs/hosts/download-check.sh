# shellcheck shell=dash disable=SC2016,SC2043,SC2050
## Changes nothing. Kubernetes' sites answer 403 to some addresses of hosting providers. Any other failure may pass, so it is a warning.
## ask KIND URL prints the kind, the site, its status, and that of the proxy's tunnel.
ask() {
  site=${2#*://}
  echo "$1 ${site%%/*} $(curl -sL -o /dev/null --max-time 10 -w '%{http_code} %{http_connect}' "$2" || true)"
}
## A containerd that is there already may have images, mirrors or a proxy of its own.
command -v containerd >/dev/null && registry_kind=optional || registry_kind=@registryKind@
answers=$(
  command -v curl >/dev/null || exit 0
  if [ -n "${installs:-}" ] && [ @downloads@ = true ]; then
    [ -x @folder@/kubectl ] || (use_proxy; ask required https://dl.k8s.io/release/v@version@/bin/linux/amd64/kubeadm.sha256) &
    [ -e @marker@ ] || (use_proxy; ask runtime @runtimeUrl@) &
  fi
  ## containerd gets only the stack's proxy.
  @registryProxy@
  for url in @registries@; do
    site=${url#*://}
    site=${site%%/*}
    [ -e "/etc/containerd/certs.d/${site#registry-1.}" ] || [ -e /etc/containerd/certs.d/_default ] || ask "$registry_kind" "$url" &
  done
  wait
)
sites() { echo "$answers" | sort -k 2 | awk "$1"' { printf "%s%s", comma, $2; comma = ", " }'; }
failed=$(sites '$1 == "runtime" && $3 != 200')
[ -z "$failed" ] || echo "warning: @subject@ cannot download from $failed, so it may keep an old containerd, and a runc with published container escapes; allow that site (docs/guides/server-upkeep.md#containerd)" >&2
failed=$(sites 'NF > 1 && $1 != "runtime" && ($1 == "required" ? $3 + 0 == 0 && $4 != 403 : $3 + 0 == 0 || $3 == 403)')
[ -z "$failed" ] || echo "warning: @subject@ cannot reach $failed; unless it has those files and images or a mirror of them, check its DNS, its firewall and quorum:controlPlane.proxy" >&2
failed=$(sites '$1 == "required" && $4 == 403')
[ -z "$failed" ] || fail "the proxy of @subject@ answers 403 for $failed, so Kubernetes cannot be installed; allow that in the proxy, or @otherwise@"
failed=$(sites '$1 == "required" && $3 == 403')
[ -z "$failed" ] || fail "@subject@ gets 403 from $failed, so Kubernetes cannot be installed; some addresses of hosting providers are blocked there, so give the server another address or rent another one, or @otherwise@"
