# shellcheck shell=dash
## find_etcdutl sets etcd_image unless the host has etcdutl. A new machine has only the kubeadm.yaml of its recovery.
find_etcdutl() {
  etcd_image=
  if command -v etcdutl >/dev/null; then return; fi
  etcd_image=$(cat /etc/kubernetes/manifests/etcd.yaml @hostFolder@/recoveries/*/manifests/etcd.yaml 2>/dev/null | sed -n 's|^ *image: *||p' | head -1)
  for etcd_config in @hostFolder@/init.yaml @hostFolder@/recoveries/*/kubeadm.yaml; do
    [ -n "$etcd_image" ] || etcd_image=$(kubeadm config images list --config "$etcd_config" 2>/dev/null | grep /etcd: || true)
  done
  [ -n "$etcd_image" ] || fail "there is no etcdutl on $(hostname), and no manifest has etcd's image; install etcdutl"
  ctr -n k8s.io images ls -q | grep -qx "$etcd_image" || (eval "${proxies:-}"; ctr -n k8s.io images pull "$etcd_image") >&2 || fail "there is no etcdutl on $(hostname), and image $etcd_image cannot be pulled; install etcdutl"
}
## etcd_utl runs etcdutl on the host or from etcd's image; etcd need not run.
etcd_utl() {
  find_etcdutl
  if [ -z "$etcd_image" ]; then etcdutl "$@" </dev/null; return; fi
  ctr -n k8s.io run --rm --mount type=bind,src=/var/lib,dst=/var/lib,options=rbind:rw "$etcd_image" "quorum-utl-$$-$(date +%N)" etcdutl "$@" </dev/null
}
