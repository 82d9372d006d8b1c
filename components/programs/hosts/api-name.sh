# shellcheck shell=dash
## Resolves the API's name to all API servers. This runs at each boot too, as cloud-init may write /etc/hosts again.
servers="@servers@"
## A host's own API server comes first, but not during its join: it then accepts connections, and does not answer.
[ ! -e @hostFolder@/join.done ] || servers="@ownFirst@"
## Pods in the host's network, such as kube-proxy, have mounted a copy of the file, so it is changed in place.
for file in /etc/hosts /var/lib/kubelet/pods/*/etc-hosts; do
  [ "$file" = /etc/hosts ] || grep -qs '^# Kubernetes-managed hosts file (host network)' "$file" || continue
  text=$(awk '$2 != "@name@"' "$file"; for server in $servers; do echo "$server @name@"; done)
  [ "$text" = "$(cat "$file")" ] || printf '%s\n' "$text" >"$file"
done
