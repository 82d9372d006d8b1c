# shellcheck shell=dash
## kubeadm starts both pods of CoreDNS on the first host, whose failure would then stop all lookups. A new pod prefers another node.
pods=$(kubectl -n kube-system get pods -l k8s-app=kube-dns --field-selector spec.nodeName=@first@ -o name | sed 1d)
# shellcheck disable=SC2086
[ -z "$pods" ] || kubectl -n kube-system delete $pods --timeout=60s >&2 || true
