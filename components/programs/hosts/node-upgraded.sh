# shellcheck shell=dash
export KUBECONFIG=/etc/kubernetes/admin.conf
current() { [ "$(kubectl get node @host@ -o jsonpath='{.status.nodeInfo.kubeletVersion}' 2>/dev/null)" = v@version@ ]; }
wait_for @nodeSeconds@ current || fail "node @host@ does not report kubelet version v@version@; check the kubelet's log on @address@"
ready() { [ "$(kubectl get node @host@ -o jsonpath='{.status.conditions[?(@.type=="Ready")].status}' 2>/dev/null)" = True ]; }
wait_for @nodeSeconds@ ready || fail "node @host@ is not Ready at v@version@; check 'kubectl describe node @host@'"
open() { kubectl uncordon @host@ >/dev/null 2>&1; }
wait_for @nodeSeconds@ open || fail "node @host@ is Ready, but cordoned; run 'kubectl uncordon @host@'"
