# shellcheck shell=dash
## Starts the only host at its new address, and changes that in etcd's list of members and in the cluster's objects.
systemctl start kubelet
wait_for @nodeSeconds@ answers https://127.0.0.1:2379 || fail "etcd of @host@ does not start at @address@; check its log there (/var/log/pods)"
etcd_ctl member update "$(members | cut -d, -f1)" --peer-urls https://@address@:2380 >&2
export KUBECONFIG=/etc/kubernetes/admin.conf
## NetworkPolicies get the API's address from this object.
is_published() { [ "$(kubectl --request-timeout 5s get endpointslice kubernetes -o 'jsonpath={.endpoints[*].addresses[*]}' 2>/dev/null)" = @address@ ]; }
wait_for @nodeSeconds@ is_published || fail "the API server of @host@ does not start at @address@; check its log there (/var/log/pods)"
for name in kube-public/cluster-info kube-system/kubeadm-config kube-system/kube-proxy; do
  text=$(kubectl -n "${name%/*}" get configmap "${name#*/}" --ignore-not-found -o yaml)
  changed=$(printf '%s\n' "$text" | readdress)
  [ "$changed" = "$text" ] || printf '%s\n' "$changed" | kubectl replace -f - >&2
done
has_address() { [ "$(kubectl get node @host@ -o 'jsonpath={.status.addresses[?(@.type=="InternalIP")].address}')" = @address@ ]; }
wait_for @nodeSeconds@ has_address || fail "node @host@ does not report @address@; check the kubelet's log there"
## It reads the node's address and the API's only when it starts.
kubectl -n kube-system delete pods --selector k8s-app=kube-proxy >&2
