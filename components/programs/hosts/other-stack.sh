# shellcheck shell=dash disable=SC2050
## Changes nothing. Rejects a host of another cluster or stack. A stack is written as NAME or NAME/OWNER.
own_stack=@stack@
## One without an owner is recognized by its name alone, which is not enough for a new stack.
is_own_stack() { case $1 in */*) [ "$1" = "$own_stack" ] ;; *) [ @isNew@ = false ] && [ "$1" = "${own_stack%/*}" ] ;; esac; }
## Other distributions of Kubernetes keep their files elsewhere.
has_kubelet() { ss -Hltnp 'sport = :10250' 2>/dev/null | grep -qE 'kubelet|k3s|kubelite'; }
if [ ! -e @hostFolder@/cluster ]; then
  if [ -e /etc/kubernetes/admin.conf ] || [ -e /etc/kubernetes/kubelet.conf ] || { [ -n "$own_stack" ] && has_kubelet; }; then
    fail "@host@ belongs to a Kubernetes cluster that quorum did not create; use another server, or deploy to that cluster with a stack of 'npx quorum new STACK --context NAME'"
  fi
else
  its_cluster=$(cat @hostFolder@/cluster)
  its_stack=$(cat @hostFolder@/stack 2>/dev/null || true)
  if [ -n "$own_stack" ] && ! is_own_stack "$its_stack"; then
    ## Earlier releases wrote no such file, and the stack in it may have been deleted since.
    if stacks=$(kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://127.0.0.1:6443 --tls-server-name kubernetes --request-timeout 10s get namespaces --selector quorum.dev/stack --sort-by .metadata.creationTimestamp \
      --output 'jsonpath={range .items[*]}{.metadata.labels.quorum\.dev/stack}/{.metadata.labels.quorum\.dev/owner}{"\n"}{end}' 2>/dev/null); then
      stacks=$(echo "$stacks" | sed 's|/$||')
      if ! echo "$stacks" | grep -qxF "$its_stack"; then
        its_stack=$(echo "$stacks" | head -n 1)
        for each in $stacks; do ! is_own_stack "$each" || its_stack=; done
      fi
    elif [ -z "$its_stack" ] && [ @isNew@ = true ]; then
      fail "@host@ already belongs to cluster $its_cluster, whose API does not answer there; name one of its control-plane hosts, or use another server"
    fi
    [ -z "$its_stack" ] || fail "@host@ already runs stack $(echo "$its_stack" | sed 's|/| of |') in cluster $its_cluster; use another server, or share it: once that stack is deployed with this release and edition 4 or later, re-create this stack's file with 'npx quorum init --host' (docs/guides/shared-server.md)"
  fi
  if [ "$its_cluster" != @cluster@ ]; then
    [ @isNew@ = false ] || fail "@host@ already belongs to cluster $its_cluster; use another server"
    fail "@host@ belongs to cluster $its_cluster, but quorum:controlPlane.clusterName is @cluster@; use another server, or if you have edited that key since this stack was deployed, undo the edit"
  fi
fi
