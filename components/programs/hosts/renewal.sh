# shellcheck shell=dash disable=SC2154
## Renews this host's certificates when a third of their lifetime is left. systemd runs it without an argument before the kubelet, and then
## with `watch`. Any run can be interrupted, and the next one finishes it.
##
## etcd reads its certificates for each new connection. So no member restarts, and the quorum is never at risk.
if [ "${1:-}" = watch ]; then
  ## The shell then ends after its children. With cgroup v1, systemd could miss their end and delay a shutdown.
  trap 'exit 0' TERM
  while [ -e "$0" ]; do sh "$0" once || sleep 45; sleep 15; done
  exit 0
fi
## A failure at boot must not keep systemd from starting the watch.
if [ -z "${1:-}" ]; then sh "$0" boot || true; exit 0; fi
export HOME=/root
cd /etc/kubernetes/ || exit
[ -e @hostFolder@/init.done ] || [ -e @hostFolder@/join.done ] || exit 0
exec 8>>@hostFolder@/lock
flock -n 8 || exit 0
## The files as they were before kubeadm began to overwrite them, and the containers that have read the old ones.
saved=@hostFolder@/renewal.saved outdated=@hostFolder@/renewal.outdated

## Only these files are flushed, as a whole disk could keep etcd waiting.
commit() { tar -tf $saved | xargs sync; rm $saved; }
restore() { [ ! -e $saved ] || { tar -xf $saved; commit; }; }
restore

## A certificate from a clock that is wrong would be of no use.
openssl verify -CAfile pki/etcd/ca.crt pki/etcd/ca.crt >/dev/null 2>&1 ||
  fail "the CAs of @host@ are not valid at $(date -u), so nothing is renewed; correct its clock, or see docs/runbooks/certificates-expired.md"
lifetime=$(awk -F '[ hm]' '/^certificateValidityPeriod:/ { print $2 * 3600 + $3 * 60 }' @config@)
## is_left N: whether more than the Nth part of each certificate's lifetime is left. One that is not valid yet has none.
is_left() {
  for file in pki/apiserver.crt pki/apiserver-kubelet-client.crt pki/apiserver-etcd-client.crt pki/etcd/peer.crt; do
    [ -e "$file" ] || continue
    openssl x509 -checkend $((lifetime / $1)) -noout -in "$file" >/dev/null 2>&1 || return 1
    [ "$(date -d "$(openssl x509 -startdate -noout -in "$file" | cut -d = -f 2)" +%s)" -le "$(date +%s)" ] || return 1
  done
}

issue() {
  ## kubeadm would leave empty files on a full disk.
  [ "$(stat -f -c %f .)" -gt 16384 ] || fail "the disk of @host@ is full, so its certificates are not renewed"
  { find pki -type f; find . -maxdepth 1 -name '*.conf' ! -name kubelet.conf; } | tar -cf $saved.new -T -
  sync $saved.new
  mv $saved.new $saved
  { kubeadm certs renew all --config @config@ >&2 && is_left 3; } ||
    { restore; fail "kubeadm could not renew the certificates of @host@; its output is above"; }
  ## Further controller managers and schedulers of this host have copies with another port.
  for copy in controller-manager[0-9].conf scheduler[0-9].conf; do
    [ ! -e "$copy" ] || sed "s|^ *server: .*|$(grep '^ *server: ' "$copy")|" "${copy%[0-9].conf}.conf" | put "$copy" 600
  done
  ## An API server reads new files by itself, but the certificate that it makes for its own requests expires too.
  for name in kube-apiserver kube-controller-manager kube-scheduler kube-vip; do
    ! systemctl is-active --quiet containerd || tasks $name | sed "s/^/$name /"
  done | put $outdated 600
  commit
  echo "the certificates of @host@ are renewed"
}

api() { kubectl --kubeconfig admin.conf --server "https://127.0.0.1:${port:-6443}" --request-timeout 10s --namespace kube-system "$@" 2>/dev/null; }
# shellcheck disable=SC2043
is_ready() (for port in @ports@; do api get --raw '@readyPath@' >/dev/null || exit 1; done)
## Hosts take turns by the annotation of a ConfigMap, which has the holder and the end of its turn.
take_turn() {
  api create configmap quorum-renewal >/dev/null || true
  # shellcheck disable=SC2046
  set -- $(api get configmap quorum-renewal --output 'jsonpath={.metadata.resourceVersion} {.metadata.annotations.turn}')
  [ $# -gt 0 ] || return 1
  [ "${2:-@host@}" = @host@ ] || [ "$3" -lt "$(date +%s)" ] || return 1
  api annotate configmap quorum-renewal --overwrite --resource-version "$1" "turn=@host@ $(($(date +%s) + 900))" >/dev/null
}

has_ended() { ! tasks "$1" | grep -qx "$2"; }
are_running() { [ "$(tasks "$1" | wc -l)" -ge "$(grep -c "^$1 " $outdated)" ]; }
## The kubelet starts the container again. Its manifest stays in place, so a loss of power leaves nothing to restore.
restart() {
  ! has_ended "$1" "$2" || return 0
  ctr -n k8s.io tasks kill --signal SIGTERM "$2" || true
  wait_for 10 has_ended "$1" "$2" || { ctr -n k8s.io tasks kill --signal SIGKILL "$2" || true; wait_for 10 has_ended "$1" "$2"; }
  ## The kubelet delays a container that has exited several times, until the kubelet itself restarts.
  wait_for 45 are_running "$1" || systemctl restart kubelet
  { wait_for 60 are_running "$1" && wait_for 120 is_ready; } || fail "$1 of @host@ is not ready with its new certificates; check its log in /var/log/pods"
}

if [ -e kubelet.conf ]; then
@kubeletCredentials@
fi
if [ "$1" = boot ]; then is_left 20 || issue; exit 0; fi
if is_left 3 && [ ! -e $outdated ]; then exit 0; fi
has_turn=true
if ! { [ -e admin.conf ] && take_turn; }; then
  has_turn=false
  ## A host without a working API server has nothing to take from the others.
  if [ -e admin.conf ] && is_ready && is_left 20; then exit 0; fi
fi
is_left 3 || issue
while read -r name container; do restart "$name" "$container" </dev/null; done <$outdated
## The only controller manager would otherwise wait a minute for the Lease of its earlier process.
systemctl start quorum-release-leases 2>/dev/null || true
rm $outdated
echo "the new certificates of @host@ are in use"
[ $has_turn = false ] || wait_for 10 api annotate configmap quorum-renewal turn- >/dev/null
