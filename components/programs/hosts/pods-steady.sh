# shellcheck shell=dash
## A kubelet of another minor version replaces the static pods, some seconds after its node is Ready. So one healthy check proves nothing.
api_ready() { kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://@address@:@port@ --request-timeout 5s get --raw '@readyPath@' >/dev/null 2>&1; }
passed=0
steady() { if @checks@; then passed=$((passed + 1)); else passed=0; fi; [ "$passed" -ge 20 ]; }
wait_for @nodeSeconds@ steady || fail "the control plane of @host@ does not stay healthy after this step; check the logs on @address@ (/var/log/pods)"
