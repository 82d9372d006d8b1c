# shellcheck shell=bash
## The requests run in parallel.
for file in /etc/kubernetes/manifests/*.yaml; do [ ! -e "$file" ] || say pod "$(basename "$file" .yaml)"; done
[ ! -e @hostFolder@/facts.applied ] || sed 's/^/fact /' @hostFolder@/facts.applied
for file in /etc/kubernetes/pki/apiserver.crt /etc/kubernetes/pki/etcd/server.crt; do
  [ ! -s $file ] || openssl x509 -checkend 0 -noout -in $file >/dev/null 2>&1 || say expired $file
done
## Uses this host's API server, as the endpoint may be unreachable.
api() { [ ! -e /etc/kubernetes/admin.conf ] || kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://127.0.0.1:6443 --request-timeout @requestSeconds@s "$@" 2>/dev/null; }
## ask CLUSTER POD PORT
ask() {
  [ -e /etc/kubernetes/manifests/$2.yaml ] || return 0
  listed=$(etcd_ctl member list --endpoints https://127.0.0.1:$3 --command-timeout @requestSeconds@s 2>/dev/null) || return 0
  echo "$listed" | sed "s/^/$1-member /"
  echo "$listed" | {
    while IFS=, read -r _ _ _ _ client _; do
      [ "$client" = " " ] || say "$1-status" "$(etcd_ctl endpoint status --endpoints "$(echo $client)" --command-timeout @requestSeconds@s -w json 2>/dev/null)" &
    done
    wait
  }
}
exec 3< <(api get nodes -o @nodes@)
exec 4< <(api get pods -n kube-system -l app.kubernetes.io/name=keepalived -o @addressHolders@)
exec 5< <(api get configmap @leavingRecords@ -n kube-system --ignore-not-found -o 'jsonpath={.data}')
ask main etcd 2379
ask events events-etcd 2479
cat <&3
cat <&4
say leaving "$(cat <&5)"
echo "host @host@"
