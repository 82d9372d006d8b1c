# shellcheck shell=dash
# shellcheck disable=SC2043
## Prints what keeps pods on nodes: volumes on their disks, and pods that a drain cannot evict.
export KUBECONFIG=@adminKubeconfig@
kubectl get pv -o 'jsonpath=@volumes@'
## The operator moves the primary of these Clusters once its node is cordoned, which a dry run does not do.
kubectl get clusters.postgresql.cnpg.io -A -o 'jsonpath={range .items[?(@.status.readyInstances>1)]}switches {.metadata.namespace} {.status.currentPrimary}{"\n"}{end}' 2>/dev/null || true
for node in @nodes@; do
  kubectl get node "$node" >/dev/null 2>&1 || continue
  kubectl drain "$node" --ignore-daemonsets --delete-emptydir-data --dry-run=server --timeout=6s 2>&1 >/dev/null | grep -E '^(cannot delete|error when evicting)' | sort -u | sed "s/^/blocked $node /"
done
echo complete
