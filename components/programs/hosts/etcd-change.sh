# shellcheck shell=dash
## Applies changed settings to an etcd that kubeadm manages; etcd-members.sh does so for other members.
if [ ! -e @members@/etcd.yaml ] && { [ -e /etc/kubernetes/manifests/etcd.yaml ] || [ -e @before@/etcd.yaml ]; }; then
  begin etcd
  rm -rf @made@
  mkdir @made@
  KUBEADM_INIT_DRYRUN_DIR=@made@ kubeadm init phase etcd local --dry-run --config @config@ >&2
  ## With the indentation of the new manifest: one that etcd-members.sh has written has another.
  awk '{ at = match($0, /- --initial-cluster(-state)?=/) } NR == FNR { if (at) kept[++count] = substr($0, at); next } at { while (done < count) print substr($0, 1, at - 1) kept[++done]; next } { print }' /etc/kubernetes/manifests/etcd.yaml @made@/etcd.yaml > @made@/kept.yaml
  if ! cmp -s /etc/kubernetes/manifests/etcd.yaml @made@/kept.yaml; then
    @waitForOthers@
    chmod 600 @made@/kept.yaml
    mv -f @made@/kept.yaml /etc/kubernetes/manifests/etcd.yaml
  fi
  rm -rf @made@
  finish etcd
  ## The next host's member restarts only after this one is healthy, also if an earlier run was killed while it waited.
  wait_for @nodeSeconds@ healthy || fail "the API server of @host@ cannot connect to its etcd; check its log on @address@"
fi
