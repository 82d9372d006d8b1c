#!/bin/sh
## Approves the serving certificates of kubelets, which no controller does, and which kubelets request again after 70 to 90 % of their
## lifetime. A node can request any name and then impersonate it: only requests for its own names are approved. Another request is printed
## unless the node has made a later one: a kubelet abandons its request when its addresses change, and that stays pending for a day.
set -eu
export KUBECONFIG=/etc/kubernetes/admin.conf
requests=$(kubectl get csr -o go-template='{{range .items}}{{if eq .spec.signerName "kubernetes.io/kubelet-serving"}}{{.metadata.name}} {{.spec.username}} {{.metadata.creationTimestamp}} {{.spec.request}}{{if .status.conditions}} decided{{end}}{{"\n"}}{{end}}{{end}}' || true)
echo "$requests" | while read -r request user created body decided; do
  node=${user#system:node:} foreign=
  [ -f "@names@/$node" ] || continue
  [ -z "$decided" ] || continue
  for name in $(echo "$body" | base64 -d | openssl req -noout -text | sed -n '/Subject Alternative Name/{n;s/ //g;s/,/ /g;p}'); do
    grep -qxF "$name" "@names@/$node" || foreign=$name
  done
  latest=$(echo "$requests" | grep -F " $user " | cut -d ' ' -f 3 | sort | tail -n 1)
  if [ -z "$foreign" ]; then kubectl certificate approve "$request" >&2; elif [ "$created" = "$latest" ]; then echo "$node $foreign"; fi
done
