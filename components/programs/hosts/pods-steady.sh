# shellcheck shell=dash
## A kubelet of another minor version replaces the static pods, some seconds after its node is Ready. So one healthy check proves nothing.
api_ready() { kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://@address@:@port@ --request-timeout 5s get --raw '@readyPath@' >/dev/null 2>&1; }
## On a busy host a check takes seconds, and the host is cordoned meanwhile. So 30 seconds of healthy checks are enough too.
passed=0
steady() {
  @checks@ || { passed=0; return 1; }
  [ "$passed" -gt 0 ] || healthy_since=$(date +%s)
  passed=$((passed + 1))
  [ "$passed" -ge 20 ] || [ $(($(date +%s) - healthy_since)) -ge 30 ]
}
wait_for @nodeSeconds@ steady || fail "the control plane of @host@ does not stay healthy after this step; check the logs on @address@ (/var/log/pods)"
