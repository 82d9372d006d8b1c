# shellcheck shell=bash
say clock "$(date +%s)"
[ ! -s @hostFolder@/encryption/keys ] || say keys yes
[ ! -e /etc/kubernetes/pki/etcd/server.crt ] || openssl x509 -checkend 0 -noout -in /etc/kubernetes/pki/etcd/server.crt >/dev/null 2>&1 || say expired yes
id=$(cut -d" " -f1 @hostFolder@/recoveries/under-way 2>/dev/null)
[ -z "$id" ] || { say recovery "$(cat @hostFolder@/recoveries/under-way)"; [ ! -e "@hostFolder@/recoveries/$id/restored" ] || say restored yes; say seen "$(cat "@hostFolder@/recoveries/$id/seen" 2>/dev/null)"; }
say raised "$(cat @hostFolder@/recoveries/raised 2>/dev/null)"
for file in /etc/kubernetes/manifests/*.yaml @hostFolder@/recoveries/"$id"/manifests/*.yaml; do [ ! -e "$file" ] || say pod "$(basename "$file" .yaml)"; done
# The file stays if a plain `up` completes the recovery, so it counts only for a week.
[ -z "$(find @hostFolder@/recoveries/joining -mtime -7 2>/dev/null)" ] || say joining yes
for file in @copies@/*.db; do [ ! -e "$file" ] || say copy "$(basename "$file" .db)"; done
say kubeadm "$(kubeadm version -o short 2>/dev/null)"
say kubelet "$(kubelet --version 2>/dev/null | cut -d" " -f2)"
say apiServer "$(sed -n 's|.*image: .*/kube-apiserver:||p' /etc/kubernetes/manifests/kube-apiserver.yaml 2>/dev/null)"
say etcdImage "$(sed -n 's|.*image: .*/etcd:||p' /etc/kubernetes/manifests/etcd.yaml 2>/dev/null)"
# shellcheck disable=SC2043
for folder in @releases@; do [ ! -x "$folder/kubeadm" ] || [ ! -x "$folder/kubelet" ] || [ ! -x "$folder/kubectl" ] || say release "${folder##*/} $("$folder/kubeadm" config images list --kubernetes-version "${folder##*/}" 2>/dev/null | sed -n 's|.*/etcd:||p')"; done
revision_of() { sed -n 's|.*"revision":\([0-9]*\).*|\1|p'; }
# A starting etcd locks its file before it answers, and etcdutl would wait for that lock forever; a locked file is read from a copy.
file_status() (
  exec 7<"$1"
  if flock -s -n 7; then etcd_utl snapshot status "$1" -w json; exit; fi
  copy=@copies@/status.$$
  trap 'rm -f "$copy"' EXIT
  mkdir -p @copies@ && cp "$1" "$copy" && etcd_utl snapshot status "$copy" -w json
)
if status=$(etcd_ctl endpoint status -w json --command-timeout 5s 2>/dev/null) && [ -n "$status" ]; then
  if ! answers https://127.0.0.1:2379; then say etcd alone; elif holds_cluster; then say etcd answers; else say etcd anew; fi
  say alarm "$(echo "$status" | grep -o 'alarm:[A-Z]*' | cut -d: -f2 | sort -u | tr '\n' ' ')"
  say data sound
  say revision "$(echo "$status" | revision_of)"
elif [ -e /var/lib/etcd/member/snap/db ]; then
  say etcd off
  if status=$(file_status /var/lib/etcd/member/snap/db 2>/dev/null); then say data sound; say revision "$(echo "$status" | revision_of)"; else say data broken; fi
fi
echo "host @host@"
