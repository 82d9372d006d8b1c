# shellcheck shell=dash
listens() { timeout 2 bash -c ": </dev/tcp/127.0.0.1/$1" 2>/dev/null; }
has_ended() { ! ctr -n k8s.io tasks ls -q | grep -qx "$1"; }
## restart POD PORT: ends the container, which the kubelet starts again.
##
## This host's kubelet reports to its API server. After 50 s without that, the node's pods are taken out of their Services. So the manifest
## stays in place, as the kubelet registers a new pod before it starts it. And an API server is killed, as it would wait for its watches.
restart() {
  wait_for 30 systemctl is-active --quiet kubelet || fail "$1 of @host@ is not restarted, as no kubelet would start it again; check the kubelet's log on @address@"
  ## Further API servers of this host have containers of the same name.
  for task in $(tasks "$1,labels.\"io.kubernetes.pod.name\"==$1-@host@"); do
    ctr -n k8s.io tasks kill --signal SIGTERM "$task" || true
    wait_for 10 has_ended "$task" || ctr -n k8s.io tasks kill --signal SIGKILL "$task" || true
    wait_for 30 has_ended "$task" || fail "$1 of @host@ does not stop; check containerd's log on @address@"
  done
  ## The kubelet delays a pod that has exited several times in ten minutes by up to five minutes (CrashLoopBackOff). Restarting the kubelet
  ## resets this delay.
  wait_for 45 listens "$2" || systemctl restart kubelet >&2
  wait_for @nodeSeconds@ listens "$2" || fail "$1 of @host@ does not start with its new certificate; check its log on @address@"
}
## An interrupted run may have left a manifest there.
for file in @held@/*.yaml; do [ ! -e "$file" ] || mv -f "$file" /etc/kubernetes/manifests/; done
